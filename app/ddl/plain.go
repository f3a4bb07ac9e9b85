package ddl

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/stream/catalog"
)

// createPlain defines or replaces a plain view. No circuit is started, because the binder expands
// the view's query wherever it is used.
func (d *Runner) createPlain(def *catalog.Relation) *tx.Reject {
	if def.ID == 0 {
		return d.create(def, nil, false)
	}
	if rej := d.s.MayOwn(d.s.Catalog().ByID(def.ID)); rej != nil {
		return rej
	}
	if rej := d.checkAcyclic(def); rej != nil {
		return rej
	}
	d.Regranted = append(d.Regranted, def.ID)
	d.s.Define().Replace(def)
	d.s.Defined(def)
	d.addStep(func(b Block) { b.Redefine(def) })
	return nil
}

// checkAcyclic rejects a new definition that would make a view depend on itself, even if only
// through a plain view that it names but does not read.
func (d *Runner) checkAcyclic(def *catalog.Relation) *tx.Reject {
	next, seen := d.s.Catalog().Next(), map[uint32]bool{}
	for left := slices.Concat(def.Inputs, def.Uses); len(left) > 0; left = left[1:] {
		if left[0] == def.ID {
			return tx.RejectSQL("42P17", "infinite recursion detected in rules for relation "+
				strconv.Quote(def.Name))
		}
		if r := next.ByID(left[0]); r != nil && !seen[r.ID] {
			seen[r.ID] = true
			left = append(append(append(left, r.Of), r.Inputs...), r.Uses...)
		}
	}
	return nil
}
