package optimistic

import "weir/app/dml"

// Bring lets the block use a load that has come after the state on which the block stands.
func (t *Trial) Bring(from Ground, load uint64) {
	t.brought++
	dml.Bring(t.s, from.Base, load, t.brought)
}

// Loading reports whether there is a load in agreed state.
func (g Ground) Loading(load uint64) bool { return dml.Is(g.Base, load) }
