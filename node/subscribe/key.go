package subscribe

import (
	"slices"

	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// KeyOf returns the columns of a query that form the key of its relation, or nil if some are
// missing. A PRIMARY KEY that was added to an existing table needs special handling: such a table
// is stored by row number, so plans do not know the key.
func KeyOf(cat *catalog.Catalog, query plan.Node) []int {
	inputs := plan.Inputs(query)
	if len(inputs) != 1 {
		return plan.Derive(query).Key
	}
	def := cat.ByID(inputs[0])
	if def == nil || def.RowNumber() < 0 {
		return plan.Derive(query).Key
	}
	for n := query; len(n.Children()) > 0; n = n.Children()[0] {
		if _, repeatsKeys := n.(*plan.Flatten); repeatsKeys {
			return nil
		}
	}
	var key []int
	from, shown := pgcatalog.OriginOf(query), plan.Visible(query.Schema())
	for _, c := range def.ShownKey() {
		i := slices.Index(from, pgcatalog.Column{Relation: def.ID, Index: c})
		if i < 0 {
			return nil
		}
		key = append(key, shown[i])
	}
	return key
}
