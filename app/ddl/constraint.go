package ddl

import (
	"slices"

	"weir/app/dml"
	"weir/app/statement"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// constrain assigns ids to a table's new constraints, drops the indexes of removed ones, and checks
// the REFERENCES privilege on parent tables. It returns the new indexes.
func (d *Runner) constrain(cat *catalog.Catalog, old, def *catalog.Relation) (
	[]*catalog.Index, *tx.Reject,
) {
	if def.Kind != catalog.Table {
		return nil, nil
	}
	for i := range def.References {
		f := &def.References[i]
		if f.Parent != 0 && catalog.IsTemporary(f.Parent) != (def.Schema == catalog.Temporary) {
			return nil, tx.RejectSQL("42P16",
				"constraints on temporary tables may reference only temporary tables, and others only others")
		}
		if f.ID != 0 || f.Parent == 0 || f.Parent == def.ID {
			continue
		}
		if rej := d.s.MayRefer(cat.ByID(f.Parent)); rej != nil {
			return nil, rej
		}
		if rej := dml.RequireValidated(d.s, cat.ByID(f.Parent)); rej != nil {
			return nil, rej
		}
	}
	if old != nil {
		for _, u := range old.Uniques {
			if x := cat.IndexByID(u.ID); x != nil && def.UniqueBy(u.ID) == nil {
				cat.DropIndex(u.ID)
				d.addStep(func(b Block) { b.ForgetIndex(x) })
			}
		}
	}
	made, err := cat.Constrain(def)
	if err != nil {
		return nil, statement.Refused(err)
	}
	for _, child := range append(cat.ReferredBy(def.ID), def) {
		for _, f := range child.References {
			if (child == def || f.Parent == def.ID) && child.Strange(&f, cat.ByID(f.Parent)) >= 0 {
				return nil, tx.RejectSQL("42804", "foreign key constraint "+txt.Quote(f.Name)+
					" cannot be implemented")
			}
		}
	}
	return made, nil
}

// startIndexes schedules the backfill of new indexes.
func (d *Runner) startIndexes(made []*catalog.Index) {
	for _, x := range made {
		d.addStep(func(b Block) { b.DefineIndex(x) })
	}
}

// dropReferences removes the foreign keys that reference a table which is about to be dropped.
func (d *Runner) dropReferences(id uint32) *tx.Reject {
	for _, child := range d.s.Catalog().ReferredBy(id) {
		if child.ID == id {
			continue
		}
		next := *child
		next.References = slices.DeleteFunc(slices.Clone(child.References),
			func(f catalog.Reference) bool { return f.Parent == id })
		if rej := d.change(&next); rej != nil {
			return rej
		}
	}
	return nil
}

// dropUnique drops the unique constraint that index x implements, if there is one.
func (d *Runner) dropUnique(x *catalog.Index) (dropped bool, rej *tx.Reject) {
	def := d.s.Catalog().ByID(x.Of)
	if def.UniqueBy(x.ID) == nil {
		return false, nil
	}
	next := *def
	next.Uniques = slices.DeleteFunc(slices.Clone(def.Uniques),
		func(u catalog.Unique) bool { return u.ID == x.ID })
	return true, d.change(&next)
}

// dropOrphanedComments removes the comments on constraints that a definition no longer has, which a
// later constraint of the same name would inherit.
func dropOrphanedComments(def *catalog.Relation) {
	key, _ := def.PrimaryKey()
	has := map[string]bool{key: true}
	for _, k := range def.Checks {
		has[k.Name] = true
	}
	for _, u := range def.Uniques {
		has[u.Name] = true
	}
	for _, f := range def.References {
		has[f.Name] = true
	}
	def.Comments = slices.DeleteFunc(slices.Clone(def.Comments), func(c catalog.Comment) bool {
		return c.On == catalog.OnConstraint && !has[c.Name]
	})
}
