package catalog

import (
	"slices"

	"weir/internal/invariant"
)

// Temporary is the id of the schema that holds a session's temporary relations. It is never part of
// the replicated state, and is searched first unless the path lists it. The ids of its objects are
// greater than Temporary and less than the ids of successors.
const Temporary = 1 << 30

// TemporaryName is the SQL name of the temporary schema.
const TemporaryName = "pg_temp"

// OptionOutdated is the signature of a function that has changed since a temporary relation copied
// its body.
const OptionOutdated = "weir.outdated"

// IsTemporary reports whether id belongs to a temporary relation or to the temporary schema.
func IsTemporary(id uint32) bool { return id >= Temporary && id < successorBit }

// Temporaries holds the temporary relations of a session and their indexes, so that they can be
// carried over from one catalog version to the next.
type Temporaries struct {
	Relations    []*Relation // in ascending order of ids
	Indexes      []*Index
	temporaryIDs uint32 // number of temporary ids allocated so far
}

// allocateID returns the next id for an object in the given schema.
func (c *Catalog) allocateID(schema uint32) uint32 {
	if schema == Temporary {
		c.given++
		invariant.Check(IsTemporary(Temporary+c.given), "a session has no more ids")
		return Temporary + c.given
	}
	c.next++
	return c.next - 1
}

// HasTemporaries reports whether a temporary relation was ever created in c, even if it has since
// been dropped.
func (c *Catalog) HasTemporaries() bool { return c.given > 0 }

// Temporaries returns the temporary relations and indexes of c.
func (c *Catalog) Temporaries() Temporaries {
	out := Temporaries{temporaryIDs: c.given}
	for _, id := range sortedIDs(c, c.byID) {
		if IsTemporary(id) {
			out.Relations = append(out.Relations, c.byID[id])
			out.Indexes = append(out.Indexes, c.Indexes(id)...)
		}
	}
	return out
}

// Adopt adds the temporary relations of a session to c, which must have none. A relation that
// depends on one that no longer exists in c is omitted, as are its own dependents.
func (c *Catalog) Adopt(t Temporaries) {
	c.given = t.temporaryIDs
	for _, r := range t.Relations {
		if !slices.ContainsFunc(append(slices.Clone(r.Inputs), r.Uses...), c.lacks) {
			c.store(r)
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
