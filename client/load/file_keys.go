package load

import (
	"hash/maphash"

	"weir/client/rows"
	"weir/stream/value"
)

// maxKeys is how many rows are remembered to find out whether a column could be a key.
const maxKeys = 1_000_000

// keys are the values seen of columns that could be keys, as hashes.
type keys struct {
	seed maphash.Seed
	seen map[int]map[uint64]struct{} // by column; those that are no keys are gone
}

func newKeys(schema *rows.Schema) *keys {
	k := &keys{maphash.MakeSeed(), map[int]map[uint64]struct{}{}}
	for i, t := range schema.Types {
		switch t.Kind {
		case value.Int8, value.Text, value.UUID:
			if i == 0 || schema.Relation.Columns[i].Name == "id" {
				k.seen[i] = map[uint64]struct{}{}
			}
		}
	}
	return k
}

// see takes in rows. Two values with one hash may hide a key, and never make one up.
func (k *keys) see(cols []*value.Vec) {
	for i, seen := range k.seen {
		c := cols[i]
		for row := range c.Len() {
			d := c.Datum(row)
			sum := maphash.String(k.seed, d.S)
			if c.Type.Kind == value.Int8 {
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

func (k *keys) tell(out []Column) {
	for i, seen := range k.seen {
		out[i].Key = len(seen) > 1
	}
}
