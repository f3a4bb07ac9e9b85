package subscribe

import (
	"slices"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// resultFormat lays out changes as result rows. The columns are, without and with ENVELOPE UPSERT:
//
//	weir_height, weir_progressed with PROGRESS, weir_diff, then the visible columns
//	weir_height, weir_progressed with PROGRESS, weir_state, then the key, then the other columns
type resultFormat struct {
	columns  []pgwire.Column
	progress bool
	upsert   bool
	visible  []int        // columns of the query, in result order
	key      int          // number of leading key columns, for upsert only
	types    []value.Type // types of the columns of a chunk, which has no hidden ones
}

// newResultFormat returns the result format of a SUBSCRIBE.
func newResultFormat(
	cat *catalog.Catalog, query plan.Node, st *subscribeStmt,
) (*resultFormat, error) {
	fields := query.Schema()
	f := &resultFormat{progress: st.Progress, upsert: st.Upsert, visible: plan.Visible(fields)}
	for _, i := range f.visible {
		f.types = append(f.types, fields[i].Type)
	}
	f.columns = append(f.columns, pgwire.Column{Name: "weir_height", Type: value.Of(value.Int8)})
	if f.progress {
		f.columns = append(f.columns, pgwire.Column{Name: "weir_progressed", Type: value.Of(value.Bool)})
	}
	if f.upsert {
		if err := f.keyFirst(KeyOf(cat, query), fields); err != nil {
			return nil, err
		}
		f.columns = append(f.columns, pgwire.Column{Name: "weir_state", Type: value.Of(value.Text)})
	} else {
		f.columns = append(f.columns, pgwire.Column{Name: "weir_diff", Type: value.Of(value.Int8)})
	}
	for _, i := range f.visible {
		f.columns = append(f.columns, pgwire.Column{Name: fields[i].Name, Type: fields[i].Type})
	}
	return f, nil
}

// keyFirst moves the key columns before the others.
func (f *resultFormat) keyFirst(key []int, fields []plan.Field) error {
	no := &parse.Error{
		SQLState: "0A000", Message: "ENVELOPE UPSERT needs a query that shows the key of its relation",
		Hint: "Select the key columns, or omit ENVELOPE UPSERT to get the old and the new rows.",
	}
	if key == nil {
		return no
	}
	isKey := make([]bool, len(fields))
	order := make([]int, 0, len(f.visible))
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
	for _, i := range f.visible {
		if !isKey[i] {
			order = append(order, i)
		}
	}
	f.visible = order
	return nil
}

// rows prefixes changes with their height and weight.
func (f *resultFormat) rows(height int64, changes *batch.Batch) *batch.Batch {
	diffs := make([]int64, changes.Len)
	for i := range diffs {
		diffs[i] = changes.Weight(i)
	}
	cols := f.head(height, changes.Len)
	cols = append(cols, value.NewVecInts(value.Of(value.Int8), diffs, nil))
	for _, i := range f.visible {
		cols = append(cols, changes.Cols[i])
	}
	return batch.New(cols)
}

// head returns the leading columns, which are constant within a height.
func (f *resultFormat) head(height int64, n int) []*value.Vec {
	heights := slices.Repeat([]int64{height}, n)
	cols := append(make([]*value.Vec, 0, len(f.columns)),
		value.NewVecInts(value.Of(value.Int8), heights, nil))
	if f.progress {
		cols = append(cols, value.NewVecInts(value.Of(value.Bool), make([]int64, n), nil))
	}
	return cols
}

// progressed returns the progress row that marks a height as complete.
func (f *resultFormat) progressed(height int64) []value.Datum {
	row := make([]value.Datum, len(f.columns))
	row[0], row[1] = value.NewInt8(height), value.NewBool(true)
	return row
}
