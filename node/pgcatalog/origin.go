package pgcatalog

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// This file traces the output columns of a statement to the table columns that they come from, for
// the wire protocol's RowDescription. Computed columns have no origin.

// Column identifies a column of a relation. Relation is 0 for a computed column.
type Column struct {
	Relation uint32
	Place    int
}

// OriginOf returns the source of each visible output column of a plan.
func OriginOf(n plan.Node) (out []Column) {
	all := columnsFrom(n)
	for _, i := range plan.Visible(n.Schema()) {
		out = append(out, all[i])
	}
	return out
}

// columnsFrom returns the source of each output column of a plan, including hidden ones.
func columnsFrom(n plan.Node) []Column {
	out := make([]Column, 0, len(n.Schema()))
	switch n := n.(type) {
	case *plan.Scan:
		for _, c := range n.Columns {
			out = append(out, Column{n.Relation, c})
		}
	case *plan.Project:
		in := columnsFrom(n.Input)
		for _, e := range n.Exprs {
			of := Column{}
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
	case *plan.Join:
		if out = append(out, columnsFrom(n.Left)...); !n.Kind.Half() {
			out = append(out, columnsFrom(n.Right)...)
		}
	case *plan.Filter, *plan.Sort, *plan.TopN, *plan.Over, *plan.Flatten: // these only append columns
		out = append(out, columnsFrom(n.Children()[0])...)
	}
	return append(out, make([]Column, len(n.Schema())-len(out))...)
}
