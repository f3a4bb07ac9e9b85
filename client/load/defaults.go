package load

import (
	"weir/client/detect"
	"weir/client/rows"
)

// defaults returns the nullable columns that have a default and are not ignored.
func (r *run) defaults(schema *rows.Schema) rows.Defaults {
	has := make([]bool, len(schema.Types))
	for i, c := range schema.Relation.Columns {
		has[i] = c.HasDefault && !c.NotNull && !detect.IsIgnored(r.File.Ignore, c.Name)
	}
	return func(column int) bool { return has[column] }
}
