package plan

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/value"
)

// A query that drops or reorders columns does not contain the old plan: its scans, projections and
// aggregates have fewer columns, or have them elsewhere. This file finds the columns of the new
// plan in the old one nevertheless, so that all old operators can be inherited as they are.

// missing is the position of a column that the old plan does not have. Unlike -1, no node uses it.
const missing = -2

// matcher compares subtrees of an old and a new plan.
type matcher struct {
	shapes
	pay Pay
}

// match returns the position in old of each column of next, or missing. ok is false unless both
// have the same rows, apart from their columns.
func (m *matcher) match(old, next Node) (columns []int, ok bool) {
	if m.equal(old, next) {
		return sequence(0, Width(old)), true
	}
	was, is := chainOf(old, m.pay), chainOf(next, m.pay)
	if was.nodes+is.nodes == 0 {
		return m.matchNode(old, next)
	}
	below, ok := m.match(was.base, is.base)
	if !ok {
		return nil, false
	}
	over := chainOf(rebased(next, picked(was.base, below, is.base)), m.pay)
	stored := map[string]int{}
	for i, e := range slices.Backward(was.outputs) {
		stored[exprKey(e)] = i
	}
	for i, e := range over.outputs {
		at, found := stored[exprKey(e)]
		if !found || readsMissing(is.outputs[i], below) {
			at = missing
		}
		columns = append(columns, at)
	}
	return columns, slices.Equal(was.conditions, over.conditions)
}

func sequence(first, end int) (out []int) {
	for i := first; i < end; i++ {
		out = append(out, i)
	}
	return out
}

func readsMissing(e expr.Expr, columns []int) bool {
	return slices.ContainsFunc(expr.Columns(e), func(c int) bool { return columns[c] == missing })
}

// picked returns the given columns of old under the names of those of like. Missing ones are NULL.
func picked(old Node, columns []int, like Node) *Project {
	out := &Project{Input: old}
	for i, f := range like.Schema() {
		e := expr.Expr(expr.Column{Index: columns[i], T: f.Type})
		if columns[i] == missing {
			e = expr.Const{D: value.NullDatum, T: f.Type}
		}
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, f.Name)
		out.Hide = append(out.Hide, f.Hidden)
	}
	return out
}

// rebased replaces the base of a chain.
func rebased(n, base Node) Node {
	switch n.(type) {
	case *Project, *Filter, *EmitOnClose:
		return n.With([]Node{rebased(n.Children()[0], base)})
	}
	return base
}

// matchNode is match for nodes that are no part of a chain.
func (m *matcher) matchNode(old, next Node) (columns []int, ok bool) {
	kids := old.Children()
	if len(kids) != len(next.Children()) {
		return nil, false
	}
	below := make([][]int, len(kids))
	for i, c := range next.Children() {
		if below[i], ok = m.match(kids[i], c); !ok {
			return nil, false
		}
	}
	switch n := next.(type) {
	case *Scan:
		return matchScan(old, n)
	case *Aggregate:
		return matchAggregate(old, n, below[0])
	case *Join:
		return m.matchJoin(old, n, below)
	}
	if len(kids) == 0 {
		return nil, false
	}
	if columns, ok = passedColumns(kids, below); !ok {
		return nil, false
	}
	moved := movedNode(next.With(kids), func(col int) int {
		if col < 0 {
			return col
		}
		ok = ok && columns[col] != missing
		return columns[col]
	})
	if moved == nil || !ok || !m.equal(old, moved) {
		return nil, false
	}
	if top, is := old.(*TopN); is && !breaksTiesAlike(top, columns) {
		return nil, false
	}
	return append(columns, sequence(Width(kids[0]), Width(old))...), true
}

// breaksTiesAlike reports whether n would keep the same rows if its input had only the given
// columns, in that order. Ties go by the whole visible row.
func breaksTiesAlike(n *TopN, columns []int) bool {
	fields, compared := n.Input.Schema(), slices.Clone(n.PartitionBy)
	for _, k := range n.Keys {
		compared = append(compared, k.Col)
	}
	further := func(c int) bool { return !slices.Contains(compared, c) }
	key := Derive(n.Input).Key
	if n.Kind != RowNumber || key != nil && !slices.ContainsFunc(key, further) {
		return true
	}
	ignored := func(c int) bool { return !further(c) || c != missing && fields[c].Hidden }
	was := slices.DeleteFunc(sequence(0, len(fields)), ignored)
	is := slices.DeleteFunc(slices.Clone(columns), ignored)
	return len(was) == 0 || len(is) <= len(was) && slices.Equal(was[:len(is)], is)
}

// passedColumns combines the matches of inputs that all begin with the columns of the first. Any
// further ones, such as the watermark of late rows, must correspond in order, or repeat one of
// those columns as the offset can.
func passedColumns(kids []Node, below [][]int) (columns []int, ok bool) {
	columns = slices.Clone(below[0])
	for k, other := range below {
		width := Width(kids[0])
		if len(other) < len(columns) || !slices.EqualFunc(other[len(columns):],
			sequence(width, Width(kids[k])),
			func(at, want int) bool { return at == want || at != missing && at < width }) {
			return nil, false
		}
		for i := range columns {
			if other[i] != columns[i] {
				columns[i] = missing
			}
		}
	}
	return columns, true
}

