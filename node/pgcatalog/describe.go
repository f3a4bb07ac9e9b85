package pgcatalog

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// kindName returns the function weir_kind, which names the kind of a relation given its OID and
// relkind.
func (t *tables) kindName() []*catalog.Function {
	byID := map[string]string{}
	for _, r := range t.Catalog().All() {
		byID[digitsOf(int(r.ID))] = kindNames[r.Kind]
	}
	byLetter := map[string]string{"i": "index", "S": "sequence"}
	return []*catalog.Function{function("weir_kind", &expr.Coalesce{
		T:    value.Of(text),
		Args: []expr.Expr{lookup(byLetter, argument(1, text)), lookup(byID, argument(0, number))},
	}, number, text)}
}

var kindNames = map[catalog.Kind]string{
	catalog.Stream: "stream", catalog.Table: "table", catalog.View: "materialized view",
	catalog.PlainView: "view", catalog.Late: "late rows", catalog.OnTime: "rows on time",
	catalog.Rejected: "rejected rows", catalog.History: "history", catalog.Errors: "erroneous rows",
	catalog.Corrections: "corrections",
}
