package catalog

import (
	"slices"

	"weir/stream/value"
)

// RowNumberColumn is the hidden key of a table without a key of its own: the number that each row
// gets when it is inserted, in the order of the inserts.
const RowNumberColumn = "weir_rowid"

// NumberRows makes the number of a row the key of r, which is being defined.
func (r *Relation) NumberRows() {
	r.Key = []int{len(r.Columns)}
	r.Columns = append(r.Columns, Column{
		Name: RowNumberColumn, Type: value.Type{Kind: value.Int8}, NotNull: true, Hidden: true,
	})
}

// RowNumber is the column with the numbers of rows, -1 in a table with a key of its own and in all
// that is no table. Columns that came later stand behind it.
func (r *Relation) RowNumber() int {
	if r.Kind == Table && len(r.Key) == 1 && r.Columns[r.Key[0]].Hidden {
		return r.Key[0]
	}
	return -1
}

// ShownColumns are the columns that SELECT * shows, and that rows of clients have.
func (r *Relation) ShownColumns() []int {
	out := make([]int, 0, len(r.Columns))
	for i, c := range r.Columns {
		if !c.Hidden {
			out = append(out, i)
		}
	}
	return out
}

// PrimaryKey is the PRIMARY KEY of a table: its name and columns; none: "". It need not be the key
// by which the rows are kept.
func (r *Relation) PrimaryKey() (name string, columns []int) {
	if r.Kind != Table {
		return "", nil
	}
	if r.RowNumber() < 0 {
		return KeyName(r), r.Key
	}
	if i := slices.IndexFunc(r.Uniques, func(u Unique) bool { return u.Primary }); i >= 0 {
		return r.Uniques[i].Name, r.Uniques[i].Columns
	}
	return "", nil
}

// ShownKey are the columns by which readers tell rows apart: those of the PRIMARY KEY where that
// came later than the table. They may be hidden.
func (r *Relation) ShownKey() []int {
	if r.RowNumber() < 0 {
		return r.Key
	}
	_, key := r.PrimaryKey()
	return key
}
