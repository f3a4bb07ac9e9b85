package pages

import "encoding/binary"

// Entries is a sequence of entries, encoded as in a leaf of operator state. It is not validated, so
// it must have been encoded by this process.
type Entries []byte

// LeafEntries returns the entries of a leaf that State.Apply has put.
func LeafEntries(stored []byte) Entries { return stored[packedHead:] }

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
