package operator

import (
	"bytes"

	"weir/stream/state"
)

// Present is the value of entries that only stand for their key.
var Present = []byte{1}

// ChangeList collects writes in any order. A later write of a key replaces an earlier one.
type ChangeList struct {
	keys   Entries
	values [][]byte
}

// Put sets the entry whose key is the parts one after the other. value is kept, not copied.
func (c *ChangeList) Put(value []byte, parts ...[]byte) {
	for _, p := range parts {
		c.keys.Arena = append(c.keys.Arena, p...)
	}
	c.keys.ends = append(c.keys.ends, uint32(len(c.keys.Arena)))
	c.values = append(c.values, value)
}

// Remove deletes the entry of a key.
func (c *ChangeList) Remove(parts ...[]byte) { c.Put(nil, parts...) }

// Sorted returns the writes as a Runs takes them.
func (c *ChangeList) Sorted() []state.Change {
	if c.keys.Len() == 0 {
		return nil
	}
	order := c.keys.Sorted()
	out := make([]state.Change, 0, len(order))
	for i, at := range order {
		if key := c.keys.Key(at); i+1 == len(order) || !bytes.Equal(key, c.keys.Key(order[i+1])) {
			out = state.AppendChange(out, key, c.values[at])
		}
	}
	return out
}
