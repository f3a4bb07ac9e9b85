package httpquery

import (
	"encoding/hex"
	"slices"

	"weir/client/api"
	"weir/stream/catalog"
	"weir/stream/expr"
)

// Relation returns the description of a relation that a writer needs. It omits hidden columns, and
// omits the key if that includes a hidden column.
func Relation(def *catalog.Relation) api.Relation {
	out := api.Relation{
		ID: def.ID, Name: def.Name, Kind: Kind(def), Version: def.Version, Key: []int{},
		Storage: def.Origin(), Corrections: def.Corrected(),
	}
	position := make([]int, len(def.Columns)) // index among the visible columns, or -1
	for i, c := range def.Columns {
		position[i] = -1
		if c.Hidden {
			continue
		}
		position[i] = len(out.Columns)
		out.Columns = append(out.Columns, api.RelationColumn{
			Name: c.Name, Type: c.Type.String(), NotNull: c.NotNull,
			Computed:     c.Computed && def.Kind == catalog.Table,
			HasDefault:   len(c.Default) > 0 && !c.Computed,
			HiddenBefore: uint16(i - position[i]),
		})
		if last := &out.Columns[position[i]]; c.Computed && def.Kind == catalog.Stream {
			// input files may omit the column
			last.Generated, last.NotNull = hex.EncodeToString(generation(def, c)), false
		}
	}
	for _, w := range def.Watermarks {
		if def.Kind == catalog.Stream {
			out.Columns[position[w.Column]].Watermark = true
		}
	}
	for _, k := range def.ShownKey() {
		if k >= len(position) || position[k] < 0 {
			out.Key = []int{} // a partial key does not identify rows
			return out
		}
		out.Key = append(out.Key, position[k])
	}
	return out
}

// generation returns the expression of a generated column over the visible columns.
func generation(def *catalog.Relation, c catalog.Column) []byte {
	shown := def.ShownColumns()
	e, _, err := expr.DecodeExpr(c.Default)
	if err != nil || len(shown) == len(def.Columns) {
		return c.Default
	}
	return expr.AppendExpr(nil, expr.Remap(e, func(i int) int { return slices.Index(shown, i) }))
}

// Kind returns the API's name for the kind of a relation.
func Kind(def *catalog.Relation) string {
	switch def.Kind {
	case catalog.Stream:
		return "stream"
	case catalog.Table:
		return "table"
	default:
		return "view"
	}
}
