package vectorized

import (
	"math"
	"math/bits"
	"slices"

	"weir/stream/operator"
	"weir/stream/value"
)

const (
	// absent is the number of a key that is not in a table.
	absent = -1
	// A single integer key indexes an array directly if that takes at most densePerKey entries for
	// each key. A table of up to denseSmall entries may be eight times as sparse.
	densePerKey = 16
	denseSmall  = 1 << 18
)

// keyTable numbers distinct keys consecutively from 0. It is an open-addressing hash table with
// linear probing, or an array if the key is one dense integer. Without key columns, all rows have
// the key 0. Several workers may call find at once.
type keyTable struct {
	seed  uint64
	count int
	keys  []*value.Vec // by number, as keyBuffer holds them

	// A slot has the high half of a hash above the key's number plus 1, or is 0.
	slots []uint64
	shift int

	// dense has the number plus 1 of each integer from base onwards, if slots is nil.
	dense       []int32
	base        int64
	least, most int64 // the range of the keys, if they are single integers

	short *shortKeys // nil until a large chunk is inserted into a small table
}

func (t *keyTable) size() int64 {
	return int64(8*len(t.slots)+4*len(t.dense)) + sizeOf(t.keys...)
}

// insert returns the number of each key in k, and lists the rows with new keys in k.fresh. NULL
// equals NULL. The result is valid until k is used again.
func (t *keyTable) insert(k *keyBuffer) []int32 {
	k.ids, k.fresh = operator.Resize(k.ids, k.n), k.fresh[:0]
	if len(k.cols) == 0 {
		t.count = 1
		return zeros[:k.n]
	}
	if t.keys == nil {
		t.init(k.cols)
	}
	if t.count > 0 && t.count <= maxShortKeys && k.n >= chunkRows/4 && k.cols[0].vec.Offs != nil {
		if t.short == nil {
			t.short = &shortKeys{}
		}
		if t.short.pack(k) {
			if t.short.find(k.ids) {
				return k.ids
			}
			defer t.short.add(k.ids)
		}
	}
	var ints []int64
	if col := k.cols[0]; len(k.cols) == 1 && col.vec.Offs == nil && col.vec.Nulls == nil {
		ints = col.ints(&k.ints)
		t.least, t.most = min(t.least, slices.Min(ints)), max(t.most, slices.Max(ints))
	} else {
		t.least, t.most = math.MinInt64, math.MaxInt64
	}
	if t.reserve(k.n); t.slots != nil {
		t.insertHashed(k)
		return k.ids
	}
	dense, base, ids := t.dense, t.base, k.ids[:len(ints)]
	for i, x := range ints {
		if dense[x-base] == 0 {
			k.fresh = append(k.fresh, int32(i))
			dense[x-base] = int32(t.count + len(k.fresh))
		}
		ids[i] = dense[x-base] - 1
	}
	t.store(k, k.fresh)
	return ids
}

func (t *keyTable) init(cols []column) {
	t.least, t.most = math.MaxInt64, math.MinInt64
	for _, col := range cols {
		t.keys = append(t.keys, value.NewVec(col.vec.Type, 0))
	}
}

// expect sizes an empty table for n keys. If they are single integers without NULL, ints has them.
func (t *keyTable) expect(k *keyBuffer, ints []int64, n int) {
	if t.init(k.cols); ints != nil {
		t.least, t.most = slices.Min(ints), slices.Max(ints)
	} else {
		t.least, t.most = math.MinInt64, math.MaxInt64
	}
	t.reserve(n)
}

// store appends the keys of some rows.
func (t *keyTable) store(k *keyBuffer, rows []int32) {
	if len(rows) == 0 {
		return
	}
	for j, col := range k.cols {
		col = col.narrow(k.n, rows, &k.at)
		t.keys[j].AppendAt(col.vec, col.rows(len(rows)))
	}
	t.count += len(rows)
}

// reserve makes room for n more keys between t.least and t.most.
func (t *keyTable) reserve(n int) {
	if t.dense != nil && t.least >= t.base && uint64(t.most-t.base) < uint64(len(t.dense)) ||
		2*(t.count+n) <= len(t.slots) {
		return
	}
	width, room := uint64(t.most-t.least), uint64(densePerKey*(t.count+n))
	const margin = 1 << 40 // keeps the bounds of the array from overflowing
	if width >= max(room, min(8*room, denseSmall)) ||
		t.least < math.MinInt64+margin || t.most > math.MaxInt64-margin {
		t.rehash(t.count + n)
		return
	}
	below, above := int64(0), int64(0)
	if t.count > 0 { // the range has grown, and will probably grow on in the same direction
		if above = int64(width); t.least < t.base {
			below, above = above/2, above/2
		}
	}
	t.slots, t.base, t.dense = nil, t.least-below, make([]int32, below+int64(width)+1+above)
	for id, x := range t.keys[0].Ints {
		t.dense[x-t.base] = int32(id + 1)
	}
}

