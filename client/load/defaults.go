package load

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"weir/client/detect"
	"weir/client/rows"
)

// defaults returns the nullable columns that have a default and are not ignored. It queries the
// catalog only when a row lacks a value. A producer may have no privilege to query, so a failure
// does not stop the load.
func (r *run) defaults(ctx context.Context, schema *rows.Schema) rows.Defaults {
	columns := sync.OnceValue(func() []bool {
		has := make([]bool, len(schema.Types))
		res, err := r.Client.Query(ctx, fmt.Sprintf("SELECT attname FROM pg_catalog.pg_attribute "+
			"WHERE attrelid = %d AND atthasdef AND NOT attnotnull AND attgenerated = ''",
			schema.Relation.ID))
		if err != nil {
			return has
		}
		for i, c := range schema.Relation.Columns {
			has[i] = c.Generated == "" && !detect.IsIgnored(r.File.Ignore, c.Name) &&
				slices.ContainsFunc(slices.Concat(res.Rows...), func(name *string) bool {
					return name != nil && *name == c.Name
				})
		}
		return has
	})
	return func(column int) bool { return columns()[column] }
}
