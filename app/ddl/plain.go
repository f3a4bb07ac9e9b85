package ddl

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/stream/catalog"
)

// createPlain defines a plain view, in the place of one that it replaces. Nothing runs: what reads
// it is bound with its query.
func (d *Body) createPlain(def *catalog.Relation) *tx.Reject {
	if def.ID == 0 {
		return d.create(def, nil, false)
	}
	if rej := d.s.MayOwn(d.s.Catalog().ByID(def.ID)); rej != nil {
		return rej
	}
	if rej := d.acyclic(def); rej != nil {
		return rej
	}
	d.Regranted = append(d.Regranted, def.ID)
	d.s.Define().Replace(def)
	d.s.Defined(def)
	d.then(func(b Block) { b.Redefine(def) })
	return nil
}

// acyclic refuses another definition of a view by which it would depend on itself, if only by
// naming a plain view that it does not read.
func (d *Body) acyclic(def *catalog.Relation) *tx.Reject {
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
