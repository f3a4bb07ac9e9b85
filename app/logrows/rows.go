package logrows

import (
	"fmt"

	"weir/app/leaf"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Select lists up to limit rows of a batch that a kind of relation (catalog.Relation.Shown) shows
// and whose offsets lie above after.
func Select(lf *leaf.Leaf, kind catalog.Kind, after int64, limit int) []int32 {
	sel := make([]int32, 0, min(int(lf.Rows), limit))
	for i := range int(lf.Rows) {
		if len(sel) == limit {
			break
		}
		if shows(lf, kind, i) && int64(lf.FirstOffset)+int64(i) > after {
			sel = append(sel, int32(i))
		}
	}
	return sel
}

// shows reports whether row i of a batch is one of a kind of relation.
func shows(lf *leaf.Leaf, kind catalog.Kind, i int) bool {
	switch kind {
	case catalog.Late:
		return lf.Late.Get(i)
	case catalog.Rejected:
		return lf.Rejected.Get(i)
	case catalog.OnTime:
		return !lf.Late.Get(i) && !lf.Rejected.Get(i)
	}
	return !lf.Rejected.Get(i)
}

// Rows returns selected rows of a batch in the row space of the kind of relation that shows them.
// cols are all rows of the batch, as Decode gives them; the result may share them. Columns
// that DecodeSome has left out stay nil.
func (s *Stream) Rows(cols []*value.Vec, lf *leaf.Leaf, kind catalog.Kind, sel []int32,
) *batch.Batch {
	b := &batch.Batch{
		Len: len(sel), AppendOnly: true, Cols: make([]*value.Vec, 0, len(cols)+catalog.NumHidden+2),
	}
	for _, c := range cols {
		if c != nil && len(sel) < int(lf.Rows) {
			c = c.Gather(sel)
		}
		b.Cols = append(b.Cols, c)
	}
	if kind == catalog.Rejected {
		b.Cols = append(b.Cols, s.reasons(cols, lf, sel))
		return b
	}
	offsets := make([]int64, len(sel))
	b.Ord = make([]batch.Ordinal, len(sel))
	for i, at := range sel {
		offsets[i] = int64(lf.FirstOffset) + int64(at)
		b.Ord[i] = batch.Ordinal{Height: lf.Height, Tx: lf.Tx, Row: uint32(at)}
	}
	b.Cols = append(b.Cols, hidden(lf, offsets)...)
	if s.Def.KeepsSigners() {
		b.Cols = append(b.Cols, repeatText(fmt.Appendf(nil, "%x", lf.Signer), len(sel)))
	}
	if s.Def.HasPositions() {
		b.Cols = append(b.Cols, repeat(value.Int8, catalog.Position(lf.Height, lf.Tx, lf.Op), len(sel)))
	}
	if kind == catalog.Late {
		for k, w := range s.Def.Watermarks {
			b.Cols = append(b.Cols, missed(b.Cols[w.Column], lf.Mark(k).Producer))
		}
	}
	return b
}

// missed makes the column of a watermark that rows may have missed: NULL for those that did not.
func missed(times *value.Vec, mark int64) *value.Vec {
	out := value.NewVec(value.Of(times.Type.Kind), times.Len())
	for i := range times.Len() {
		if times.IsNull(i) || times.Ints[i] >= mark {
			out.AppendNull()
			continue
		}
		out.AppendInt(mark)
	}
	return out
}

// hidden makes the hidden columns of rows that one leaf brought.
func hidden(lf *leaf.Leaf, offsets []int64) []*value.Vec {
	n := len(offsets)
	return []*value.Vec{
		value.NewVecInts(value.Of(value.Int8), offsets, nil),
		repeat(value.Int8, lf.Height, n),
		repeat(value.TimestampTZ, lf.TimeMicros, n),
		repeatText([]byte(Producer(lf.Role, lf.Writer)), n),
	}
}

// repeatText makes a column of n equal texts.
func repeatText(text []byte, n int) *value.Vec {
	out := value.NewVec(value.Of(value.Text), n)
	for range n {
		out.AppendBytes(text)
	}
	return out
}

// Producer is the identity of a producer of a stream: its role and writer.
func Producer(role, writer string) string { return role + "/" + writer }

// repeat makes a column of n equal integers.
func repeat(k value.Kind, x int64, n int) *value.Vec {
	ints := make([]int64, n)
	for i := range ints {
		ints[i] = x
	}
	return value.NewVecInts(value.Of(k), ints, nil)
}
