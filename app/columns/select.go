package columns

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// Select implements zonemap.Selector. A column that is not in memory is decoded from the file into
// buf, and only at the selected rows, so a large scan allocates next to nothing.
func (c *Chunk) Select(need []int, rows []int32, buf *zonemap.Buffer) (*batch.Batch, error) {
	if c.Cache == nil {
		return zonemap.SelectLoaded(c, need, rows, buf)
	}
	memory := &c.Cache.memory
	out := &batch.Batch{Cols: make([]*value.Vec, len(need)), AppendOnly: true}
	for i, at := range need {
		if col, ok := memory.get(item{c.Key, at}).(column); ok {
			out.Cols[i] = buf.Gather(i, col.values, rows)
		}
	}
	if h := c.Cache.disk.header(c.Key, len(c.Types)); h != nil && !h.weighted() {
		if out.Len = h.rows; rows != nil {
			out.Len = len(rows)
		}
		fill := func(h *header, from File) error { return c.decode(h, from, out, need, rows, buf) }
		if !slices.Contains(out.Cols, nil) || c.Cache.disk.read(c.Key, len(c.Types), fill) {
			return out, nil
		}
	}
	return zonemap.SelectLoaded(c, need, rows, buf)
}

func (h *header) weighted() bool { return h.sections[len(h.sections)-1].length > 0 }

// decode reads the columns of out that are nil from the chunk's file.
func (c *Chunk) decode(
	h *header, from File, out *batch.Batch, need []int, rows []int32, buf *zonemap.Buffer,
) error {
	for i, at := range need {
		if out.Cols[i] != nil {
			continue
		}
		t, s := c.Types[at], h.sections[at]
		err := s.read(from, func(b []byte) {
			switch {
			case rows != nil:
				buf.Cols[i] = decodeRows(t, b, rows, buf.Column(i, t))
				out.Cols[i] = buf.Cols[i]
			case c.Cache.memory.admits(s.length):
				out.Cols[i] = decodeColumn(t, b, &value.Vec{})
				c.keepRows(&batch.Batch{Len: h.rows})
				c.Cache.memory.put(item{c.Key, at}, column{out.Cols[i], s.zone}, sizeOf(out.Cols[i]), false)
			default:
				buf.Cols[i] = decodeColumn(t, b, buf.Column(i, t))
				out.Cols[i] = buf.Cols[i]
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// at returns integer i.
func (p packed) at(i int32) int64 {
	switch b := p.data[int(i)*p.width:]; p.width {
	case 0:
		return p.base
	case 1:
		return p.base + int64(b[0])
	case 2:
		return p.base + int64(le.Uint16(b))
	case 4:
		return p.base + int64(le.Uint32(b))
	default:
		return p.base + int64(le.Uint64(b))
	}
}

// decodeRows decodes some ascending rows of what appendColumn wrote, into an empty vector.
func decodeRows(t value.Type, column []byte, rows []int32, v *value.Vec) *value.Vec {
	nulls, b := cutInts(column)
	first, b := cutInts(b)
	switch t.Kind.Class() {
	case value.ClassInt:
		for _, i := range rows {
			v.AppendInt(first.at(i))
		}
	case value.ClassDecimal:
		high, b := cutInts(b)
		scales, wide := cutInts(b)
		if len(wide) > 0 {
			v.AppendAt(decodeColumn(t, column, &value.Vec{}), rows)
			return v
		}
		for _, i := range rows {
			x := first.at(i)
			coef := value.Int128{Hi: x>>63 ^ high.at(i), Lo: uint64(x)}
			v.AppendDecimal(value.Decimal{Coef: coef, Scale: uint8(scales.at(i))})
		}
	case value.ClassBytes:
		appendStrings(v, first, b, rows)
	default:
		v.AppendAt(decodeColumn(t, column, &value.Vec{}), rows)
		return v
	}
	for k := 0; nulls.n > 0 && k < len(rows); k++ {
		if i := rows[k]; int(i/64) < nulls.n && nulls.at(i/64)>>(i%64)&1 != 0 {
			v.Nulls.Set(k)
		}
	}
	return v
}

func appendStrings(v *value.Vec, codes packed, b []byte, rows []int32) {
	lengths, data := cutInts(b)
	if codes.n > 0 {
		var entries [dictionaryEntries][]byte
		for i := range int32(lengths.n) {
			entries[i], data = data[:lengths.at(i)], data[lengths.at(i):]
		}
		for _, i := range rows {
			v.AppendBytes(entries[codes.at(i)])
		}
		return
	}
	var buf block
	for at, start := 0, int64(0); len(rows) > 0; at += blockLen {
		for i, n := range lengths.unpack(buf[:], at) {
			if len(rows) > 0 && int(rows[0]) == at+i {
				v.AppendBytes(data[start : start+n])
				rows = rows[1:]
			}
			start += n
		}
	}
}
