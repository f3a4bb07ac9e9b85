package ddl

import (
	"slices"

	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

const hintNewLabel = "Add the new label with ADD VALUE, and use it in new and updated rows."

// relabel renames a label of an enum that is in use. Rows store labels as text, so tables are
// rewritten and materialized views rebuilt. Streams convert their rows when they are read.
func (d *Runner) relabel(enum *catalog.Relation, s *sql.Alter) *tx.Reject {
	if rej := d.redefine(enum, s); rej != nil {
		return rej
	}
	for _, l := range dml.Loads(d.s.System(units.KindMeta)) {
		if d.s.ChargeDefinition(DefinitionBytes(l.Def)); sql.MayHoldEnum(l.Def, enum) {
			rej := tx.RejectSQL("55000", "a bulk change with rows of type "+quote(enum)+" is in progress")
			rej.Hint = "Try again when it has finished or expired."
			return rej
		}
	}
	for _, one := range s.Relabeled {
		d.keepBacklogRetention(one.Relation)
	}
	d.relabeling = true
	d.relabelingJoint = !d.s.X.Rules.Has(legacy.DependentsStopScripts) && d.s.Member.Parties != nil &&
		d.s.Members().Joint().Agreed(catalog.Object{Relation: enum})
	defer func() { d.relabeling, d.relabelingJoint = false, false }()
	for _, step := range []func(old *catalog.Relation, s *sql.Alter) *tx.Reject{
		d.redefine, d.refillConstraints, d.rebuildRelabeled(),
	} {
		for _, one := range s.Relabeled {
			old := d.before.ByID(one.Relation.ID)
			d.s.ChargeCatalog(1)
			if rej := step(old, one); rej != nil {
				rej.Detail = "Renaming the label would change " + d.before.Describe(old) + "."
				if rej.SQLState == "54000" {
					rej.Hint = hintNewLabel
				}
				return rej
			}
		}
	}
	return nil
}

// refillConstraints fills the unique and foreign keys of a table that has been rewritten.
func (d *Runner) refillConstraints(old *catalog.Relation, s *sql.Alter) *tx.Reject {
	if s.Set == nil {
		return nil
	}
	return dml.Fill(d.s, old, d.s.Relation(old.ID))
}

// rebuildRelabeled returns a function that rebuilds a materialized view, unless it has been rebuilt
// with an earlier one.
func (d *Runner) rebuildRelabeled() func(*catalog.Relation, *sql.Alter) *tx.Reject {
	rebuilt := map[uint32]bool{}
	return func(old *catalog.Relation, _ *sql.Alter) *tx.Reject {
		if old.Kind != catalog.View || rebuilt[old.ID] {
			return nil
		}
		view := d.s.Catalog().ByID(old.ID)
		for _, v := range append(d.s.Catalog().Dependents(view.ID), view) {
			rebuilt[v.ID] = true
			d.s.ChargeCatalog(1)
			rej := d.checkRetained(v, false, "")
			if rej == nil && d.mayLoseRows(v) && d.s.MayOwn(v) != nil {
				rej = rowsDoNotLast(d.s.Catalog(), v)
			}
			if rej != nil {
				rej.Hint = "The view would be rebuilt without the expired rows. " + hintNewLabel
				return rej
			}
			if d.suspended(v) {
				rej = tx.RejectSQL("55000", "materialized view "+quote(v)+" is suspended")
				rej.Hint = "Resume or drop it first."
				return rej
			}
		}
		d.Created, d.Regranted = append(d.Created, view.ID), append(d.Regranted, view.ID)
		return d.rebuild(view)
	}
}

// withDefinitions replaces the indexes for which changed has a new definition.
func withDefinitions(indexes, changed []*catalog.Index) []*catalog.Index {
	for i, x := range indexes {
		if at := slices.IndexFunc(changed, func(o *catalog.Index) bool { return o.ID == x.ID }); at >= 0 {
			again := *changed[at]
			indexes[i] = &again
		}
	}
	return indexes
}
