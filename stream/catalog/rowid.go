package catalog

import (
	"slices"

	"weir/stream/value"
)

// RowNumberColumn is the name of the hidden key column of a table that was created without a
// primary key. Rows are numbered in insertion order.
const RowNumberColumn = "weir_rowid"

// NumberRows adds the hidden row number column to r, a definition under construction, and makes it
// the key.
func (r *Relation) NumberRows() {
	r.Key = []int{len(r.Columns)}
	r.Columns = append(r.Columns, Column{
		Name: RowNumberColumn, Type: value.Type{Kind: value.Int8}, NotNull: true, Hidden: true,
	})
}

// RowNumber returns the index of the hidden row number column, or -1 if r is not a table or is
// keyed by its primary key. Columns added later follow the row number column.
func (r *Relation) RowNumber() int {
	if r.Kind == Table && len(r.Key) == 1 && r.Columns[r.Key[0]].Hidden {
		return r.Key[0]
	}
	return -1
}

// IntegerKey returns the index of the only column of the storage key if that is an integer, such as
// the hidden row number, and otherwise -1.
func (r *Relation) IntegerKey() int {
	if len(r.Key) == 1 {
		switch r.Columns[r.Key[0]].Type.Kind {
		case value.Int2, value.Int4, value.Int8:
			return r.Key[0]
		}
	}
	return -1
}

// ShownColumns returns the columns that SELECT * returns and that clients supply in their rows.
func (r *Relation) ShownColumns() []int {
	out := make([]int, 0, len(r.Columns))
	for i, c := range r.Columns {
		if !c.Hidden {
			out = append(out, i)
		}
	}
	return out
}

// PrimaryKey returns the name and columns of a table's PRIMARY KEY, or "" if it has none. This is
// not necessarily the key by which the rows are stored.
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

// ShownKey returns the columns by which readers identify rows. This is the storage key, except in
// a table that is stored by row number, where it is the PRIMARY KEY if one was added later. The
// columns may be hidden.
func (r *Relation) ShownKey() []int {
	if r.RowNumber() < 0 {
		return r.Key
	}
	_, key := r.PrimaryKey()
	return key
}
