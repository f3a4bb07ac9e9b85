package pgcatalog

import (
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// This file traces the output columns of a statement to the table columns that they come from, for
// the wire protocol's RowDescription. Computed columns have no origin.

// Column identifies a column of a relation. Relation is 0 for a computed column.
type Column struct {
	Relation uint32
	Index    int
	row      value.Type // of the rows that the column holds as text; see rowElement
	oids     bool       // it is an array_agg of a column of type oid
}

// OriginOf returns the source of each visible output column of a plan.
func OriginOf(n plan.Node) (out []Column) {
	all := columnsFrom(n)
	out = all[:0]
	for i, f := range n.Schema() {
		if !f.Hidden {
			out = append(out, all[i])
		}
	}
	return out
}

// columnsFrom returns the source of each output column of a plan, including hidden ones.
func columnsFrom(n plan.Node) []Column {
	switch n := n.(type) {
	case *plan.Filter:
		return columnsFrom(n.Input)
	case *plan.Sort:
		return columnsFrom(n.Input)
	}
	out := make([]Column, 0, plan.Width(n))
	switch n := n.(type) {
	case *plan.Scan:
		for _, c := range n.Columns {
			out = append(out, Column{Relation: n.Relation, Index: c})
		}
	case *plan.Project:
		in := columnsFrom(n.Input)
		for _, e := range n.Exprs {
			of := Column{row: rowTypeOf(e, in)}
			if c, ok := e.(expr.Column); ok {
				of = in[c.Index]
			}
			out = append(out, of)
		}
	case *plan.Aggregate:
		in := columnsFrom(n.Input)
		for _, g := range n.GroupBy {
			out = append(out, in[g])
		}
		for _, c := range n.Calls {
			if out = append(out, Column{}); c.Type.Kind == value.Array && c.Arg >= 0 {
				arg := in[c.Arg]
				types := special[arg.Relation]
				out[len(out)-1] = Column{row: arg.row, oids: types != nil && types[arg.Index] == "oid"}
			}
		}
	case *plan.Join:
		if out = append(out, columnsFrom(n.Left)...); !n.Kind.Half() {
			out = append(out, columnsFrom(n.Right)...)
		}
	case *plan.TopN, *plan.Over, *plan.Flatten: // these only append columns
		out = append(out, columnsFrom(n.Children()[0])...)
	}
	return append(out, make([]Column, plan.Width(n)-len(out))...)
}

// Origins returns, for each visible output column of a query, the relation and column number that
// it comes from.
func Origins(cat *catalog.Catalog, n plan.Node) (out []pgwire.Origin) {
	all, visibleColumns := OriginOf(n), map[uint32][]int{}
	out = make([]pgwire.Origin, len(all))
	for i, o := range all {
		if r := cat.ByID(o.Relation); r != nil && visibleColumns[r.ID] == nil {
			visibleColumns[r.ID] = visible(r)
		}
		if at := slices.Index(visibleColumns[o.Relation], o.Index); at >= 0 {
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
