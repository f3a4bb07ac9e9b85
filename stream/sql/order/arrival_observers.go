package order

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// NewestFirst is the name of a column that ascends as a position descends. Operators that have no
// sort keys for ties order them by their visible columns, ascending.
const NewestFirst = "newest_first"

// root rewrites a whole plan. The input of its Sort may keep hidden columns.
func (a *arrivals) root(n plan.Node) plan.Node {
	if a.Keep != nil {
		if out := a.keep(n); out != nil {
			return out
		}
	}
	s, ok := n.(*plan.Sort)
	if !ok || len(s.Keys) == 0 || s.Ties || a.ExplicitOnly {
		return a.plain(n)
	}
	in := a.ordered(s.Input, false)
	ties := a.ties(in, nil, s.Keys)
	if ties == nil {
		return a.plain(n)
	}
	out := *s
	out.Input, out.Keys = in.node, breakTies(s.Keys, ties)
	a.changed, a.settled[&out] = true, in.unique
	return &out
}

// observe rewrites a node that observes the arrival order of its input. It returns nil for any
// other node.
func (a *arrivals) observe(n plan.Node) plan.Node {
	var in arrived
	switch n := n.(type) {
	case *plan.Aggregate:
		return a.aggregate(n)
	case *plan.Match:
		return a.match(n)
	case *plan.Asof:
		return a.asof(n, arrived{orderedNode: orderedNode{node: a.plain(n.Left)}}).node
	case *plan.Once:
		in = a.ordered(n.Input, true)
	case *plan.TopN:
		if in = a.ordered(n.Input, false); a.topNTies(n, in) == nil {
			return nil
		}
	case *plan.Over:
		if in = a.ordered(n.Input, false); a.overTies(n, in) == nil {
			return nil
		}
	}
	if in.keys == nil {
		return nil
	}
	return trimColumns(a.pass(n, in).node, plan.Width(n))
}

// ties returns the keys that put rows in arrival order if they agree in the columns equal and in
// the sort keys. It returns nil if none are needed, or if resolver decides: ORDER BY in a subquery
// takes precedence, and so does the order of an earlier window if there are no sort keys.
//
// Above a join, the side of the last sort key comes first, or else that of the columns read. After
// a descending time the order is reversed, so that the newest row is the last to arrive.
func (a *arrivals) ties(in arrived, equal []int, keys []plan.SortKey, read ...int) (out []key) {
	if in.strength == stated || len(keys) == 0 && (in.strength == incidental || a.ExplicitOnly) {
		return nil
	}
	a.Pay(len(in.keys) + plan.Width(in.node))
	a.PaySearch(len(in.keys) * (len(equal) + len(keys)))
	fields, reversed := in.node.Schema(), false
	if len(keys) > 0 {
		last := keys[len(keys)-1]
		read, reversed = []int{last.Col}, last.Desc && isTime(fields[last.Col].Type)
	}
	first := in.side(read...)
	for _, k := range slices.Concat(in.keys[first:], in.keys[:first]) {
		if slices.Contains(equal, k.Col) ||
			slices.ContainsFunc(keys, func(s plan.SortKey) bool { return s.Col == k.Col }) {
			continue
		}
		if reversed && fields[k.Col].Type.Kind == value.Int8 {
			k.Desc, k.NullsFirst = true, !k.NullsFirst
		}
		out = append(out, k)
	}
	return out
}

func isTime(t value.Type) bool {
	return t.Kind == value.Timestamp || t.Kind == value.TimestampTZ || t.Kind == value.Date
}

// arrangement is the input of an observer, with its columns in another order.
type arrangement struct {
	*plan.Project
	to []int // the new index of each column
}

func (m arrangement) col(c int) int { return m.to[c] }

func (m arrangement) cols(list []int) (out []int) {
	for _, c := range list {
		out = append(out, m.to[c])
	}
	return out
}

func (m arrangement) keys(list []plan.SortKey) []plan.SortKey {
	out := slices.Clone(list)
	for i := range out {
		out[i].Col = m.to[out[i].Col]
	}
	return out
}

// arrange makes ties the first visible columns of a node, so that an operator orders by them the
// rows that it otherwise finds equal. With hide, they are the only visible ones, which keeps the
// others out of the keys of the operator's state.
func (a *arrivals) arrange(n plan.Node, ties []key, hide bool) arrangement {
	fields := n.Schema()
	a.Pay(4 * len(fields))
	m := arrangement{&plan.Project{Input: n}, slices.Repeat([]int{-1}, len(fields))}
	add := func(e expr.Expr, name string, hidden bool) int {
		m.Hide[appendHidden(m.Project, e, name)] = hidden
		return len(m.Exprs) - 1
	}
	for _, k := range ties {
		if e := column(k.Col, fields); k.Desc {
			add(call("~", e), NewestFirst, false)
		} else {
			m.to[k.Col] = add(e, fields[k.Col].Name, false)
		}
	}
	for i, f := range fields {
		if m.to[i] < 0 {
			m.to[i] = add(column(i, fields), f.Name, hide || f.Hidden)
		}
	}
	a.changed, a.settled[m.Project] = true, true
	return m
}

