package optimistic

import "weir/app/dml"

// ImportLoad lets the transaction use a load that was committed after its snapshot.
func (t *Txn) ImportLoad(from ReadSnapshot, load uint64) {
	t.imported++
	dml.ImportLoad(t.s, from.Base, load, t.imported)
}

// HasLoad reports whether the snapshot contains a load.
func (g ReadSnapshot) HasLoad(load uint64) bool { return dml.LoadExists(g.Base, load) }

// IsEmpty reports whether a table has no rows in the transaction.
func (t *Txn) IsEmpty(table uint32) bool {
	defer t.unmetered()()
	return dml.IsEmpty(t.s.Overlay(t.s.RowsOf(table)))
}
