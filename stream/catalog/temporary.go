package catalog

import (
	"slices"

	"weir/internal/invariant"
)

// Temporary is the schema of the temporary relations of a session, which no network has. It comes
// first for every search path. Ids of what is in it are greater than this one, and smaller than
// those of successors.
const Temporary = 1 << 30

// TemporaryName is what programs call it.
const TemporaryName = "pg_temp"

// IsTemporary reports whether an id is that of a temporary relation, or of its schema.
func IsTemporary(id uint32) bool { return id >= Temporary && id < successorBit }

// Temporaries are the temporary relations of a session with their indexes. They pass from one
// catalog to the next.
type Temporaries struct {
	Relations []*Relation // in ascending order of ids
	Indexes   []*Index
	given     uint32 // ids so far
}

// take gives out the next id for something in a schema.
func (c *Catalog) take(schema uint32) uint32 {
	if schema == Temporary {
		c.given++
		invariant.Check(IsTemporary(Temporary+c.given), "a session has no more ids")
		return Temporary + c.given
	}
	c.next++
	return c.next - 1
}

// HasTemporaries reports whether c has had temporary relations.
func (c *Catalog) HasTemporaries() bool { return c.given > 0 }

// Temporaries returns those of c.
func (c *Catalog) Temporaries() Temporaries {
	out := Temporaries{given: c.given}
	for _, id := range sortedIDs(c, c.byID) {
		if IsTemporary(id) {
			out.Relations = append(out.Relations, c.byID[id])
			out.Indexes = append(out.Indexes, c.Indexes(id)...)
		}
	}
	return out
}

// Adopt adds the temporary relations of a session to c, which has none. One that reads what c has
// no more is left out, with those that read it.
func (c *Catalog) Adopt(t Temporaries) {
	c.given = t.given
	for _, r := range t.Relations {
		if !slices.ContainsFunc(append(slices.Clone(r.Inputs), r.Uses...), c.lacks) {
			c.byID[r.ID], c.byName[r.Named()] = r, r
			c.refer(nil, r)
		}
	}
	for _, x := range t.Indexes {
		if c.byID[x.Of] != nil {
			c.putIndex(x, Temporary)
		}
	}
}

func (c *Catalog) lacks(id uint32) bool { return c.byID[id] == nil }
