package load

import (
	"fmt"
	"maps"
	"slices"

	"weir/client/rows"
	"weir/stream/value"
)

// rounding counts the values that the columns of a relation have rounded.
type rounding struct {
	rows.Rounding
	total   int
	columns map[int]*roundedColumn
}

// roundedColumn is the number of rounded values in a column, and the first of them.
type roundedColumn struct {
	count int
	first rows.RoundedValue
	line  int
}

// count adds the rounded values of the row that was read last.
func (r *rounding) count(line int) {
	for _, v := range r.Last {
		if r.columns[v.Column] == nil {
			if r.columns == nil {
				r.columns = map[int]*roundedColumn{}
			}
			r.columns[v.Column] = &roundedColumn{first: v, line: line}
		}
		r.columns[v.Column].count++
		r.total++
	}
}

// roundingNotes returns a line for each column that has rounded values so far.
func (f *File) roundingNotes() (notes []string) {
	for _, i := range slices.Sorted(maps.Keys(f.rounding.columns)) {
		c, values := f.rounding.columns[i], "values"
		if c.count == 1 {
			values = "value"
		}
		notes = append(notes, fmt.Sprintf("column %s of type %s rounds %d %s, such as %q to %s in "+
			"%s %d; --exact makes such rows bad rows", f.schema.Relation.Columns[i].Name,
			typeName(f.schema.Types[i]), c.count, values, c.first.Text, value.Format(c.first.Stored),
			f.lineWord(), c.line))
	}
	return notes
}
