package session

import (
	"fmt"

	"weir/app/rules"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// definitionHistory reads weir_definitions.
type definitionHistory struct{ state State }

// earlierQueries implements pgcatalog.Source.EarlierQueries. If the history cannot be read, the
// comment still says that the view has earlier queries.
func (h definitionHistory) earlierQueries(view *catalog.Relation) string {
	var changes [][]value.Datum
	q, err := sql.Query(fmt.Sprintf("SELECT * FROM public.weir_definitions WHERE object = %d "+
		"ORDER BY height, step", view.ID), h.state.Catalog(), sql.Options{})
	if err == nil {
		if a, err := h.state.Query(q.Plan, nil); err == nil {
			defer a.Close()
			changes = a.Rows().Rows
		}
	}
	return rules.EarlierQueries(view, changes)
}
