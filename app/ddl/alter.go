package ddl

import (
	"slices"

	"weir/app/auth"
	"weir/app/dml"
	"weir/app/joint"
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// alter changes the definition of a relation and brings its rows in line with it.
func (d *Runner) alter(s *sql.Alter) *tx.Reject {
	if s.Relation == nil {
		return nil
	}
	old := d.s.Catalog().ByID(s.Relation.ID)
	if s.Keyed != nil && !d.inScript && (d.computed != nil || d.canRewrite(old)) {
		s = s.Keyed
	}
	if (old.Kind == catalog.Enum || old.Kind == catalog.Numbers) && old.Owner != s.Relation.Owner &&
		d.abandons(s.Relation.Owner) {
		return d.abandon(old)
	}
	if s.Relabels {
		if rej := d.checkModelsOfLabel(old, s); rej != nil {
			return rej
		}
		return d.relabel(old, s)
	}
	d.keepBacklogRetention(s.Relation)
	redefine := d.redefine
	if s.DropsColumn && s.Relation.Versioned {
		redefine = d.redefineAndClear
	}
	if rej := redefine(old, s); rej != nil {
		return rej
	}
	if rej := d.followDomain(s); rej != nil {
		return rej
	}
	if rej := d.alteredRowSecurity(old, s); rej != nil {
		return rej
	}
	return d.alteredHistory(old, s.Relation)
}

// canRewrite reports whether the current block can store the rows of a table under other keys.
func (d *Runner) canRewrite(table *catalog.Relation) bool {
	return d.s.MayOwn(table) == nil && d.checkNoBackfill(table) == nil && !d.isLarge(table.ID)
}

// redefine does the work of alter, except for scheduling history maintenance.
func (d *Runner) redefine(old *catalog.Relation, s *sql.Alter) *tx.Reject {
	if rej := d.mayAlter(old, s.Relation); rej != nil {
		return rej
	}
	if rej := d.checkNoSuccessor(old); rej != nil {
		return rej
	}
	if old.Final() && s.Set != nil {
		return joint.FinalRows(old, "be rewritten")
	}
	if old.Kind == catalog.Table {
		if rej := dml.RequireValidated(d.s, old); rej != nil {
			return rej
		}
	}
	for _, id := range s.Indexes {
		d.removeIndex(d.s.Catalog().IndexByID(id))
	}
	for _, id := range s.Drops {
		if rej := d.mayDrop(d.s.Catalog().ByID(id)); rej != nil {
			return rej
		}
		if rej := d.remove(id); rej != nil {
			return rej
		}
	}
	if rej := d.checkOldReaders(old, s); rej != nil {
		return rej
	}
	if old.Kind == catalog.Stream {
		if rej := d.alterStream(old, s.Relation); rej != nil {
			return rej
		}
	}
	if d.inScript {
		d.reindexed = slices.Concat(s.Reindexed, d.reindexed) // the first of an index counts
		return d.changeWithSequences(s)
	}
	if d.computed != nil {
		return d.alterComputed(old, s)
	}
	var rows [][]value.Datum
	var indexes []*catalog.Index
	if s.Set != nil {
		var rej *tx.Reject
		if rows, rej = dml.Writer(d.s, d.s.Relation(old.ID), d.s.Budget).All(); rej != nil {
			return rej
		}
		if storage := d.s.NextStorage(old.Schema); d.s.X.Rules.Has(legacy.RewriteLosesPositions) {
			s.Relation.ReplaceRows(storage)
		} else {
			s.Relation.MoveRows(storage)
		}
	}
	if s.Set != nil || s.Reindexed != nil {
		indexes = withDefinitions(d.takeIndexes(old.ID), s.Reindexed)
	}
	if rej := d.changeWithSequences(s); rej != nil {
		return rej
	}
	if later, rej := d.deferValidation(old, s); later || rej != nil {
		return rej
	}
	return d.alterRows(old, s, rows, indexes)
}

// changeWithSequences stages the new definitions of a relation and of its columns' sequences.
func (d *Runner) changeWithSequences(s *sql.Alter) *tx.Reject {
	old := d.s.Catalog().ByID(s.Relation.ID)
	if rej := d.change(s.Relation); rej != nil {
		return rej
	}
	for _, seq := range s.Sequences {
		if rej := d.alterSequence(&sql.AlterSequence{Relation: seq}); rej != nil {
			return rej
		}
	}
	if rej := d.dropOrphanedSequences(s.Relation); rej != nil {
		return rej
	}
	return d.moveSequences(old, s.Relation)
}

// alterRows rewrites or validates the rows of a table under its new definition.
func (d *Runner) alterRows(
	old *catalog.Relation, s *sql.Alter, rows [][]value.Datum, indexes []*catalog.Index,
) *tx.Reject {
	w := func() *tx.Reject { return nil }
	switch now := d.s.Relation(old.ID); {
	case s.Set != nil:
		writer := dml.Writer(d.s, now, d.s.Budget)
		writer.KeptChecks = s.KeptChecks
		w = func() *tx.Reject {
			return writer.Rewrite(rows, s.Set, !d.s.X.Rules.Has(legacy.RewriteSkipsHistory))
		}
		d.addStep(func(b Block) { writer.Deltas(b.Stage) })
	case s.Verify:
		writer := dml.Writer(d.s, now, d.s.Budget)
		writer.KeptChecks, w = s.KeptChecks, writer.ValidateAll
	}
	if rej := w(); rej != nil {
		return rej
	}
	if rej := d.makeIndexes(indexes); rej != nil {
		return rej
	}
	if d.relabeling { // its parents and children may still have the old label
		return nil
	}
	rej := dml.Fill(d.s, old, d.s.Relation(old.ID))
	if rej != nil || s.Set == nil || d.s.X.Rules.Has(legacy.RewriteOrphansChildren) {
		return rej
	}
	return dml.CheckChildren(d.s, old.ID, func(c int) bool {
		from, kept := s.Set[c].(expr.Column)
		return !kept || from.Index != c
	})
}

// change stages a new definition of a relation and of its derived relations.
func (d *Runner) change(def *catalog.Relation) *tx.Reject {
	old := d.s.Catalog().ByID(def.ID)
	if rej := dml.CheckNotLoading(d.s, def); rej != nil {
		return rej
	}
	if rej := d.dropHistory(old, def); rej != nil {
		return rej
	}
	if !d.s.X.Rules.Has(legacy.ConstraintCommentsStayBehind) && len(def.Comments) > 0 {
		dropOrphanedComments(def)
	}
	cat := d.s.Define()
	changed, err := cat.Change(def)
	if err != nil {
		return statement.Refused(err)
	}
	made, rej := d.constrain(cat, old, def)
	if rej != nil {
		return rej
	}
	for _, r := range changed {
		d.s.Defined(r)
	}
	d.addStep(func(b Block) {
		for _, r := range changed {
			b.Redefine(r)
		}
	})
	d.startIndexes(made)
	if def.Versioned && !old.Versioned {
		return d.addHistory(def)
	}
	return nil
}

// mayAlter checks the privileges needed to change a relation's definition, schema and owner.
func (d *Runner) mayAlter(old, now *catalog.Relation) *tx.Reject {
	if rej := d.s.MayOwn(old); rej != nil && !(d.relabelingJoint && len(old.Plan) > 0) {
		return rej
	}
	if old.Schema != now.Schema {
		if rej := d.s.MayCreate(now.Schema); rej != nil {
			return rej
		}
		if d.restricted(old.Schema) || d.restricted(now.Schema) {
			d.Regranted = append(d.Regranted, old.ID)
		}
	}
	if old.Owner == now.Owner {
		return nil
	}
	if rej := d.mayGiveTo(now.Owner); rej != nil {
		return rej
	}
	if rej := d.checkHandover(old, now); rej != nil {
		return rej
	}
	err := auth.RevokeGrant(d.s.System(units.KindAuth), old.ID, old.Owner, auth.Owner|auth.Select)
	if rej := writeset.Refusal(err); rej != nil {
		return rej
	}
	d.Regranted = append(d.Regranted, old.ID)
	return d.s.GrantOwner(now)
}

// takeIndexes removes and returns the indexes of a table that is being rewritten. makeIndexes
// recreates them, to be backfilled.
func (d *Runner) takeIndexes(table uint32) (out []*catalog.Index) {
	for _, x := range d.s.Catalog().Indexes(table) {
		again := *x
		out = append(out, &again)
		d.removeIndex(x)
	}
	return out
}

func (d *Runner) makeIndexes(list []*catalog.Index) *tx.Reject {
	for _, x := range list {
		def := d.s.Catalog().ByID(x.Of)
		def.Uniques = slices.Clone(def.Uniques) // shared with the previous definition
		unique, was := def.UniqueBy(x.ID), x.ID
		if err := d.s.Define().CreateIndex(x); err != nil {
			return statement.Refused(err)
		}
		if unique != nil {
			unique.ID = x.ID
		}
		if !d.s.X.Rules.Has(legacy.RebuiltIndexLosesComment) {
			d.renumberIndex(def, was, x.ID)
		}
		d.addStep(func(b Block) { b.DefineIndex(x) })
	}
	return nil
}

// renumberIndex transfers the comment and the effect of SET CONSTRAINTS to a recreated index.
func (d *Runner) renumberIndex(def *catalog.Relation, old, id uint32) {
	if text := def.Comments.On(catalog.OnIndex, old, ""); text != "" {
		def.Comments = def.Comments.With(catalog.Comment{On: catalog.OnIndex, Number: old}).
			With(catalog.Comment{On: catalog.OnIndex, Number: id, Text: text})
	}
	if t := d.s.Timings; t != nil {
		if deferred, ok := t.By[old]; ok {
			d.s.Timings = t.With([]uint32{id}, deferred)
		}
	}
}

func (d *Runner) removeIndex(x *catalog.Index) {
	d.s.Define().DropIndex(x.ID)
	d.addStep(func(b Block) { b.ForgetIndex(x) })
}

// renameIndex renames an index, and the unique constraint that it implements, if any.
func (d *Runner) renameIndex(s *sql.RenameIndex) *tx.Reject {
	x := d.s.Catalog().IndexByID(s.Index)
	if x == nil {
		return nil
	}
	of := d.s.Catalog().ByID(x.Of)
	if rej := d.s.MayOwn(of); rej != nil {
		return rej
	}
	if rej := d.checkNoSuccessor(of); rej != nil {
		return rej
	}
	if i := slices.IndexFunc(of.Uniques, func(u catalog.Unique) bool { return u.ID == x.ID }); i >= 0 {
		next := *of
		next.Uniques = slices.Clone(of.Uniques)
		next.Uniques[i].Name = s.Name
		if u := of.Uniques[i]; !u.Index && !d.s.X.Rules.Has(legacy.ConstraintCommentsStayBehind) {
			next.Comments = of.Comments.With(catalog.Comment{
				On: catalog.OnConstraint, Name: s.Name,
				Text: of.Comments.On(catalog.OnConstraint, 0, u.Name),
			})
		}
		return d.change(&next)
	}
	if err := d.s.Define().RenameIndex(x.ID, s.Name); err != nil {
		return statement.Refused(err)
	}
	d.addStep(func(b Block) { b.Redefine(of) })
	return nil
}
