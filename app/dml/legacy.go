package dml

import "weir/stream/value"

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
