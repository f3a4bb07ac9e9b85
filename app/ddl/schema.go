package ddl

import (
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// schema stages a statement about schemas. What a schema has that is dropped goes with it, whoever
// made it; what depends on that elsewhere must be the signer's.
func (d *Body) schema(stmt sql.Statement) *tx.Reject {
	n := d.s.Schemas()
	if s, ok := stmt.(*sql.DropSchema); ok {
		if rej := n.MayDrop(d.s.Catalog(), s.Schemas); rej != nil {
			return rej
		}
		for _, id := range s.Relations {
			def := d.s.Catalog().ByID(id)
			if def == nil { // it has gone with what it belongs to
				continue
			}
			if n.MayDrop(d.s.Catalog(), []uint32{def.Schema}) != nil {
				if rej := d.s.MayOwn(def); rej != nil {
					return rej
				}
			}
			if rej := d.remove(id); rej != nil {
				return rej
			}
		}
		var gone []*catalog.Function
		for _, id := range s.Functions {
			gone = append(gone, d.s.Catalog().FunctionByID(id))
			d.removeFunction(gone[len(gone)-1])
		}
		d.warnOfCopies(gone)
		d.then(func(b Block) {
			for _, id := range s.Schemas {
				b.DropGrants(id)
			}
		})
	}
	write, rej := n.Change(d.s.Define(), stmt, d.s.X.TxLimits())
	if rej == nil {
		d.then(func(Block) { write(d.s.Names()) })
	}
	return rej
}