// movedNode adapts n, a copy of a node that passes on the columns of its inputs, to their other
// positions. It returns nil for any other kind of node.
func movedNode(n Node, to func(col int) int) Node {
	switch n := n.(type) {
	case *UnionAll, *Retract, *Frontier:
	case *Window:
		n.TimeCol = to(n.TimeCol)
	case *Admit:
		n.TimeCol = to(n.TimeCol)
	case *Lateness:
		n.TimeCol = to(n.TimeCol)
	case *LateInput:
		n.TimeCol = to(n.TimeCol)
	case *DropClosed:
		n.Col = to(n.Col)
	case *TopN:
		n.PartitionBy, n.Keys = movedColumns(n.PartitionBy, to), movedKeys(n.Keys, to)
	default:
		return nil
	}
	return n
}

func movedColumns(columns []int, to func(col int) int) (out []int) {
	for _, c := range columns {
		out = append(out, to(c))
	}
	return out
}

func matchScan(old Node, n *Scan) (columns []int, ok bool) {
	was, ok := old.(*Scan)
	if !ok || was.Relation != n.Relation || was.Version != n.Version ||
		was.AppendOnly != n.AppendOnly {
		return nil, false
	}
	return movedColumns(n.Columns, func(c int) int { return position(was.Columns, c) }), true
}

func position(list []int, c int) int {
	if at := slices.Index(list, c); at >= 0 {
		return at
	}
	return missing
}

func matchAggregate(old Node, n *Aggregate, below []int) (columns []int, ok bool) {
	was, ok := old.(*Aggregate)
	to := func(col int) int { return below[col] }
	groups := movedColumns(n.GroupBy, to)
	if !ok || was.Partial != n.Partial ||
		!slices.Equal(slices.Sorted(slices.Values(groups)), slices.Sorted(slices.Values(was.GroupBy))) {
		return nil, false
	}
	columns = movedColumns(groups, func(c int) int { return position(was.GroupBy, c) })
	for _, call := range n.Calls {
		c, at := call.Moved(to), missing
		if i := slices.IndexFunc(was.Calls, func(o AggCall) bool {
			return o.Func == c.Func && o.Arg == c.Arg && o.Extra == c.Extra && o.Filter == c.Filter &&
				o.Distinct == c.Distinct && o.Type == c.Type && slices.Equal(o.OrderBy, c.OrderBy)
		}); i >= 0 {
			at = len(groups) + i
		}
		columns = append(columns, at)
	}
	return columns, true
}

func (m *matcher) matchJoin(old Node, n *Join, below [][]int) (columns []int, ok bool) {
	c, kids := *n, old.Children()
	c.Left, c.Right, ok = kids[0], kids[1], true
	columns = append(slices.Clone(below[0]), movedColumns(below[1], func(col int) int {
		if col == missing {
			return col
		}
		return Width(c.Left) + col
	})...)
	in := func(list []int) func(int) int {
		return func(col int) int {
			ok = ok && list[col] != missing
			return list[col]
		}
	}
	left, right := in(below[0]), in(below[1])
	c.LeftKeys, c.RightKeys = movedColumns(n.LeftKeys, left), movedColumns(n.RightKeys, right)
	if n.Residual != nil {
		c.Residual = expr.Remap(n.Residual, in(columns))
	}
	if b := n.Band; b != nil {
		c.Band = &Band{Left: left(b.Left), Right: right(b.Right), Low: b.Low, High: b.High}
	}
	return columns[:Width(n)], ok && m.equal(old, &c)
}

// GraftColumns is like GraftRows for a plan that may lack columns of old, or have them in another
// order. places has the position in next of each column that old's readers can use, and else -1.
func GraftColumns(old, next Node, places []int, pay Pay) *Graft {
	m, was, is := &matcher{pay: pay}, chainOf(old, pay), chainOf(next, pay)
	below, ok := m.match(was.base, is.base)
	lacks := func(e expr.Expr) bool { return readsMissing(e, below) }
	if !ok || slices.ContainsFunc(is.outputs, lacks) {
		return nil
	}
	next = rebased(next, picked(was.base, below, is.base))
	g := graftRows(old, next, false, pay)
	if g != nil {
		g.Leftovers = !m.equal(was.base, is.base)
	} else if g = graftRows(old, next, true, pay); g != nil {
		g.Leftovers = true
	} else {
		return nil
	}
	g.Same = !slices.ContainsFunc(g.Plan.Scalars(), expr.CanFail)
	outputs := chainOf(next, pay).outputs
	for i, at := range places {
		g.Same = g.Same && (at < 0 || exprKey(was.outputs[i]) == exprKey(outputs[at]))
	}
	return g
}
