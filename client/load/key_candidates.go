package load

import (
	"hash/maphash"

	"weir/client/rows"
	"weir/stream/value"
)

// maxKeys is the maximum number of values that are remembered to decide whether a column is unique,
// and of keys that a load remembers to find duplicates. The network finds any others.
const maxKeys = 1_000_000

// keyCandidates holds the hashed values of the columns that could still be primary keys.
type keyCandidates struct {
	seed maphash.Seed
	seen map[int]map[uint64]struct{} // by column; a column is removed once it is ruled out
}

func newKeyCandidates(schema *rows.Schema) *keyCandidates {
	k := &keyCandidates{maphash.MakeSeed(), map[int]map[uint64]struct{}{}}
	for i, t := range schema.Types {
		switch t.Kind {
		case value.Int4, value.Int8, value.Text, value.UUID:
			if i == 0 || schema.Relation.Columns[i].Name == "id" {
				k.seen[i] = map[uint64]struct{}{}
			}
		}
	}
	return k
}

// observe adds rows. A hash collision can rule out a unique column, but never lets a non-unique one
// pass.
func (k *keyCandidates) observe(cols []*value.Vec) {
	for i, seen := range k.seen {
		c := cols[i]
		for row := range c.Len() {
			d := c.Datum(row)
			sum := maphash.String(k.seed, d.S)
			if c.Type.Kind == value.Int4 || c.Type.Kind == value.Int8 {
				sum = uint64(d.I)
			}
			if _, again := seen[sum]; again || d.IsNull() || len(seen) == maxKeys {
				delete(k.seen, i)
				break
			}
			seen[sum] = struct{}{}
		}
	}
}

func (k *keyCandidates) report(out []Column) {
	for i, seen := range k.seen {
		out[i].Key = len(seen) > 1
	}
}
