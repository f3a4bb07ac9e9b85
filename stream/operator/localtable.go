package operator

import (
	"bytes"
	"math/bits"
	"slices"

	"weir/stream/row"
	"weir/stream/value"
)

// LocalTable numbers the distinct keys of one delta by open addressing with linear probing over a
// hash of the columns; only the first row of each key is encoded. It keeps its memory between
// steps. Keys that were chosen to collide cost a sort, not quadratic work.
type LocalTable struct {
	slots []int32 // key number + 1
	hash  []uint64
	of    []int32
	First []int32 // per number: a row that has the key
	e     Entries
}

// probeLimit is the average number of probes per row above which hashing is given up.
const probeLimit = 32

// Assign returns the number of each of n rows' key, valid until the next call.
func (t *LocalTable) Assign(ctx *Context, cols []*value.Vec, n int) []int32 {
	t.of = Resize(t.of, n)
	t.First = t.First[:0]
	if len(cols) == 0 { // one group
		clear(t.of)
		t.First = append(t.First, 0)[:min(n, 1)]
	} else if !t.number(ctx, canonicalColumns(cols, n), n) {
		t.numberBySort(ctx, cols, n)
	}
	ctx.CheckInterrupt()
	t.e.Reset(ctx)
	keys := row.NewEncoder(cols)
	for g, r := range t.First {
		t.e.Arena = keys.AppendKey(append(t.e.Arena, row.KeyTag), int(r))
		t.e.Close(g, 1)
	}
	return t.of
}

// canonicalColumns makes values that are equal as keys identical.
func canonicalColumns(cols []*value.Vec, n int) []*value.Vec {
	out := cols
	for i, c := range cols {
		if !Variable(c.Type) {
			continue
		}
		if &out[0] == &cols[0] {
			out = append([]*value.Vec{}, cols...)
		}
		out[i] = CanonicalVec(c, n)
	}
	return out
}

// CanonicalVec returns the first n values of a column in their canonical representation.
func CanonicalVec(c *value.Vec, n int) *value.Vec {
	if c.Type.Kind == value.JSONB && n == c.Len() {
		return c.TrimJSON()
	}
	v := value.NewVec(c.Type, n)
	for i := range n {
		v.AppendDatum(row.Canonical(c.Type, c.Datum(i)))
	}
	return v
}

// number fills of and first; it gives up when the hashes collide too often.
func (t *LocalTable) number(ctx *Context, cols []*value.Vec, n int) bool {
	if c := cols[0]; len(cols) == 1 && c.Ints != nil && c.Nulls == nil && t.numberNear(c.Ints[:n]) {
		return true
	}
	t.hash = Resize(t.hash, n)
	clear(t.hash)
	for _, c := range cols {
		//weir:superlinear probes have a budget, and each key is compared once
		c.HashInto(t.hash)
	}
	// The hashes of the keys take the place of those of the rows, which have been read by then.
	mask, budget := t.rehash(1<<bits.Len(uint(min(2*n, firstSlots-1)))), probeLimit*(n+64)
	for i, h := range t.hash {
		ctx.Tick()
		slot := h & mask
		for ; t.slots[slot] != 0 && t.hash[t.slots[slot]-1] != h; slot = (slot + 1) & mask {
			if budget--; budget < 0 {
				return false
			}
		}
		if t.of[i] = t.slots[slot] - 1; t.of[i] >= 0 {
			continue
		}
		t.of[i], t.hash[len(t.First)] = int32(len(t.First)), h
		t.First = append(t.First, int32(i))
		if t.slots[slot] = int32(len(t.First)); 3*len(t.First) > len(t.slots) {
			mask = t.rehash(4 * len(t.slots))
		}
	}
	return len(t.First) == n || !slices.ContainsFunc(cols, t.mixes)
}

// firstSlots is how many slots a table begins with at most. It grows with its keys, not with the
// rows, so that it stays in a cache.
const firstSlots = 1 << 13

// rehash puts the keys into a table of another size, and returns its mask. They take no more probes
// there than they did in a smaller one, but for a constant.
func (t *LocalTable) rehash(size int) (mask uint64) {
	t.slots, mask = Resize(t.slots, size), uint64(size-1)
	clear(t.slots)
	for g, h := range t.hash[:len(t.First)] {
		slot := h & mask
		for t.slots[slot] != 0 {
			slot = (slot + 1) & mask
		}
		t.slots[slot] = int32(g + 1)
	}
	return mask
}

// mixes reports whether rows that have one number differ in a column: only their hashes are equal.
func (t *LocalTable) mixes(c *value.Vec) bool {
	first := t.First
	switch {
	case c.Nulls == nil && c.Ints != nil:
		differs := int64(0)
		for i, g := range t.of {
			differs |= c.Ints[i] ^ c.Ints[first[g]]
		}
		return differs != 0
	case c.Nulls == nil && c.Offs != nil:
		for i, g := range t.of {
			if string(c.Text(i)) != string(c.Text(int(first[g]))) {
				return true
			}
		}
		return false
	}
	for i, g := range t.of {
		if !c.Identical(i, c, int(first[g])) {
			return true
		}
	}
	return false
}

// numberNear is number for integers that lie so close together that each has a slot of its own, as
// ids mostly do.
func (t *LocalTable) numberNear(ints []int64) bool {
	if len(ints) == 0 {
		return false
	}
	least, most := ints[0], ints[0]
	for _, v := range ints {
		least, most = min(least, v), max(most, v)
	}
	if uint64(most-least) > 2*uint64(len(ints)) {
		return false
	}
	t.slots = Resize(t.slots, int(most-least)+1)
	clear(t.slots)
	for i, v := range ints {
		slot := &t.slots[v-least]
		if *slot == 0 {
			t.First = append(t.First, int32(i))
			*slot = int32(len(t.First))
		}
		t.of[i] = *slot - 1
	}
	return true
}

func IdenticalRows(cols []*value.Vec, i, j int) bool {
	for _, c := range cols {
		if !c.Identical(i, c, j) {
			return false
		}
	}
	return true
}

// numberBySort is number without hashing: keys that are equal stand together.
func (t *LocalTable) numberBySort(ctx *Context, cols []*value.Vec, n int) {
	t.First = t.First[:0]
	e := ctx.NewEntries(n, 16)
	for i := range n {
		e.Arena = row.AppendKey(e.Arena, cols, i)
		e.Close(i, 1)
	}
	last := []byte(nil)
	for _, at := range e.Sorted() {
		if k := e.Key(at); last == nil || !bytes.Equal(k, last) {
			t.First = append(t.First, at)
			last = k
		}
		t.of[at] = int32(len(t.First)) - 1
	}
}

// EnsureGlobal makes the empty key exist, for an aggregate without group columns.
func (t *LocalTable) EnsureGlobal() {
	if t.e.Len() == 0 {
		t.e.Arena = append(t.e.Arena, row.KeyTag)
		t.e.Close(0, 1)
	}
}

// Memory returns the size of the table's buffers.
func (t *LocalTable) Memory() int {
	return 4*(cap(t.slots)+cap(t.of)+cap(t.First)) + 8*cap(t.hash) + t.e.Memory()
}

func (t *LocalTable) Len() int           { return t.e.Len() }
func (t *LocalTable) Key(g int32) []byte { return t.e.Key(g) }

// Sorted returns the numbers in key order.
func (t *LocalTable) Sorted() []int32 { return t.e.Sorted() }

// Resize returns a slice of n elements, reusing the memory of s; their values are stale.
func Resize[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n, n+n/4)
	}
	return s[:n]
}
