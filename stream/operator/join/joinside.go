package join

import (
	"bytes"
	"encoding/binary"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// side is one input of a join: a run of
//
//	[bucket of time ++] join key [++ time] ++ row -> weight [, matches]
//
// The time is the column of a band, if the join has one. It orders the rows of a key, so that a
// probe reads only those in reach; buckets before the key let whole ranges of time be freed at
// once. Rows with a NULL in a key or in the time match nothing and are not kept.
type side struct {
	keys    []int // join key columns, in the order of the encoding
	time    int   // column of the band, -1: none
	bucket  int64 // microseconds of a bucket, 0: none
	bare    bool  // rows are not kept, only their weights by key
	counted bool  // an entry also has the weight of what its row matches
	types   []value.Type
	rows    state.Runs

	// Memory that steps reuse. Both are nil unless the operator is an operator.Scratch.
	scratch *operator.Entries // for the delta
	decoded []*value.Vec      // for the rows that a probe reads
}

// resetScratch gives the side new, empty memory for reuse.
func (s *side) resetScratch() {
	s.scratch, s.decoded = new(operator.Entries), batch.NewBuilder(s.types, 0).Cols
}

func (s *side) scratchBytes() int {
	n := s.scratch.Memory()
	for _, c := range s.decoded {
		n += cap(c.Bytes) + 4*cap(c.Offs) + 8*(cap(c.Ints)+cap(c.Floats)) + 24*cap(c.Ivs) +
			32*cap(c.Decs) + c.WideBytes()
	}
	return n
}

// timeKeyBytes is the length of a time or a bucket in a key.
const timeKeyBytes = 9

// sort encodes a delta.
func (s *side) sort(ctx *operator.Context, b *batch.Batch) operator.Keyed {
	if b == nil {
		return operator.Keyed{}
	}
	ctx.Sorting(b)
	keys := make([]*value.Vec, len(s.keys))
	for i, c := range s.keys {
		keys[i] = b.Cols[c]
	}
	size := 1 + operator.KeySize(keys, b.Len)
	if !s.bare {
		size += operator.KeySize(b.Cols, b.Len)
	}
	var times *value.Vec
	if s.time >= 0 {
		times, size = b.Cols[s.time], size+2*timeKeyBytes
	}
	k := operator.Keyed{
		Batch: b, Entries: ctx.ReuseEntries(s.scratch, b.Len, size), Cuts: make([]uint32, 0, b.Len),
	}
	key, rows := row.NewEncoder(keys), row.NewEncoder(b.Cols)
	for i := range b.Len {
		if anyNull(keys, i) || times != nil && times.IsNull(i) {
			k.NullKeyRows = append(k.NullKeyRows, int32(i))
			continue
		}
		start := len(k.Entries.Arena)
		k.Entries.Arena = append(k.Entries.Arena, row.KeyTag)
		if s.bucket > 0 {
			k.Entries.Arena = appendBucket(k.Entries.Arena, floorDiv(times.Ints[i], s.bucket))
		}
		k.Entries.Arena = key.AppendKey(k.Entries.Arena, i)
		k.Cuts = append(k.Cuts, uint32(len(k.Entries.Arena)-start))
		if times != nil {
			k.Entries.Arena = row.AppendKeyColumn(k.Entries.Arena, times, i)
		}
		if !s.bare {
			k.Entries.Arena = rows.Append(k.Entries.Arena, i)
		}
		k.Entries.Close(i, b.Weight(i))
	}
	k.Order = k.Entries.Net(k.Entries.Sorted())
	return k
}

func anyNull(cols []*value.Vec, i int) bool {
	for _, c := range cols {
		if c.IsNull(i) {
			return true
		}
	}
	return false
}

// absorb adds a delta to a side that counts no matches and returns it sorted.
func (s *side) absorb(ctx *operator.Context, b *batch.Batch) operator.Keyed {
	k := s.sort(ctx, b)
	if len(k.Order) > 0 {
		ctx.Wrote(k.AddTo(&s.rows))
	}
	return k
}

// found has the rows of a side that a probe read, in columns.
type found struct {
	ctx     *operator.Context
	cols    []*value.Vec
	weights []int64
	keys    [][]byte // of their entries, if the side counts matches
	counts  []int64
}

func (s *side) found(ctx *operator.Context, capacity int) *found {
	if s.decoded == nil || ctx.Watch != nil { // see operator.Context.ReuseEntries
		return &found{ctx: ctx, cols: batch.NewBuilder(s.types, capacity).Cols}
	}
	for _, c := range s.decoded {
		c.Reset()
	}
	return &found{ctx: ctx, cols: s.decoded}
}

// read appends an entry; head is how much of its key stands before the row. Every row that is read
// makes a row of the output or a pair to judge.
func (s *side) read(f *found, head int, key, stored []byte) {
	f.ctx.Bound(len(f.weights) + 1)
	if err := row.DecodeRowInto(f.cols, key[head:]); err != nil {
		panic("operator: own join row does not decode: " + err.Error())
	}
	f.ctx.Decoded(f.cols, len(key))
	if !s.counted {
		f.weights = append(f.weights, operator.WeightOf(stored))
		return
	}
	t := decodeTally(stored)
	f.weights, f.counts = append(f.weights, t.weight), append(f.counts, t.matches)
	f.keys = append(f.keys, key)
}

// visitor is told, for an entry of a delta, which rows of what was found it meets: lo to hi-1.
// first says that it is the first entry of its group.
type visitor func(at int32, lo, hi int, first bool)

// meet reads the rows of a version of s that have the key of an entry of d, for every entry.
func (s *side) meet(f *found, d operator.Keyed, v state.Version, visit visitor) {
	d.Prefetch(v)
	cur := v.Cursor()
	var last []byte
	lo, hi := 0, 0 // rows of f with the last key
	for _, at := range d.Order {
		key := d.Group(at)
		first := last == nil || string(key) != string(last)
		if first {
			last, lo = key, len(f.weights)
			for cur.Seek(key); ; cur.Next() {
				k, stored, ok := cur.Under(key)
				if !ok {
					break
				}
				s.read(f, len(key), k, stored)
			}
			hi = len(f.weights)
		}
		visit(at, lo, hi, first)
	}
}

// presence compares which keys two versions of a run have; keys must not descend.
type presence struct{ before, after state.Cursor }

func newPresence(before, after state.Version) presence {
	return presence{before.Cursor(), after.Cursor()}
}

// change is +1 for a key that came, -1 for one that went, else 0.
func (p *presence) change(key []byte) int64 {
	return has(&p.after, key) - has(&p.before, key)
}

// has is 1 if an entry starts with the key, else 0.
func has(c *state.Cursor, key []byte) int64 {
	c.Seek(key)
	if _, _, ok := c.Under(key); ok {
		return 1
	}
	return 0
}

// tally is the value of an entry of a counted side: the weight of the row, and the sum of the
// weights of the rows that it matches.
type tally struct{ weight, matches int64 }

func (t tally) append(dst []byte) []byte {
	return binary.AppendVarint(binary.AppendVarint(dst, t.weight), t.matches)
}

// decodeTally decodes a tally; absent is zero.
func decodeTally(stored []byte) (t tally) {
	if stored == nil {
		return t
	}
	var n, m int
	t.weight, n = binary.Varint(stored)
	if n > 0 {
		t.matches, m = binary.Varint(stored[n:])
	}
	if n <= 0 || m <= 0 || n+m != len(stored) {
		panic("operator: malformed match count in state")
	}
	return t
}

// upTo reports whether a key lies below a bound or starts with it.
func upTo(key, bound []byte) bool {
	return bytes.Compare(key[:min(len(key), len(bound))], bound) <= 0
}
