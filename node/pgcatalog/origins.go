package pgcatalog

import (
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

// Origins returns, for each visible output column of a query, the relation and column number that
// it comes from.
func Origins(cat *catalog.Catalog, n plan.Node) (out []pgwire.Origin) {
	all, visibleColumns := OriginOf(n), map[uint32][]int{}
	out = make([]pgwire.Origin, len(all))
	for i, o := range all {
		if r := cat.ByID(o.Relation); r != nil && visibleColumns[r.ID] == nil {
			visibleColumns[r.ID] = visible(r)
		}
		if at := slices.Index(visibleColumns[o.Relation], o.Place); at >= 0 {
			out[i] = pgwire.Origin{Relation: o.Relation, Column: uint16(at + 1)}
		}
	}
	return out
}

// Returned is like Origins, for the RETURNING clause of a write. It returns nil if there is no such
// clause.
func Returned(cat *catalog.Catalog, table uint32, r *statement.Returning) (out []pgwire.Origin) {
	def := cat.ByID(table)
	if r == nil || def == nil {
		return nil
	}
	for _, e := range r.Exprs {
		one := pgwire.Origin{}
		if c, ok := e.(expr.Column); ok && c.Index < len(visible(def)) {
			// higher indexes are not columns of the table
			one = pgwire.Origin{Relation: table, Column: uint16(c.Index + 1)}
		}
		out = append(out, one)
	}
	return out
}
