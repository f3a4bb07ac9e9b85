package catalog

import "weir/internal/canon"

// IndexColumn is a column of an index together with its sort order.
type IndexColumn struct {
	Column     int // column number in the relation
	Desc       bool
	NullsFirst bool
}

// AppendIndexColumns encodes the columns of an index: their count, then the column number and order
// bits of each (1 descending, 2 NULLs first).
func AppendIndexColumns(b []byte, list []IndexColumn) []byte {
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

// ReadIndexColumns decodes the output of AppendIndexColumns. It requires between 1 and maxCount
// columns, with numbers no greater than lastColumn.
func ReadIndexColumns(rd *canon.Reader, maxCount, lastColumn int) (out []IndexColumn) {
	n := rd.Count()
	if n < 1 || n > maxCount {
		rd.Fail(canon.ErrValue)
		return nil
	}
	for range n {
		c := IndexColumn{Column: rd.Int(lastColumn)}
		order := rd.Byte()
		c.Desc, c.NullsFirst = order&1 != 0, order&2 != 0
		out = append(out, c)
	}
	return out
}
