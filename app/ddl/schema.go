package ddl

import (
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// schema stages a statement about schemas. Dropping a schema drops its contents regardless of their
// owners, but dependent objects in other schemas must pass mayDrop.
func (d *Runner) schema(stmt sql.Statement) *tx.Reject {
	if s, ok := stmt.(*sql.GrantSchema); ok && s.Revoke {
		if rej := d.checkRevokedRoles(s.Roles...); rej != nil {
			return rej
		}
	}
	if s, ok := stmt.(*sql.CreateSchema); ok && !s.Exists {
		if rej := d.s.Members().CheckNameUnreserved(s.Name); rej != nil {
			return rej
		}
	}
	n := d.s.Schemas()
	if s, ok := stmt.(*sql.DropSchema); ok {
		if rej := n.MayDrop(d.s.Catalog(), s.Schemas); rej != nil {
			return rej
		}
		for _, id := range s.Relations {
			def := d.s.Catalog().ByID(id)
			if def == nil { // already dropped with its parent relation
				continue
			}
			if n.MayDrop(d.s.Catalog(), []uint32{def.Schema}) != nil {
				if rej := d.mayDrop(def); rej != nil {
					return rej
				}
			}
			if rej := d.remove(id); rej != nil {
				return rej
			}
		}
		var gone []*catalog.Function
		for _, id := range s.Functions {
			f := d.s.Catalog().FunctionByID(id)
			if !slices.Contains(s.Schemas, f.Schema) {
				if rej := d.mayDropFunction(f); rej != nil {
					return rej
				}
			}
			if rej := d.dropTriggersOf(f, true); rej != nil {
				return rej
			}
			gone = append(gone, f)
			d.dropFunction(f)
		}
		d.warnOfCopies(gone)
		d.addStep(func(b Block) {
			for _, id := range s.Schemas {
				b.DropGrants(id)
			}
		})
	}
	write, rej := n.Change(d.s.Define(), stmt, d.s.X.TxLimits())
	if rej == nil {
		d.addStep(func(Block) { write(d.s.Names()) })
	}
	return rej
}
