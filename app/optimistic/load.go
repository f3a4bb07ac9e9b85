package optimistic

import "weir/app/dml"

// ImportLoad lets the transaction use a load that was committed after its snapshot.
func (t *Trial) Bring(from Ground, load uint64) {
	t.imported++
	dml.ImportLoad(t.s, from.Base, load, t.imported)
}

// HasLoad reports whether the snapshot contains a load.
func (g Ground) Loading(load uint64) bool { return dml.LoadExists(g.Base, load) }
