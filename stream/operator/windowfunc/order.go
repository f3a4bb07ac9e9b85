package windowfunc

import (
	"bytes"
	"encoding/binary"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/value"
)

// OrderKey is one column of ORDER BY.
type OrderKey struct {
	Col        int
	Desc       bool
	NullsFirst bool
}

// Order says how the rows of partitions lie in a run, so that a walk meets each partition in its
// order:
//
//	key    10 | partition columns | ORDER BY columns | columns that break ties | row
//	value  varint weight | uvarint bytes of row | uvarint bytes of the tie columns | more
//
// Partition and tie columns are encoded as in keys: ascending, NULLs last. Rows that agree in all
// of these are the same to SQL and go by their encoding.
type Order struct {
	Types     []value.Type
	Partition []int // the column that carries a mark comes first
	Keys      []OrderKey
	Visible   []int // columns that break ties
}

// Tags of NULL in an ORDER BY column, around that of values.
const (
	orderNullFirst = 0x10
	orderNullLast  = 0xF0
)

// ties are the visible columns that are not equal already where ties are broken.
func (o *Order) ties() []int {
	known := make([]bool, len(o.Types))
	for _, c := range o.Partition {
		known[c] = true
	}
	for _, k := range o.Keys {
		known[k.Col] = true
	}
	var out []int
	for _, c := range o.Visible {
		if !known[c] {
			out = append(out, c)
		}
	}
	return out
}

// appendOrderColumn appends an ORDER BY column: as in keys, with the bytes of a value inverted
// when it descends. No value's bytes begin another's, so inverting turns the order around.
func appendOrderColumn(dst []byte, c *value.Vec, i int, k OrderKey) []byte {
	start := len(dst)
	dst = row.AppendKeyColumn(dst, c, i)
	switch {
	case c.IsNull(i) && k.NullsFirst:
		dst[start] = orderNullFirst
	case c.IsNull(i):
		dst[start] = orderNullLast
	case k.Desc:
		rest := dst[start+1:]
		for ; len(rest) >= 8; rest = rest[8:] {
			binary.LittleEndian.PutUint64(rest, ^binary.LittleEndian.Uint64(rest))
		}
		for j := range rest {
			rest[j] ^= 0xFF
		}
	}
	return dst
}

// cut says where the parts of a key end.
type cut struct{ part, order, row uint32 }

// laid is a delta in the order of a run, each key once with the sum of its weights.
type laid struct {
	b     *batch.Batch
	e     *operator.Entries
	cuts  []cut // per entry
	order []int32
}

// keyEncoder encodes the rows of a delta as keys of a run.
type keyEncoder struct {
	order           []OrderKey
	cols            []*value.Vec
	part, ties, row *row.Encoder
	front, size     int // about how long a key is: up to its ties, and in all
}

func (o *Order) encoder(b *batch.Batch) *keyEncoder {
	part, ties := b.Project(o.Partition).Cols, b.Project(o.ties()).Cols
	front := 1 + operator.KeySize(part, b.Len)
	for _, k := range o.Keys {
		front += operator.KeySize(b.Cols[k.Col:k.Col+1], b.Len)
	}
	_, size := row.Bounds(b.Cols, b.Len)
	return &keyEncoder{
		order: o.Keys, cols: b.Cols,
		part: row.NewEncoder(part), ties: row.NewEncoder(ties), row: row.NewEncoder(b.Cols),
		front: front, size: front + operator.KeySize(ties, b.Len) + size/max(b.Len, 1) + 1,
	}
}

// begin appends the key of row i up to its ties.
func (k *keyEncoder) begin(dst []byte, i int) (_ []byte, at cut) {
	start := len(dst)
	dst = k.part.AppendKey(append(dst, row.KeyTag), i)
	at.part = uint32(len(dst) - start)
	for _, o := range k.order {
		dst = appendOrderColumn(dst, k.cols[o.Col], i, o)
	}
	at.order = uint32(len(dst) - start)
	return dst, at
}

// end appends the rest of the key, which has begun, and makes it an entry.
func (k *keyEncoder) end(l *laid, begun []byte, at cut, i int) {
	a := k.ties.AppendKey(begun, i)
	at.row = at.order + uint32(len(a)-len(begun))
	l.e.Arena = k.row.Append(a, i)
	l.e.Close(i, l.b.Weight(i))
	l.cuts = append(l.cuts, at)
}

// lay encodes a delta, in the memory of scratch unless that is nil.
func (o *Order) lay(ctx *operator.Context, b *batch.Batch, scratch *operator.Entries) *laid {
	k := o.encoder(b)
	l := &laid{b: b, e: ctx.ReuseEntries(scratch, b.Len, k.size), cuts: make([]cut, 0, b.Len)}
	for i := range b.Len {
		begun, at := k.begin(l.e.Arena, i)
		k.end(l, begun, at, i)
	}
	l.order = l.e.Net(l.e.Sorted())
	return l
}

func (l *laid) key(i int) []byte   { return l.e.Key(l.order[i]) }
func (l *laid) cut(i int) cut      { return l.cuts[l.order[i]] }
func (l *laid) weight(i int) int64 { return l.e.Weights[l.order[i]] }
func (l *laid) row(i int) int32    { return l.e.Rows[l.order[i]] }

// partition is the prefix of entry i's key that its partition has in common.
func (l *laid) partition(i int) []byte { return l.key(i)[:l.cut(i).part] }

// partitionEnd returns the first entry behind the partition of entry i.
func (l *laid) partitionEnd(i int) int {
	prefix := l.partition(i)
	j := i + 1
	for j < len(l.order) && bytes.HasPrefix(l.key(j), prefix) {
		j++
	}
	return j
}

// appendPlaced appends the value of an entry without what an operator adds to it.
func appendPlaced(dst []byte, weight int64, key []byte, at cut) []byte {
	dst = binary.AppendVarint(dst, weight)
	dst = binary.AppendUvarint(dst, uint64(uint32(len(key))-at.row))
	return binary.AppendUvarint(dst, uint64(at.row-at.order))
}

// placed reads the value of an entry; more is what the operator added.
func placed(key, val []byte, part int) (weight int64, at cut, more []byte) {
	weight, n := binary.Varint(val)
	rowLen, m := binary.Uvarint(val[n:])
	tieLen, k := binary.Uvarint(val[n+m:])
	at = cut{part: uint32(part), row: uint32(len(key)) - uint32(rowLen)}
	at.order = at.row - uint32(tieLen)
	return weight, at, val[n+m+k:]
}

// decodeRow appends the row of a stored key to columns.
func decodeRow(cols []*value.Vec, key []byte, at cut) {
	if err := row.DecodeRowInto(cols, key[at.row:]); err != nil {
		panic("operator: own row does not decode: " + err.Error())
	}
}
