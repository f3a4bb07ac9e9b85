package operator

import (
	"bytes"
	"encoding/binary"

	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// Entries is a list of encoded keys with weights that belong to the rows of a batch. One arena
// holds all bytes.
type Entries struct {
	Arena   []byte
	ends    []uint32 // entry i ends here, the one before it starts it
	Rows    []int32
	Weights []int64

	items  []item         // memory of Sort
	writes []state.Change // memory of AddTo
	ctx    *Context       // of a query that may be ended, else nil
}

// NewEntries returns an empty list with room for n keys.
func (c *Context) NewEntries(n, keySize int) *Entries {
	e := NewEntries(n, keySize)
	e.watched(c)
	return e
}

// ReuseEntries is NewEntries in the memory of a list that an operator keeps as Scratch, if there is
// one. A query gets new memory, because its reservation ends with the step.
func (c *Context) ReuseEntries(e *Entries, n, keySize int) *Entries {
	if e == nil || c.Watch != nil {
		return c.NewEntries(n, keySize)
	}
	e.reserve(n, keySize)
	return e
}

// watched makes the loops over the list ask whether the query goes on.
func (e *Entries) watched(c *Context) {
	if e.ctx = nil; c.Watch != nil {
		e.ctx = c
	}
}

// NewEntries returns an empty list that belongs to no step.
func NewEntries(n, keySize int) *Entries {
	return &Entries{
		Arena: make([]byte, 0, n*keySize+sight), ends: make([]uint32, 0, n),
		Rows: make([]int32, 0, n), Weights: make([]int64, 0, n),
	}
}

// KeySize is about how many bytes some columns of n rows take in the key of one.
func KeySize(cols []*value.Vec, n int) (size int) {
	for _, c := range cols {
		if size += 9; c.Type.Kind.Class() == value.ClassBytes && n > 0 {
			size += int(c.Offs[n]-c.Offs[0])/n - 5
		}
	}
	return size
}

func (e *Entries) Len() int { return len(e.ends) }

// Reset empties the list for another step and keeps its memory.
func (e *Entries) Reset(ctx *Context) {
	*e = Entries{
		Arena: e.Arena[:0], ends: e.ends[:0], Rows: e.Rows[:0], Weights: e.Weights[:0], items: e.items,
	}
	e.watched(ctx)
}

// reserve empties the list, and makes room for n keys.
func (e *Entries) reserve(n, keySize int) {
	e.Arena, e.ends = Resize(e.Arena, n*keySize+sight)[:0], Resize(e.ends, n)[:0]
	e.Rows, e.Weights = Resize(e.Rows, n)[:0], Resize(e.Weights, n)[:0]
}

// Close ends the entry whose bytes were appended to the arena.
func (e *Entries) Close(row int, weight int64) {
	e.ends = append(e.ends, uint32(len(e.Arena)))
	e.Rows = append(e.Rows, int32(row))
	e.Weights = append(e.Weights, weight)
	if e.ctx != nil {
		e.ctx.Allocate(entryBytes + int64(len(e.Key(int32(e.Len()-1)))))
	}
}

// entryBytes is the memory of an entry beside its key, including what Sorted needs.
const entryBytes = 52

// Memory returns the size of the list's buffers.
func (e *Entries) Memory() int {
	return cap(e.Arena) + entryBytes*cap(e.ends) + state.ChangeBytes*cap(e.writes)
}

func (e *Entries) Key(i int32) []byte {
	start := uint32(0)
	if i > 0 {
		start = e.ends[i-1]
	}
	return e.Arena[start:e.ends[i]:e.ends[i]]
}

// Net merges equal keys of a sorted order: it keeps the first of each, with the sum of the
// weights in the entries' weights, and leaves out sums of zero.
func (e *Entries) Net(order []int32) []int32 {
	out := order[:0]
	for i := 0; i < len(order); {
		if e.ctx != nil {
			e.ctx.Tick()
		}
		first := order[i]
		w := e.Weights[first]
		j := i + 1
		for ; j < len(order) && bytes.Equal(e.Key(order[j]), e.Key(first)); j++ {
			w += e.Weights[order[j]]
		}
		e.Weights[first] = w
		if w != 0 {
			out = append(out, first)
		}
		i = j
	}
	return out
}

// AddTo adds the entries' weights to a run of key -> weight and returns the net writes.
func (e *Entries) AddTo(r *state.Runs) []state.Change {
	return Keyed{Entries: e, Order: e.Net(e.Sorted())}.AddTo(r)
}

// WeightOf decodes the weight of an entry that is nothing else; absent is 0.
func WeightOf(stored []byte) int64 {
	w, rest := CutWeight(stored)
	if len(rest) > 0 {
		panic("operator: malformed weight in state")
	}
	return w
}

// MarkKey is the bound below which the keys of rows lie whose first column is below the mark.
func MarkKey(k value.Kind, w int64) []byte {
	return row.AppendKeyDatums(nil, []value.Datum{value.NewInt(k, w)})
}

// CutWeight splits the value of an entry; an absent one weighs 0.
func CutWeight(stored []byte) (w int64, rest []byte) {
	if stored == nil {
		return 0, nil
	}
	w, n := binary.Varint(stored)
	if n <= 0 {
		panic("operator: malformed weight in state")
	}
	return w, stored[n:]
}
