package catalog

import (
	"slices"

	"weir/internal/canon"
)

// IndexColumn is a column of an index together with its sort order.
type IndexColumn struct {
	Column     int // column number in the relation, or -1 for an expression
	Desc       bool
	NullsFirst bool
	// Expr is the encoded expression over the columns of the relation, and Name the name that
	// pg_attribute shows for it. Both are empty for a column of the relation.
	Expr, Name string
}

// HasExpression reports whether any of the columns of an index is an expression.
func HasExpression(columns []IndexColumn) bool {
	return slices.ContainsFunc(columns, func(c IndexColumn) bool { return c.Expr != "" })
}

// AppendIndexColumns encodes the columns of an index: their count, then the column number and order
// bits of each (1 descending, 2 NULLs first, 4 an expression and its name follow; the number is 0).
func AppendIndexColumns(b []byte, list []IndexColumn) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, c := range list {
		b = canon.AppendUvarint(b, uint64(max(c.Column, 0)))
		order := byte(0)
		if c.Desc {
			order |= 1
		}
		if c.NullsFirst {
			order |= 2
		}
		if c.Expr == "" {
			b = append(b, order)
		} else {
			b = canon.AppendString(canon.AppendString(append(b, order|4), c.Expr), c.Name)
		}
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
		if order&4 != 0 {
			c.Column, c.Expr, c.Name = -1, rd.String(), rd.String()
		}
		out = append(out, c)
	}
	return out
}