// call applies a function that accepts the types of its arguments.
func call(name string, args ...expr.Expr) expr.Expr {
	var types []value.Type
	for _, e := range args {
		types = append(types, e.Type())
	}
	id, _, t, err := library.Resolve(name, types)
	invariant.Check(err == nil, "%s of %v: %v", name, types, err)
	return &expr.Call{Fn: id, Args: args, T: t}
}

// restore projects the given columns of out under the schema of the node that it replaces.
func restore(old, out plan.Node, cols []int) *plan.Project {
	p := projectColumns(out, cols)
	for i, f := range old.Schema() {
		p.Names[i], p.Hide[i] = f.Name, f.Hidden
	}
	return p
}

// replace returns the order of out, which replaces a node that appends columns to its input.
func (a *arrivals) replace(old, out plan.Node, in arrived, m arrangement) arrived {
	width := plan.Width(old.Children()[0])
	added := span(len(m.Exprs), plan.Width(old)-width)
	p := restore(old, out, append(m.cols(span(0, width)), added...))
	in.node, in.keys = out, keysOf(m.keys(breakTies(nil, in.keys)))
	in.orderedNode, a.settled[p] = in.through(p), true
	return in
}

// topNTies leaves a LIMIT without ORDER BY to resolver, which takes the first rows of the result.
func (a *arrivals) topNTies(n *plan.TopN, in arrived) []key {
	if n.Kind != plan.RowNumber || len(n.Keys)+len(n.PartitionBy) == 0 {
		return nil
	}
	a.checkTies(in, n.PartitionBy, n.Keys)
	return a.ties(in, n.PartitionBy, n.Keys)
}

func (a *arrivals) topN(n *plan.TopN, in arrived) arrived {
	ties := a.topNTies(n, in)
	if ties == nil {
		return appended(n, in)
	}
	m, t := a.arrange(in.node, nil, in.unique), *n
	t.Input, t.Keys, a.settled[&t] = m.Project, breakTies(n.Keys, ties), in.unique
	return a.replace(n, &t, in, m)
}

// seesPeers reports whether a window call depends on the sequence of peers in the partition. An
// aggregate with an ORDER BY of its own does not.
func seesPeers(c plan.OverCall) bool {
	if c.Func == plan.OverAggregate {
		return c.Frame.Mode == plan.FrameRows || c.Call.Func.Def().Recurrence
	}
	return !c.Func.Def().ByRank
}

func sortsFrame(c plan.OverCall) bool {
	return c.Func == plan.OverAggregate && c.Call.Func.Def().OrderSensitive
}

func (a *arrivals) overTies(n *plan.Over, in arrived) []key {
	if !slices.ContainsFunc(n.Calls, seesPeers) && !slices.ContainsFunc(n.Calls, sortsFrame) {
		return nil
	}
	a.checkTies(in, n.PartitionBy, n.Keys)
	return a.ties(in, n.PartitionBy, n.Keys)
}

// over breaks ties by more sort keys if no call minds that. Otherwise the rows stay peers, and only
// their sequence changes.
func (a *arrivals) over(n *plan.Over, in arrived) arrived {
	ties := a.overTies(n, in)
	if ties == nil {
		return appended(n, in)
	}
	o := *n
	o.Calls = slices.Clone(n.Calls)
	a.PaySearch(16 * len(n.Calls) * len(ties))
	byRow := true
	for i := range o.Calls {
		byRow = byRow && sequential(&o.Calls[i], len(n.Keys) == 0)
	}
	var leading []key
	if byRow {
		o.Keys = breakTies(n.Keys, ties)
	} else if copy(o.Calls, n.Calls); slices.ContainsFunc(n.Calls, seesPeers) {
		leading = ties
	}
	// Sort keys that resolver added would precede the leading columns.
	if a.settled[&o] = in.unique || leading != nil; a.settled[&o] {
		ties = concatKeys(ties, in.total().keys)
	}
	m := a.arrange(in.node, leading, in.unique)
	for i, c := range o.Calls {
		if sortsFrame(c) {
			c.Call.OrderBy = breakTies(c.Call.OrderBy, ties)
		}
		o.Calls[i] = c.Moved(m.col)
	}
	o.Input, o.PartitionBy, o.Keys = m.Project, m.cols(n.PartitionBy), m.keys(o.Keys)
	return a.replace(n, &o, in, m)
}

