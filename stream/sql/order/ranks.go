package order

import (
	"slices"

	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Ranks converts between values and their ranks, for the types whose stored order is not their
// order in SQL. The rank of an enum value is the position of its label.
type Ranks interface {
	// HasRank reports whether values of type t must be sorted by their ranks.
	HasRank(t value.Type) bool
	// Rank returns an expression whose stored order is the SQL order of e.
	Rank(e expr.Expr) expr.Expr
	// Unrank is the inverse of Rank for the types that an ordered-set aggregate accepts.
	Unrank(rank expr.Expr, t value.Type) expr.Expr
}

// ByRanks makes sorts, windows, aggregates and row patterns order values by their ranks.
func ByRanks(n plan.Node, m *cost.Meter, ranks Ranks) plan.Node {
	done := map[plan.Node]plan.Node{}
	var visit func(plan.Node) plan.Node
	visit = func(old plan.Node) plan.Node {
		out, ok := done[old]
		if !ok {
			out = rankNode(withInputs(old, visit), m, ranks, old == n)
			done[old] = out
		}
		return out
	}
	return visit(n)
}

// ranker collects the ranks that one node needs, as hidden columns that follow those of its input.
type ranker struct {
	Ranks
	fields  []plan.Field
	input   *plan.Project // nil if no rank is needed
	source  plan.Node
	extends *plan.Project // if set, input is a copy of it instead of a projection over source
	added   map[int]int   // the rank column of each input column that has one
}

func rankNode(n plan.Node, m *cost.Meter, ranks Ranks, root bool) plan.Node {
	switch n.(type) {
	case *plan.Sort, *plan.TopN, *plan.Over, *plan.Aggregate, *plan.Match:
	default:
		return n
	}
	in := n.Children()[0]
	r := &ranker{Ranks: ranks, fields: in.Schema(), source: in, added: map[int]int{}}
	m.Pay(cost.Unit + len(r.fields))
	if root {
		r.extends = volatileAfterSort(n, m) // it must stay directly below the Sort
	}
	if match, ok := n.(*plan.Match); ok {
		return r.rankMatch(match, m)
	}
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
			cols[i] += len(r.added)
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

// rankMatch makes min and max in a row pattern aggregate ranks, which its expressions convert back.
func (r *ranker) rankMatch(n *plan.Match, m *cost.Meter) plan.Node {
	out := *n
	out.Navs = slices.Clone(n.Navs)
	for i := range out.Navs {
		nav, c := &out.Navs[i], &out.Navs[i].Call
		if nav.Kind == plan.NavAggregate && (c.Func == plan.Min || c.Func == plan.Max) &&
			r.HasRank(r.fields[c.Arg].Type) {
			c.Arg = r.column(c.Arg)
			c.Type = r.input.Exprs[c.Arg].Type()
			nav.Type = c.Type
		}
	}
	if r.input == nil {
		return n
	}
	unrank := func(e expr.Expr) expr.Expr {
		m.Pay(cost.Unit)
		if c, ok := e.(expr.Column); ok && out.Navs[c.Index].Call.Arg != n.Navs[c.Index].Call.Arg {
			return r.Unrank(expr.Column{Index: c.Index, T: out.Navs[c.Index].Type}, c.T)
		}
		return e
	}
	scalars := n.Scalars()
	for i, e := range scalars {
		scalars[i] = expr.Rewrite(e, unrank)
	}
	out.Input = r.input
	return out.WithScalars(scalars)
}

// column returns the column to sort by in place of col.
func (r *ranker) column(col int) int {
	if !r.HasRank(r.fields[col].Type) {
		return col
	}
	switch {
	case r.input != nil:
	case r.extends != nil:
		p := *r.extends
		p.Exprs, p.Names, p.Hide = slices.Clip(p.Exprs), slices.Clip(p.Names), slices.Clip(p.Hide)
		r.input = &p
	default:
		r.input = projectColumns(r.source, span(0, len(r.fields)))
	}
	if _, ok := r.added[col]; !ok {
		r.added[col] = appendHidden(r.input, r.Rank(r.input.Exprs[col]), "rank")
	}
	return r.added[col]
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
	ranked := c.Arg >= 0 && r.HasRank(r.fields[c.Arg].Type)
	if ranked && c.Distinct && f.OrderSensitive && len(c.OrderBy) == 0 { // DISTINCT sorts its values
		c.OrderBy = []plan.SortKey{{Col: c.Arg}}
	}
	c.OrderBy = r.keys(c.OrderBy)
	switch {
	case f.ByExtra:
		c.Extra = r.column(c.Extra)
	case !ranked:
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
