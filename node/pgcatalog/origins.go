package pgcatalog

import (
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

// Origins returns for each column that a query shows the column of a relation that it is.
func Origins(cat *catalog.Catalog, n plan.Node) (out []pgwire.Origin) {
	all, shown := OriginOf(n), map[uint32][]int{}
	out = make([]pgwire.Origin, len(all))
	for i, o := range all {
		if r := cat.ByID(o.Relation); r != nil && shown[r.ID] == nil {
			shown[r.ID] = visible(r)
		}
		if at := slices.Index(shown[o.Relation], o.Place); at >= 0 {
			out[i] = pgwire.Origin{Relation: o.Relation, Column: uint16(at + 1)}
		}
	}
	return out
}

// Returned is Origins for what a change of a table gives back, nil if nothing.
func Returned(cat *catalog.Catalog, table uint32, r *statement.Returning) (out []pgwire.Origin) {
	def := cat.ByID(table)
	if r == nil || def == nil {
		return nil
	}
	for _, e := range r.Exprs {
		one := pgwire.Origin{}
		if c, ok := e.(expr.Column); ok && c.Index < len(visible(def)) { // behind them are others
			one = pgwire.Origin{Relation: table, Column: uint16(c.Index + 1)}
		}
		out = append(out, one)
	}
	return out
}
