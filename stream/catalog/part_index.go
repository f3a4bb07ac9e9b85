package catalog

import "weir/internal/canon"

// PartIndexColumn is a column of an index with its order.
type PartIndexColumn struct {
	Column     int // of the relation
	Desc       bool
	NullsFirst bool
}

// AppendIndexColumns appends columns of an index: how many, then column and order of each (1
// descending, 2 NULLs first).
func AppendIndexColumns(b []byte, list []PartIndexColumn) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, c := range list {
		b = canon.AppendUvarint(b, uint64(c.Column))
		order := byte(0)
		if c.Desc {
			order |= 1
		}
		if c.NullsFirst {
			order |= 2
		}
		b = append(b, order)
	}
	return b
}

// ReadIndexColumns reads what AppendIndexColumns writes: 1 to most of them, of a relation whose
// last column is own.
func ReadIndexColumns(rd *canon.Reader, most, own int) (out []PartIndexColumn) {
	n := rd.Count()
	if n < 1 || n > most {
		rd.Fail(canon.ErrValue)
		return nil
	}
	for range n {
		c := PartIndexColumn{Column: rd.Int(own)}
		order := rd.Byte()
		c.Desc, c.NullsFirst = order&1 != 0, order&2 != 0
		out = append(out, c)
	}
	return out
}
