package subscribe

import (
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// form is how changes stand in the rows of a result:
//
//	weir_height, weir_progressed with PROGRESS, weir_diff, then the visible columns
//	weir_height, weir_progressed with PROGRESS, weir_state, then the key, then the other columns
type form struct {
	columns  []pgwire.Column
	progress bool
	upsert   bool
	shown    []int        // columns of the query, in the order of the result
	key      int          // how many of them are the key; only with upsert
	types    []value.Type // of all columns of the query
}

// newForm says what the rows of a SUBSCRIBE look like.
func newForm(cat *catalog.Catalog, query plan.Node, st *subscribe) (*form, error) {
	fields := query.Schema()
	f := &form{
		progress: st.Progress, upsert: st.Upsert, shown: plan.Visible(fields), types: plan.Types(fields),
	}
	f.columns = append(f.columns, pgwire.Column{Name: "weir_height", Type: value.Of(value.Int8)})
	if f.progress {
		f.columns = append(f.columns, pgwire.Column{Name: "weir_progressed", Type: value.Of(value.Bool)})
	}
	if f.upsert {
		if err := f.keyFirst(keyOf(cat, query), fields); err != nil {
			return nil, err
		}
		f.columns = append(f.columns, pgwire.Column{Name: "weir_state", Type: value.Of(value.Text)})
	} else {
		f.columns = append(f.columns, pgwire.Column{Name: "weir_diff", Type: value.Of(value.Int8)})
	}
	for _, i := range f.shown {
		f.columns = append(f.columns, pgwire.Column{Name: fields[i].Name, Type: fields[i].Type})
	}
	return f, nil
}

// keyFirst puts the columns of the key before the others.
func (f *form) keyFirst(key []int, fields []plan.Field) error {
	no := &parse.Error{
		SQLState: "0A000", Message: "ENVELOPE UPSERT needs a query that shows the key of its relation",
		Hint: "Without ENVELOPE UPSERT each change has its old and its new row.",
	}
	if key == nil {
		return no
	}
	isKey := make([]bool, len(fields))
	order := make([]int, 0, len(f.shown))
	for _, k := range key {
		if fields[k].Hidden {
			return no
		}
		if !isKey[k] {
			order = append(order, k)
		}
		isKey[k] = true
	}
	f.key = len(order)
	for _, i := range f.shown {
		if !isKey[i] {
			order = append(order, i)
		}
	}
	f.shown = order
	return nil
}

// rows are changes with their height and what each does.
func (f *form) rows(height int64, changes *batch.Batch) *batch.Batch {
	diffs := make([]int64, changes.Len)
	for i := range diffs {
		diffs[i] = changes.Weight(i)
	}
	cols := f.head(height, changes.Len)
	cols = append(cols, value.NewVecInts(value.Of(value.Int8), diffs, nil))
	for _, i := range f.shown {
		cols = append(cols, changes.Cols[i])
	}
	return batch.New(cols)
}

// head are the columns that are equal in all rows of a height.
func (f *form) head(height int64, n int) []*value.Vec {
	heights := make([]int64, n)
	for i := range heights {
		heights[i] = height
	}
	cols := append(make([]*value.Vec, 0, len(f.columns)),
		value.NewVecInts(value.Of(value.Int8), heights, nil))
	if f.progress {
		cols = append(cols, value.NewVecInts(value.Of(value.Bool), make([]int64, n), nil))
	}
	return cols
}

// progressed is the row that says that a height is whole.
func (f *form) progressed(height int64) []value.Datum {
	row := make([]value.Datum, len(f.columns))
	row[0], row[1] = value.NewInt8(height), value.NewBool(true)
	return row
}
