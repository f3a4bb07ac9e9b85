package pages

import "encoding/binary"

// Entries is a sequence of entries, encoded as in a leaf of operator state. It is not validated, so
// it must have been encoded by this process.
type Entries []byte

// Chunk is a known number of entries.
type Chunk struct {
	Entries
	Len int
}

// LeafChunk returns the entries of a leaf that State.Apply has put.
func LeafChunk(stored []byte) Chunk {
	return Chunk{stored[packedHead:], int(binary.BigEndian.Uint16(stored[2:]))}
}

// Add appends an entry.
func (c *Chunk) Add(key, value []byte) {
	c.Entries = appendField(appendField(c.Entries, key), value)
	c.Len++
}

// Append adds an entry.
func (e Entries) Append(key, value []byte) Entries {
	return appendField(appendField(e, key), value)
}

// Cut splits off the first entry.
func (e Entries) Cut() (key, value []byte, rest Entries) {
	n, at := binary.Uvarint(e)
	end := at + int(n)
	key, e = e[at:end:end], e[end:]
	n, at = binary.Uvarint(e)
	end = at + int(n)
	return key, e[at:end:end], e[end:]
}
