package table

import (
	"slices"

	"weir/app/replicated"
	"weir/stream/row"
	"weir/stream/value"
)

// DecodeChanges decodes the payload of a Change with the given schema version into row operations
// and columns. Clients send only the visible columns, so hidden ones are filled with NULL.
func DecodeChanges(rel *replicated.Relation, version uint32, payload []byte, rows int) (
	ops []row.Op, cols []*value.Vec, n int, err error,
) {
	width := rel.Shape.Width(version)
	visible := slices.DeleteFunc(rel.Def.ShownColumns(), func(c int) bool { return c >= width })
	types := make([]value.Type, len(visible))
	for i, c := range visible {
		types[i] = rel.Types[c]
	}
	ops, sent, n, err := row.DecodeChanges(types, payload, rows)
	if err != nil {
		return nil, nil, 0, err
	}
	if len(visible) == width {
		return ops, sent, n, nil
	}
	cols = make([]*value.Vec, width, len(rel.Types))
	for i, c := range visible {
		cols[c] = sent[i]
	}
	for c, v := range cols {
		if v == nil {
			cols[c] = value.NewVecNulls(rel.Types[c], n)
		}
	}
	return ops, cols, n, nil
}