// rehash moves the keys to a hash table with room for n.
func (t *keyTable) rehash(n int) {
	old, log := t.slots, bits.Len(uint(2*n-1))
	t.slots, t.shift = make([]uint64, 1<<log), 64-log
	if t.dense != nil {
		for id, x := range t.keys[0].Ints {
			t.place(slotOf(mix(t.seed^uint64(x)), id))
		}
		t.dense = nil
	}
	for _, slot := range old {
		if slot != 0 {
			t.place(slot)
		}
	}
}

func slotOf(hash uint64, id int) uint64 { return hash>>32<<32 | uint64(id+1) }

func (t *keyTable) place(slot uint64) {
	at := slot >> t.shift
	for t.slots[at] != 0 {
		at = (at + 1) & uint64(len(t.slots)-1)
	}
	t.slots[at] = slot
}

// insertHashed first matches keys by their hashes alone, and then compares them column by column.
func (t *keyTable) insertHashed(k *keyBuffer) {
	slots, mask, shift, ids := t.slots, uint64(len(t.slots)-1), t.shift&63, k.ids
	for i, h := range k.hash(t.seed) {
		at := h >> shift
		for slots[at] != 0 && (slots[at]^h)>>32 != 0 {
			at = (at + 1) & mask
		}
		if slots[at] == 0 {
			slots[at] = slotOf(h, t.count+len(k.fresh))
			k.fresh = append(k.fresh, int32(i))
		}
		ids[i] = int32(slots[at]) - 1
	}
	t.store(k, k.fresh)
	for _, i := range t.collisions(k) {
		if ids[i] = t.search(k, i); ids[i] == absent {
			ids[i], k.fresh = int32(t.count), append(k.fresh, i)
			t.place(slotOf(k.hashes[i], t.count))
			t.store(k, []int32{i})
		}
	}
}

// collisions returns the rows whose key is not the one that k.ids names. A row may be repeated.
func (t *keyTable) collisions(k *keyBuffer) []int32 {
	k.unequal = k.unequal[:0]
	for j, stored := range t.keys {
		k.compare(j, stored)
	}
	return k.unequal
}

// search looks up one row, comparing whole keys.
func (t *keyTable) search(k *keyBuffer, i int32) int32 {
	h := k.hashes[i]
	for at := h >> t.shift; t.slots[at] != 0; at = (at + 1) & uint64(len(t.slots)-1) {
		if id := int32(t.slots[at]) - 1; (t.slots[at]^h)>>32 == 0 && k.equals(int(i), t.keys, id) {
			return id
		}
	}
	return absent
}

// find returns the number of each key in k. A key with a NULL is absent. The result is valid until
// k is used again.
func (t *keyTable) find(k *keyBuffer) []int32 {
	k.ids = operator.Resize(k.ids, k.n)
	ids := k.ids
	switch {
	case t.slots != nil:
		t.findHashed(k)
	case t.dense != nil:
		dense, base := t.dense, t.base
		for i, x := range k.cols[0].ints(&k.ints)[:len(ids)] {
			if ids[i] = absent; uint64(x-base) < uint64(len(dense)) {
				ids[i] = dense[x-base] - 1
			}
		}
	default: // there are no keys, or no key columns
		for i := range ids {
			ids[i] = int32(t.count - 1)
		}
	}
	for _, col := range k.cols {
		for i := 0; col.vec.Nulls != nil && i < k.n; i++ {
			if col.vec.Nulls.Get(col.row(i)) {
				ids[i] = absent
			}
		}
	}
	return ids
}

func (t *keyTable) findHashed(k *keyBuffer) {
	slots, mask, shift, ids := t.slots, uint64(len(t.slots)-1), t.shift&63, k.ids
	for i, h := range k.hash(t.seed) {
		at := h >> shift
		for slots[at] != 0 && (slots[at]^h)>>32 != 0 {
			at = (at + 1) & mask
		}
		ids[i] = int32(slots[at]) - 1
	}
	for _, i := range t.collisions(k) {
		ids[i] = t.search(k, i)
	}
}
