package ddl

import (
	"strconv"

	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// createFunction defines or replaces a function.
func (d *Runner) createFunction(s *sql.CreateFunction) *tx.Reject {
	f, old := s.Function, d.s.Catalog().FunctionByID(s.Replaces)
	if old != nil {
		if rej := d.mayOwnFunction(old); rej != nil {
			return rej
		}
		f.Owner = old.Owner
	} else if len(d.s.Catalog().Functions("")) >= MaxFunctions {
		return tx.RejectSQL("53400",
			"the network has reached the fixed limit of "+strconv.Itoa(MaxFunctions)+" functions")
	}
	if old == nil || old.Schema != f.Schema {
		if rej := d.s.MayCreate(f.Schema); rej != nil {
			return rej
		}
	}
	if rej := checkBindingSize(append([]*catalog.Function{f}, s.Callers...)); rej != nil {
		return rej
	}
	if s.Module != nil {
		if rej := d.storeModule(s); rej != nil {
			return rej
		}
	}
	if s.Moves {
		d.removeFunction(old)
		d.s.Define().MoveFunction(f)
	} else {
		d.s.Define().CreateFunction(f)
	}
	d.putFunction(f)
	d.grantFunctionDefaults(old, f)
	if old != nil && !old.SameMeaning(f) {
		if rej := d.checkOldCopies(old); rej != nil {
			return rej
		}
	}
	if old != nil && (s.Moves || !old.SameMeaning(f)) {
		d.warnOfCopies(append([]*catalog.Function{old}, s.Callers...))
	}
	if rej := d.updateCallers(s); rej != nil || s.Module == nil {
		return rej
	}
	return d.checkModules()
}

func (d *Runner) putFunction(f *catalog.Function) {
	d.addStep(func(Block) {
		d.s.System(units.KindCatalog).Set(units.CatalogKey(f.ID, catalog.LeafFunction),
			catalog.AppendFunction(nil, f))
		d.s.Names().Add(units.FunctionNames, f.Named(), f.ID)
	})
}

// updateCallers installs the new body of a replaced function in the definitions that call it. As in
// PostgreSQL, this needs no privilege on them, because their owners chose to call it. mayFollow
// has the exception.
func (d *Runner) updateCallers(s *sql.CreateFunction) *tx.Reject {
	for _, f := range s.Callers {
		d.s.Define().MoveFunction(f)
		d.putFunction(f)
	}
	for _, r := range s.Followers {
		d.s.ChargeCatalog(1)
		if r.Kind == catalog.PlainView {
			if rej := d.mayFollow(r, s.Function); rej != nil {
				return rej
			}
			d.s.Define().Replace(r)
			d.s.Defined(r)
			d.addStep(func(b Block) { b.Redefine(r) })
			continue
		}
		if rej := dml.RequireValidated(d.s, r); rej != nil {
			return rej
		}
		if rej := d.change(r); rej != nil {
			return rej
		}
	}
	return nil
}

// MaxFunctions is the maximum number of user-defined functions in a network. Creating more fails
// with 53400.
const MaxFunctions = 1024

// dropFunctions drops functions and the views that depend on them.
func (d *Runner) dropFunctions(s *sql.DropFunction) *tx.Reject {
	if rej := d.drop(&sql.Drop{Relations: s.Relations}); rej != nil {
		return rej
	}
	var gone []*catalog.Function
	for _, id := range s.Functions {
		f := d.s.Catalog().FunctionByID(id)
		if f == nil {
			continue // listed twice
		}
		if rej := d.mayDropFunction(f); rej != nil {
			return rej
		}
		if rej := d.dropTriggersOf(f, s.Cascade); rej != nil {
			return rej
		}
		d.dropFunction(f)
		gone = append(gone, f)
	}
	d.warnOfCopies(gone)
	return nil
}

// dropFunction removes a function together with the grants on it.
func (d *Runner) dropFunction(f *catalog.Function) {
	if d.removeFunction(f); d.s.X.Rules.Supports(feature.Routines) {
		d.addStep(func(b Block) { b.DropGrants(f.ID) })
	}
}

func (d *Runner) removeFunction(f *catalog.Function) {
	d.s.Define().DropFunction(f.ID)
	d.addStep(func(Block) {
		d.s.System(units.KindCatalog).Set(units.CatalogKey(f.ID, catalog.LeafFunction), nil)
		d.s.Names().Remove(units.FunctionNames, f.Named(), f.ID)
	})
}

func (d *Runner) mayOwnFunction(f *catalog.Function) *tx.Reject {
	kind := "function "
	if f.IsModel() {
		kind = "model "
	}
	return d.s.MayOwn(&catalog.Relation{Name: kind + f.Name, Owner: f.Owner})
}
