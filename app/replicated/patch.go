package replicated

import (
	"bytes"
	"slices"

	"weir/stream/state"
)

// A patch is a tree with uncommitted changes to another. The first byte of a value says what has
// happened to its key.
const (
	patchRemoved = iota
	patchRead    // nothing, but the transaction depends on it
	patchWritten // the new value follows
)

// ReadMark is the value of a patch for a key that has only been read.
var ReadMark = []byte{patchRead}

// PatchValue returns the value of a patch for a key that is set to value, or deleted if that is
// nil.
func PatchValue(value []byte) []byte {
	if value == nil {
		return []byte{patchRemoved}
	}
	return append(append(make([]byte, 0, 1+len(value)), patchWritten), value...)
}

// Unpatch is the inverse of PatchValue. changed is false for nil and for ReadMark.
func Unpatch(stored []byte) (value []byte, changed bool) {
	switch {
	case stored == nil || stored[0] == patchRead:
		return nil, false
	case stored[0] == patchRemoved:
		return nil, true
	}
	return stored[1:], true
}

// Patched is a state.Reader of a tree with a patch applied. It records what it reads of the tree.
// Neither may change while it is used.
type Patched struct {
	Base  *Overlay
	Patch *Overlay // may be nil

	Read    [][]byte // the keys that were looked up, and that the patch does not have
	Scanned bool

	last state.Change // the last lookup, which writers repeat
}

// ProbeSorted implements state.Reader.
func (p *Patched) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i, key := range keys {
		if !bytes.Equal(key, p.last.Key) {
			p.last = p.lookUp(slices.Clone(key))
		}
		visit(i, p.last.Value)
	}
}

func (p *Patched) lookUp(key []byte) state.Change {
	var stored []byte
	if p.Patch != nil {
		stored = p.Patch.Get(key)
	}
	value, changed := Unpatch(stored)
	if !changed {
		value = p.Base.Get(key)
	}
	if stored == nil {
		p.Read = append(p.Read, key)
	}
	return state.Change{Key: key, Value: value}
}

// Scan implements state.Reader.
func (p *Patched) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	p.scan(lo, hi, false, visit)
}

// ScanBackward implements state.BackwardScanner.
func (p *Patched) ScanBackward(lo, hi []byte, visit func(key, value []byte) bool) {
	p.scan(lo, hi, true, visit)
}

// scan merges the base with one chunk of the patch at a time. The chunks grow, so that a short scan
// reads little of it.
func (p *Patched) scan(lo, hi []byte, backward bool, visit func(key, value []byte) bool) {
	scan := state.Reader.Scan
	if p.Scanned = true; backward {
		scan = state.ScanBackward
	}
	for size, more := 2, true; more; size = min(2*size, maxChunk) {
		chunk, from, to := NewOverlay(p.Base), lo, hi
		n := 0
		if p.Patch != nil {
			scan(p.Patch, lo, hi, func(key, stored []byte) bool {
				if value, changed := Unpatch(stored); changed {
					chunk.Set(key, slices.Clone(value))
				}
				if n++; n == size && backward {
					from = slices.Clone(key)
					hi = from
				} else if n == size {
					to = slices.Concat(key, []byte{0})
					lo = to
				}
				return n < size
			})
		}
		more = n == size
		scan(chunk, from, to, func(key, value []byte) bool {
			continues := visit(key, value)
			more = more && continues
			return continues
		})
	}
}
