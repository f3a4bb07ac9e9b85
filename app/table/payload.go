package table

import (
	"slices"

	"weir/app/replicated"
	"weir/stream/row"
	"weir/stream/value"
)

// DecodeChanges reads the payload of a Change under a schema version: what is done, and the columns
// of the rows as the table has them now. Clients send the columns that they see; hidden ones are
// NULL.
func DecodeChanges(rel *replicated.Relation, version uint32, payload []byte, rows int) (
	ops []row.Op, cols []*value.Vec, n int, err error,
) {
	width := rel.Shape.Width(version)
	shown := slices.DeleteFunc(rel.Def.ShownColumns(), func(c int) bool { return c >= width })
	types := make([]value.Type, len(shown))
	for i, c := range shown {
		types[i] = rel.Types[c]
	}
	ops, sent, n, err := row.DecodeChanges(types, payload, rows)
	if err != nil {
		return nil, nil, 0, err
	}
	if len(shown) == width {
		return ops, sent, n, nil
	}
	cols = make([]*value.Vec, width, len(rel.Types))
	for i, c := range shown {
		cols[c] = sent[i]
	}
	for c, v := range cols {
		if v == nil {
			cols[c] = value.NewVec(rel.Types[c], n)
			for range n {
				cols[c].AppendNull()
			}
		}
	}
	return ops, cols, n, nil
}
