package dml

import "weir/stream/value"

// legacyMarkCollisions replaces orderCascades. Blocks keep the order of the rows, so in a session
// every change that comes too early collides.
func (ck *Checker) legacyMarkCollisions() {
	if ck.s.InSession() {
		for i, previous := range previousHolders(ck.parentChanges) {
			ck.parentChanges[i].collides = previous > i
		}
	}
}

// legacyKeys converts the values of a check only for the side that they did not come from.
func (c check) legacyKeys(mine, theirs []value.Type) (parent, child []value.Datum, fits bool) {
	if c.parent {
		child, fits = coerceInts(c.vals, mine)
		return c.vals, child, fits
	}
	if parent, fits = coerceInts(c.vals, theirs); !fits {
		parent = nil
	}
	return parent, c.vals, true
}
