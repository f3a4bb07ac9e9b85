package pgcatalog

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/value"
)

// modelsName is the name of a virtual relation, like weir_views, that lists the models with the
// progress of their training.
const (
	modelsName = "weir_models"
	modelsID   = 5
)

func modelsRelation() *catalog.Relation {
	text, number := value.Of(value.Text), value.Of(value.Int8)
	return &catalog.Relation{
		ID: modelsID, Name: modelsName, Kind: catalog.Table, Version: 1, Key: []int{0, 1},
		Columns: []catalog.Column{
			{Name: "schema", Type: text, NotNull: true},
			{Name: "name", Type: text, NotNull: true},
			{Name: "owner", Type: text, NotNull: true},
			{Name: "state", Type: text, NotNull: true},
			{Name: "kind", Type: text, NotNull: true},
			{Name: "inputs", Type: value.ArrayOf(text), NotNull: true},
			{Name: "definition", Type: text, NotNull: true},
			{Name: "version", Type: text},
			{Name: "task", Type: text},
			{Name: "outputs", Type: value.ArrayOf(text)},
			{Name: "bytes", Type: number},
			{Name: "height", Type: number},
			{Name: "rows", Type: number},
			{Name: "passes", Type: number},
			{Name: "max_passes", Type: number},
			{Name: "error", Type: text},
		},
	}
}

// modelRows returns the rows of weir_models, ordered by schema and name. What a model has learnt
// from its rows is NULL for a role that may not use it.
func modelRows(s Source) (out [][]value.Datum) {
	cat := s.Catalog()
	for _, f := range cat.Functions("") {
		m := f.Model()
		if m == nil {
			continue
		}
		var inputs []string
		for _, in := range m.Inputs {
			inputs = append(inputs, in.Name)
		}
		state, kind := "training", "imported"
		ready, trained := make([]value.Datum, 4), make([]value.Datum, 5)
		if m.Ready() {
			state = "ready"
		}
		if data := cat.Blob(m.Hash); data != nil { // a light node has only those that it may use
			ready = []value.Datum{
				value.NewText(m.Hash.String()), value.NewText(m.Task.String()), textArray(m.Outputs),
				value.NewInt8(int64(len(data.Bytes()))),
			}
		}
		if m.Kind != "" {
			if st, ok := s.Status(f.ID); ok && m.Training() {
				m.Passes = int64(st.Rows)
			}
			for i, n := range [...]int64{m.Height, m.Rows, m.Passes, m.MaxPasses} {
				trained[i] = value.NewInt8(n)
			}
			kind = m.Kind
		}
		if m.Failure != "" {
			state, trained[4] = "failed", value.NewText(m.Failure)
		}
		if s.ReadsAll != nil && !s.ReadsAll([]uint32{f.ID}) {
			clear(ready)
			clear(trained)
		}
		out = append(out, slices.Concat([]value.Datum{
			value.NewText(cat.SchemaName(f.Schema)), value.NewText(f.Name), value.NewText(f.Owner),
			value.NewText(state), value.NewText(kind), textArray(inputs), value.NewText(f.SQL),
		}, ready, trained))
	}
	return sortedByText(out, 2)
}

func textArray(list []string) value.Datum {
	elems := make([]value.Datum, len(list))
	for i, s := range list {
		elems[i] = value.NewText(s)
	}
	return value.NewArray(value.Of(value.Text), elems)
}

// userFunctions returns the functions of a catalog without its models.
func userFunctions(cat *catalog.Catalog) []*catalog.Function {
	return slices.DeleteFunc(cat.Functions(""), (*catalog.Function).IsModel)
}
