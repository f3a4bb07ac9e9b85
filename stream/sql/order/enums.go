package order

import (
	"slices"

	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Enums converts between enum values and their ranks, which are the positions of their labels.
type Enums interface {
	// Rank returns an expression whose order is the label order of e.
	Rank(e expr.Expr) expr.Expr
	// Unrank is the inverse of Rank for an enum type.
	Unrank(rank expr.Expr, t value.Type) expr.Expr
}

// RankEnums makes sorts, windows and aggregates order enums by label position, and other
// text-backed values by their sort keys (see plan.HasRank).
func RankEnums(n plan.Node, m *cost.Meter, enums Enums) plan.Node {
	done := map[plan.Node]plan.Node{}
	var visit func(plan.Node) plan.Node
	visit = func(old plan.Node) plan.Node {
		out, ok := done[old]
		if !ok {
			out = rankNode(withInputs(old, visit), m, enums, old == n)
			done[old] = out
		}
		return out
	}
	return visit(n)
}

// ranker collects the ranks that one node needs, as hidden columns that follow those of its input.
type ranker struct {
	Enums
	fields []plan.Field
	input  *plan.Project // nil if no rank is needed
	source plan.Node
	ranks  map[int]int
}

func rankNode(n plan.Node, m *cost.Meter, enums Enums, root bool) plan.Node {
	switch n.(type) {
	case *plan.Sort, *plan.TopN, *plan.Over, *plan.Aggregate:
	default:
		return n
	}
	in := n.Children()[0]
	r := &ranker{Enums: enums, fields: in.Schema(), source: in, ranks: map[int]int{}}
	m.Pay(cost.Unit + len(r.fields))
	out, results := r.rank(n)
	if r.input == nil {
		return n
	}
	out = out.With([]plan.Node{r.input})
	if _, isSort := n.(*plan.Sort); isSort && root {
		return out // the root of a plan may have hidden columns
	}
	fields := n.Schema()
	cols := span(0, len(fields))
	if _, grouped := n.(*plan.Aggregate); !grouped {
		for i := len(r.fields); i < len(cols); i++ {
			cols[i] += len(r.ranks)
		}
	}
	p := projectColumns(out, cols)
	for _, i := range results {
		p.Exprs[i] = r.Unrank(p.Exprs[i], fields[i].Type)
	}
	return p
}

// rank returns a copy of n that orders by ranks, and the indexes of its outputs that are now ranks.
func (r *ranker) rank(n plan.Node) (out plan.Node, results []int) {
	switch n := n.(type) {
	case *plan.Sort:
		c := *n
		c.Keys = r.keys(n.Keys)
		return &c, nil
	case *plan.TopN:
		c := *n
		c.Keys = r.keys(n.Keys)
		return &c, nil
	case *plan.Over:
		c := *n
		c.Keys, c.Calls = r.keys(n.Keys), slices.Clone(n.Calls)
		for i, call := range c.Calls {
			if call.Func == plan.OverAggregate {
				r.call(&c.Calls[i].Call)
			}
		}
		return &c, nil
	}
	c := *n.(*plan.Aggregate)
	c.Calls = slices.Clone(c.Calls)
	for i := range c.Calls {
		if r.call(&c.Calls[i]) {
			results = append(results, len(c.GroupBy)+i)
		}
	}
	return &c, results
}

// column returns the column to sort by in place of col.
func (r *ranker) column(col int) int {
	if !plan.HasRank(r.fields[col].Type) {
		return col
	}
	if r.input == nil {
		r.input = projectColumns(r.source, span(0, len(r.fields)))
	}
	if _, ok := r.ranks[col]; !ok {
		r.ranks[col] = appendHidden(r.input, r.Rank(column(col, r.fields)), "rank")
	}
	return r.ranks[col]
}

func (r *ranker) keys(keys []plan.SortKey) []plan.SortKey {
	out := slices.Clone(keys)
	for i := range out {
		out[i].Col = r.column(out[i].Col)
	}
	return out
}

// call makes an aggregate call order by ranks, and reports whether its result is now a rank.
func (r *ranker) call(c *plan.AggCall) bool {
	f := c.Func.Def()
	ofEnum := c.Arg >= 0 && plan.HasRank(r.fields[c.Arg].Type)
	if ofEnum && c.Distinct && f.OrderSensitive && len(c.OrderBy) == 0 { // DISTINCT sorts its values
		c.OrderBy = []plan.SortKey{{Col: c.Arg}}
	}
	c.OrderBy = r.keys(c.OrderBy)
	switch {
	case f.ByExtra:
		c.Extra = r.column(c.Extra)
	case !ofEnum:
	case c.Func == plan.Min:
		c.Func, c.Extra = plan.MinBy, r.column(c.Arg)
	case c.Func == plan.Max:
		c.Func, c.Extra = plan.MaxBy, r.column(c.Arg)
	case f.WithinGroup:
		c.Arg = r.column(c.Arg)
		c.Type = r.input.Exprs[c.Arg].Type()
		return true
	}
	return false
}