// asof makes a join choose, among right rows with one time, the last to arrive if it looks back,
// and the first if it looks ahead. Its output has the order of left.
func (a *arrivals) asof(n *plan.Asof, left arrived) arrived {
	right, j := a.ordered(n.Right, false), *n
	right.strength = byKey // a join has no use for the order of a subquery
	byTime := []plan.SortKey{{Col: n.RightTime, Desc: true}}
	a.checkTies(right, n.RightKeys, byTime)
	ties := a.ties(right, n.RightKeys, byTime)
	fields := n.Right.Schema()
	visible := plan.Visible(fields)
	if ties == nil || len(visible) == 1 && fields[visible[0]].Name == NewestFirst {
		j.Right = a.plain(n.Right)
		return appended(&j, left)
	}
	for i, k := range ties {
		ties[i].Desc = n.Op <= plan.AsofGT && right.node.Schema()[k.Col].Type.Kind == value.Int8
	}
	m := a.arrange(right.node, ties, right.unique)
	j.Left, j.Right = left.node, m.Project
	j.RightKeys, j.RightTime = m.cols(n.RightKeys), m.col(n.RightTime)
	cols := span(0, plan.Width(n.Left))
	for c := range fields {
		cols = append(cols, plan.Width(left.node)+m.col(c))
	}
	left.node = &j
	left.orderedNode = left.through(restore(n, &j, cols))
	return left
}

func (a *arrivals) match(n *plan.Match) plan.Node {
	in := a.ordered(n.Input, false)
	in.strength = byKey // as in asof
	byTime := []plan.SortKey{{Col: n.TimeCol}}
	a.checkTies(in, n.PartitionBy, byTime)
	ties := a.ties(in, n.PartitionBy, byTime)
	if ties == nil {
		return nil
	}
	m, out := a.arrange(in.node, ties, in.unique && !n.AllRows), *n
	out.Input, out.PartitionBy, out.TimeCol = m.Project, m.cols(n.PartitionBy), m.col(n.TimeCol)
	out.Navs = slices.Clone(n.Navs)
	for i, v := range out.Navs {
		if v.Kind == plan.NavAggregate {
			out.Navs[i].Call = v.Call.Moved(m.col)
		} else {
			out.Navs[i].Col = m.col(v.Col)
		}
	}
	if !n.AllRows {
		return &out
	}
	// The output ends with the visible columns of the input, which have changed.
	first, at := len(n.Lead())+len(n.Measures), make([]int, len(m.Exprs))
	out.Names = slices.Clone(n.Names[:first])
	for _, c := range out.Rest() {
		at[c], out.Names = len(out.Names), append(out.Names, m.Names[c])
	}
	cols := span(0, first)
	for _, c := range n.Rest() {
		cols = append(cols, at[m.col(c)])
	}
	return restore(n, &out, cols)
}

func (a *arrivals) aggregate(n *plan.Aggregate) plan.Node {
	fields := n.Input.Schema()
	byTime := func(c plan.AggCall) bool {
		return (c.Func == plan.MinBy || c.Func == plan.MaxBy) && !c.Distinct &&
			isTime(fields[c.Extra].Type)
	}
	observes := func(c plan.AggCall) bool {
		return !c.Distinct && (c.Func.Def().OrderSensitive || c.Func.Def().Recurrence) || byTime(c)
	}
	if !slices.ContainsFunc(n.Calls, observes) {
		return nil
	}
	in := a.ordered(n.Input, false)
	var listed []int // all lists use the order of one side, so that their elements stay aligned
	for _, c := range n.Calls {
		if isList(c) {
			listed = append(listed, c.Arg, c.Extra)
		}
	}
	a.PaySearch(len(listed) * len(n.Calls))
	out, changed, settled := *n, false, in.unique && !in.byBranch
	p := projectColumns(in.node, span(0, plan.Width(in.node)))
	out.Input, out.Calls = p, slices.Clone(n.Calls)
	for i, c := range out.Calls {
		if !observes(c) {
			continue
		}
		rows, read, keys := in, listed, c.OrderBy
		if !isList(c) { // a window below does not change which row is the first
			if read = []int{c.Arg}; rows.strength == incidental {
				rows.strength = byKey
			}
		}
		if byTime(c) {
			keys = []plan.SortKey{{Col: c.Extra}}
		}
		if in.keys != nil || !isEnd(c) || len(keys) > 0 { // otherwise resolver warns
			a.checkTies(rows, n.GroupBy, keys)
		}
		ties := a.ties(rows, n.GroupBy, keys, read...)
		if ties == nil {
			settled = false
			continue
		}
		if byTime(c) {
			c = asEnd(c, p)
		}
		c.OrderBy, changed = breakTies(keys, ties), true
		out.Calls[i] = c
	}
	if !changed {
		return nil
	}
	a.changed, a.settled[&out] = true, settled
	return &out
}

// asEnd converts min_by or max_by, which have no ORDER BY, to first_value or last_value. It adds
// their filter to p, a projection that begins with all columns of its input.
func asEnd(c plan.AggCall, p *plan.Project) plan.AggCall {
	known := call("is_not_null", p.Exprs[c.Extra])
	if c.Filter >= 0 {
		known = &expr.And{Args: []expr.Expr{p.Exprs[c.Filter], known}}
	}
	out := plan.Call(plan.FirstValue, c.Arg, c.Type)
	if out.Filter = appendHidden(p, known, "filter"); c.Func == plan.MaxBy {
		out.Func = plan.LastValue
	}
	return out
}
