package pgcatalog

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// FORMER PACKAGE origin follows the columns that a query shows to the relations that have them.
// What a query computes comes from none.

// Column is a column of a relation; relation 0: it was computed.
type Column struct {
	Relation uint32
	Place    int
}

// OriginOf are those of the columns that a query shows.
func OriginOf(n plan.Node) (out []Column) {
	all := columnsFrom(n)
	for _, i := range plan.Visible(n.Schema()) {
		out = append(out, all[i])
	}
	return out
}

// columnsFrom follows columns from the relations that have them.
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
	case *plan.Filter, *plan.Sort, *plan.TopN, *plan.Over, *plan.Flatten: // they add columns at most
		out = append(out, columnsFrom(n.Children()[0])...)
	}
	return append(out, make([]Column, len(n.Schema())-len(out))...)
}
