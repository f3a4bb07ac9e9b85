package optimize

import (
	"iter"
	"math/bits"
	"slices"

	"weir/stream/access"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

const (
	// maxLeaves is the number of leaves that a set can hold. The rest of a larger join becomes a
	// leaf, with a graph of its own.
	maxLeaves = 64
	// maxComputed is the number of computed columns up to which a projection between joins is moved
	// to the leaves.
	maxComputed = 8
)

// set is a set of leaves.
type set uint64

func only(leaf int) set { return 1 << leaf }

// below returns the leaves with a number less than n.
func below(n int) set { return 1<<n - 1 }

func (s set) has(t set) bool { return s&t == t }
func (s set) size() int      { return bits.OnesCount64(uint64(s)) }
func (s set) first() int     { return bits.TrailingZeros64(uint64(s)) }

func (s set) leaves() iter.Seq[int] {
	return func(yield func(int) bool) {
		for ; s != 0 && yield(s.first()); s &= s - 1 {
		}
	}
}

// graph is the join graph of a tree of joins, filters and simple projections. Its expressions refer
// to columns by their index in cols.
type graph struct {
	meter *cost.Meter // nil for ad hoc queries
	// pinned reports whether an expression must not be evaluated for rows that did not reach it. It
	// holds at least for those that can fail, which is how the comments below call them.
	pinned func(expr.Expr) bool
	// movesComputed is set if computed columns may move to the leaves. That frees the join order, but
	// a view would keep them in the state of each join.
	movesComputed bool

	leaves []*leaf
	cols   []graphColumn
	conds  []condition
	// classes are the equivalence classes of the columns of inner leaves that equalities connect.
	classes []class
	stages  int
	written [][2]set // the sides of the tree's joins, from the bottom up
	// derived is set once the graph has a key or a filter that package rewrite does not find.
	derived bool
}

type graphColumn struct {
	leaf int
	typ  value.Type
}

// leaf is an input of a graph.
//
// The right side of a left, semi or anti join is a dependent leaf. Such a join treats each row of
// its left side on its own, so it commutes with inner joins and filters, and can be applied to any
// set of leaves that includes those that it needs.
type leaf struct {
	written plan.Node   // the input of the tree
	node    plan.Node   // the same, with the columns that columnFor has added
	ids     []int       // the graph's column for each column of node
	filters []expr.Expr // conditions on this leaf alone; none can fail

	kind     plan.JoinKind // InnerJoin unless the leaf is dependent
	needs    set
	keys     [][2]int    // equated columns: of other leaves, and of this one
	residual []expr.Expr // the rest of the join's condition
}

func (l *leaf) inner() bool { return l.kind == plan.InnerJoin }

// condition is a filter that applies as soon as the leaves that it needs have been joined.
//
// A condition that can fail needs all leaves that were below it in the original plan, and comes
// after the conditions of earlier stages. It therefore sees no row that it did not see there.
type condition struct {
	pred  expr.Expr
	needs set
	stage int // 0 if it cannot fail; otherwise the number of its predicate, from the bottom up
}

type class struct {
	ids    []int
	leaves set
}

// newGraph returns the graph of a tree, and the graph's column for each output column of the tree.
func newGraph(n plan.Node) (*graph, []int) {
	g := &graph{pinned: access.CanFail, movesComputed: true}
	return g, g.add(n, maxLeaves)
}

// add adds a tree as at most room leaves, and returns its columns.
func (g *graph) add(n plan.Node, room int) []int {
	first := len(g.leaves)
	g.meter.Pay(8)
	switch n := n.(type) {
	case *plan.Filter:
		ids := g.add(n.Input, room)
		g.addPredicate(g.over(n.Pred, ids), g.since(first))
		return ids
	case *plan.Project:
		if ids, ok := g.addProject(n, room); ok {
			return ids
		}
	case *plan.Join:
		if room < 2 || n.Band != nil || n.Kind == plan.FullJoin {
			break
		}
		left := g.add(n.Left, room-1)
		scope := g.since(first)
		if n.Kind != plan.InnerJoin {
			g.written = append(g.written, [2]set{scope, only(len(g.leaves))})
			return g.addDependent(n, left, scope)
		}
		right := g.add(n.Right, room-scope.size())
		g.written = append(g.written, [2]set{scope, g.since(first) &^ scope})
		g.meter.PaySearch(4 * (len(left) + len(right)))
		for i, k := range n.LeftKeys {
			g.addPredicate(g.equality(left[k], right[n.RightKeys[i]]), g.since(first))
		}
		ids := slices.Concat(left, right)
		if n.Residual != nil {
			g.addPredicate(g.over(n.Residual, ids), g.since(first))
		}
		return ids
	}
	return slices.Clone(g.addLeaf(n).ids)
}

// since returns the leaves from the given number on.
func (g *graph) since(first int) set { return below(len(g.leaves)) &^ below(first) }

func (g *graph) addLeaf(n plan.Node) *leaf {
	g.meter.PayPlan(n)
	l := &leaf{written: n, node: n}
	for _, f := range n.Schema() {
		l.ids = append(l.ids, len(g.cols))
		g.cols = append(g.cols, graphColumn{len(g.leaves), f.Type})
	}
	g.leaves = append(g.leaves, l)
	return l
}

// addProject adds the input of a projection, if its expressions can move to the leaves.
func (g *graph) addProject(n *plan.Project, room int) (ids []int, ok bool) {
	var computed []expr.Expr
	g.meter.Pay(2 * len(n.Exprs))
	for _, e := range n.Exprs {
		if _, plain := e.(expr.Column); !plain {
			computed = append(computed, e)
		}
	}
	if len(computed) > maxComputed || len(computed) > 0 && !g.movesComputed ||
		slices.ContainsFunc(computed, g.pinned) {
		return nil, false
	}
	before := *g
	in := g.add(n.Input, room)
	scope := g.since(len(before.leaves))
	if slices.ContainsFunc(computed, func(e expr.Expr) bool {
		return scope.size() == 1 || g.innerLeaf(g.over(e, in)) < 0
	}) {
		*g = before // add has only appended, and has changed no earlier leaf
		return nil, false
	}
	for _, e := range n.Exprs {
		ids = append(ids, g.columnFor(g.over(e, in)).Index)
	}
	return ids, true
}

// addDependent adds the right side of a left, semi or anti join whose left side has the given
// columns and leaves.
func (g *graph) addDependent(n *plan.Join, left []int, scope set) []int {
	l := g.addLeaf(n.Right)
	self, ids := only(len(g.leaves)-1), slices.Concat(left, l.ids)
	g.meter.PaySearch(4 * len(ids))
	var on []expr.Expr
	for i, k := range n.LeftKeys {
		on = append(on, g.equality(left[k], l.ids[n.RightKeys[i]]))
	}
	if n.Residual != nil {
		for _, c := range g.normalized(g.over(n.Residual, ids)) {
			on = append(on, g.asKey(c)) // while the leaf still counts as inner
		}
	}
	l.kind = n.Kind
	for _, c := range on {
		g.meter.Times(8, func() { g.meter.PayExpr(c) })
		reads := g.leavesOf(c)
		l.needs |= g.closure(reads &^ self)
		a, b, isKey := equatedColumns(c)
		switch {
		case g.pinned(c):
			l.needs, l.residual = scope, append(l.residual, c)
		case reads == self:
			l.filters, g.derived = append(l.filters, c), g.derived || expr.CanFail(c)
		case isKey && reads.has(self):
			if only(g.cols[a].leaf) == self {
				a, b = b, a
			}
			l.keys = append(l.keys, [2]int{a, b})
		default:
			l.residual = append(l.residual, c)
		}
	}
	if l.needs == 0 {
		l.needs = scope
	}
	if n.Kind.Half() {
		return left
	}
	return ids
}

// addPredicate adds a predicate that stood above the leaves in scope.
func (g *graph) addPredicate(pred expr.Expr, scope set) {
	g.stages++
	for _, c := range g.normalized(pred) {
		if g.pinned(c) {
			g.conds = append(g.conds, condition{c, scope, g.stages})
			g.addImplied(c)
			continue
		}
		if at := g.innerLeaf(c); at >= 0 {
			g.leaves[at].filters = append(g.leaves[at].filters, c)
			g.derived = g.derived || scope.size() > 1 && expr.CanFail(c) // such as LIKE
			continue
		}
		c = g.asKey(c)
		needs := g.closure(g.leavesOf(c))
		if needs == 0 {
			needs = only(scope.first())
		}
		g.conds = append(g.conds, condition{pred: c, needs: needs})
		g.addImplied(c)
	}
}

// asKey turns an equality between expressions over two inner leaves into one between columns. It
// returns any other condition as it is.
func (g *graph) asKey(c expr.Expr) expr.Expr {
	a, b, ok := equated(c)
	if _, _, plain := equatedColumns(c); !ok || plain || g.pinned(c) ||
		g.innerLeaf(a) < 0 || g.innerLeaf(b) < 0 || g.innerLeaf(c) >= 0 {
		return c
	}
	g.derived = true
	return compare("eq", g.columnFor(a), g.columnFor(b))
}

// addImplied adds the filters on single leaves that follow from a disjunction.
func (g *graph) addImplied(c expr.Expr) {
	for at := range g.leavesOf(c).leaves() {
		g.meter.PayExpr(c)
		weaker := implied(c, func(e expr.Expr) bool {
			g.meter.Times(6, func() { g.meter.PayExpr(e) })
			return g.innerLeaf(e) == at && !g.pinned(e)
		})
		if weaker != nil {
			g.leaves[at].filters, g.derived = append(g.leaves[at].filters, weaker), true
		}
	}
}

// over translates an expression over a node with the given columns.
func (g *graph) over(e expr.Expr, ids []int) expr.Expr {
	return expr.Remap(e, func(i int) int { return ids[i] })
}

func (g *graph) column(id int) expr.Column { return expr.Column{Index: id, T: g.cols[id].typ} }

func (g *graph) equality(a, b int) expr.Expr { return compare("eq", g.column(a), g.column(b)) }

func (g *graph) leavesOf(e expr.Expr) (s set) {
	for _, id := range expr.Columns(e) {
		s |= only(g.cols[id].leaf)
	}
	return s
}

// closure adds the leaves that the dependent leaves in s need.
func (g *graph) closure(s set) set {
	for at := range s.leaves() {
		s |= g.leaves[at].needs
	}
	return s
}

// innerLeaf returns the leaf whose columns e reads, or -1 unless that is exactly one inner leaf.
func (g *graph) innerLeaf(e expr.Expr) int {
	if s := g.leavesOf(e); s.size() == 1 && g.leaves[s.first()].inner() {
		return s.first()
	}
	return -1
}

// columnFor returns a column with the value of e. Unless e is a column, it must have an innerLeaf,
// which then computes it.
func (g *graph) columnFor(e expr.Expr) expr.Column {
	if c, ok := e.(expr.Column); ok {
		return c
	}
	at := g.innerLeaf(e)
	l := g.leaves[at]
	g.meter.Pay(8 * len(l.ids))
	g.meter.Times(2+len(l.ids)/16, func() { g.meter.PayExpr(e) })
	p := pick(l.node, upTo(len(l.ids)))
	p.Exprs, p.Names = append(p.Exprs, within(e, l.ids)), append(p.Names, "key")
	l.node, l.ids = p, append(l.ids, len(g.cols))
	g.cols = append(g.cols, graphColumn{at, e.Type()})
	return g.column(len(g.cols) - 1)
}

// within translates an expression of the graph for a node with the given columns.
func within(e expr.Expr, ids []int) expr.Expr {
	return expr.Remap(e, func(id int) int { return slices.Index(ids, id) })
}

// pick returns a projection of some columns of a node.
func pick(n plan.Node, columns []int) *plan.Project {
	fields, p := n.Schema(), &plan.Project{Input: n}
	for _, c := range columns {
		p.Exprs = append(p.Exprs, expr.Column{Index: c, T: fields[c].Type})
		p.Names = append(p.Names, fields[c].Name)
	}
	return p
}

func upTo(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}
