package order

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Use specifies how the rows of a plan are consumed.
type Use uint8

const (
	// Unordered rows are used as a multiset, like those of a materialized view.
	Unordered Use = iota
	// Result rows are sent to a client. They are not sorted by a key that the query does not mention.
	Result
	// Inserted rows are assigned sequence values and stream offsets in their order.
	Inserted
)

// strength specifies how much an application may rely on an order, and therefore where the order is
// worth its cost.
type strength uint8

const (
	// byKey is the order of a key, which substitutes for PostgreSQL's insertion order. It is used only
	// where some order has to be chosen.
	byKey strength = iota
	// incidental is an order that PostgreSQL produces as a side effect. It also applies to the result.
	incidental
	// stated is an order that the query specifies explicitly. It also breaks the ties of an ORDER BY.
	stated
)

// maxTieColumns is the maximum number of columns used to break ties among rows that have no key.
const maxTieColumns = 16

// key is one column of an order.
type key struct {
	plan.SortKey
	round bool // the column counts the iterations of the enclosing recursion
}

// orderedNode is a node together with its order. The columns of the original node keep their
// indexes, and are followed by hidden columns that only the keys read.
type orderedNode struct {
	node     plan.Node
	keys     []key
	strength strength
	unique   bool // no two rows have equal keys; without keys there is at most one row
}

// Options connect Resolve to the catalog and the protocol version.
type Options struct {
	// Keyed must append the key columns to a scan that lacks them, if it can.
	Keyed func(*plan.Scan) *plan.Scan
	// Locate is nil if streams have no arrival order.
	Locate Locate
	// Tied must be set together with Locate. It is told where the arrival order may not break all
	// ties. possible reports whether there can be any.
	Tied func(_ Ties, possible func() bool)
	// Keep, if set, asks to append the arrival order to the plan as hidden columns, and is called if
	// that has been done.
	Keep func(catalog.Arrival)
	// Unordered is told of each first_value and last_value that has neither an ORDER BY nor an input
	// with a meaningful order. If it is nil, these aggregates observe no order.
	Unordered func(plan.AggCall)
	// ExplicitOnly adds no order where the query has no sort keys, and none to the result.
	ExplicitOnly bool
}

// resolver rewrites one plan. Its results are memoized, so subtrees that were shared stay shared.
type resolver struct {
	*cost.Meter
	Options
	top     plan.Node          // the input of the root's Sort
	settled map[plan.Node]bool // see arrivals
	plains  map[plan.Node]plan.Node
	orders  map[plan.Node]orderedNode
}

// Resolve makes the row order explicit in a plan that has passed plan.Check.
func Resolve(n plan.Node, use Use, m *cost.Meter, o Options) plan.Node {
	r := &resolver{
		Meter: m, Options: o,
		plains: map[plan.Node]plan.Node{}, orders: map[plan.Node]orderedNode{},
	}
	if o.Locate != nil {
		n, r.settled = byArrival(n, m, o)
	}
	if o.ExplicitOnly {
		return n
	}
	root := plan.Sort{Input: n, Limit: -1, Implied: true}
	if s, ok := n.(*plan.Sort); ok {
		root = *s
	} else if use == Unordered {
		return r.plain(n)
	}
	r.top = root.Input
	least := incidental
	if len(root.Keys) > 0 {
		least = stated
	} else if use == Inserted {
		least = byKey
	}
	if in := r.ordered(r.top); !root.Ties && !r.settled[n] && in.strength >= least &&
		len(in.keys) > 0 {
		root.Input, root.Keys = in.node, breakTies(root.Keys, in.keys)
		return &root
	}
	if root.Input = r.plain(r.top); root.Implied {
		return root.Input
	}
	if root.Input == r.top {
		return n
	}
	return &root
}

// plain rewrites a node whose own output order is not observed. The schema is unchanged.
func (r *resolver) plain(n plan.Node) plan.Node {
	out, ok := r.plains[n]
	if !ok {
		r.Pay(cost.Unit)
		out = r.withoutOrder(n)
		r.plains[n] = out
	}
	return out
}

func (r *resolver) withoutOrder(n plan.Node) plan.Node {
	observes := false
	switch n := n.(type) {
	case *plan.Sort:
		return r.plain(n.Input)
	case *plan.Aggregate:
		return r.aggregate(n)
	case *plan.Once: // all copies share their rows, so they need the same columns
		observes = true
	case *plan.Project:
		observes = r.advancesSequence(n)
	case *plan.TopN:
		observes = r.limitsByOrder(n)
	case *plan.Over:
		observes = r.windowsSeeOrder(n)
	}
	if observes {
		return trimColumns(r.ordered(n).node, plan.Width(n))
	}
	return withInputs(n, r.plain)
}

// ordered rewrites a node and derives its order.
func (r *resolver) ordered(n plan.Node) orderedNode {
	out, ok := r.orders[n]
	if !ok {
		out = r.withOrder(n)
		r.Pay(2*cost.Unit + 2*plan.Width(out.node))
		r.PaySearch(len(out.keys) * plan.Width(out.node))
		r.orders[n] = out
	}
	return out
}

func (r *resolver) withOrder(n plan.Node) orderedNode {
	switch n := n.(type) {
	case *plan.Scan:
		return r.scan(n)
	case *plan.Values:
		return r.values(n)
	case *plan.Given:
		return given(n)
	case *plan.Self:
		return self(n)
	case *plan.Filter, *plan.TemporalFilter, *plan.Once:
		in := r.ordered(n.Children()[0])
		in.node = n.With([]plan.Node{in.node})
		return in
	case *plan.Project:
		return r.project(n)
	case *plan.Sort:
		return r.sort(n)
	case *plan.Flatten:
		return r.flatten(n)
	case *plan.UnionAll:
		return r.union(n)
	case *plan.Join:
		return r.join(n)
	case *plan.Recursive:
		return r.recursive(n)
	case *plan.TopN:
		return r.topN(n)
	case *plan.Over:
		return r.over(n)
	case *plan.Aggregate:
		return orderedNode{node: r.plain(n), keys: ascending(span(0, len(n.GroupBy))), unique: true}
	}
	return r.byOwnKey(n)
}

// byOwnKey orders the output of an operator that does not preserve input order by its derived key.
func (r *resolver) byOwnKey(n plan.Node) orderedNode {
	r.PayDerive(n)
	cols := plan.Derive(n).Key
	return orderedNode{node: r.plain(n), keys: ascending(cols), unique: cols != nil}
}

// withInputs rewrites the inputs of a node, and returns the node itself if none changes.
func withInputs(n plan.Node, rewrite func(plan.Node) plan.Node) plan.Node {
	old := n.Children()
	inputs := make([]plan.Node, len(old))
	for i, c := range old {
		inputs[i] = rewrite(c)
	}
	if slices.Equal(inputs, old) {
		return n
	}
	return n.With(inputs)
}

// total extends non-unique keys with the visible columns, so that all rows derived from one input
// row stay adjacent.
func (in orderedNode) total() orderedNode {
	if !in.unique {
		cols := plan.Visible(in.node.Schema())
		in.keys = concatKeys(in.keys, ascending(cols[:min(len(cols), maxTieColumns)]))
	}
	return in
}

// arrange projects the columns first, followed by any other columns that the keys read.
func (in orderedNode) arrange(first []int) orderedNode {
	if slices.Equal(first, span(0, len(first))) {
		return in
	}
	return in.through(projectColumns(in.node, first))
}

// through propagates the order through p, a projection over in.node. It adds hidden columns to p
// for keys that p drops.
func (in orderedNode) through(p *plan.Project) orderedNode {
	fields := in.node.Schema()
	keys := slices.Clone(in.keys)
	for i, k := range keys {
		col := column(k.Col, fields)
		if keys[i].Col = slices.Index(p.Exprs, col); keys[i].Col < 0 {
			keys[i].Col = appendHidden(p, col, fields[k.Col].Name)
		}
	}
	in.node, in.keys = p, keys
	return in
}

// projectColumns returns a projection of the given columns of n.
func projectColumns(n plan.Node, cols []int) *plan.Project {
	fields := n.Schema()
	p := &plan.Project{Input: n}
	for _, c := range cols {
		p.Exprs, p.Names = append(p.Exprs, column(c, fields)), append(p.Names, fields[c].Name)
		p.Hide = append(p.Hide, fields[c].Hidden)
	}
	return p
}

// trimColumns drops the columns from index width on.
func trimColumns(n plan.Node, width int) plan.Node {
	if plan.Width(n) == width {
		return n
	}
	return projectColumns(n, span(0, width))
}

// appendHidden adds a hidden column to a projection, which must own its slices.
func appendHidden(p *plan.Project, e expr.Expr, name string) int {
	if p.Hide == nil {
		p.Hide = make([]bool, len(p.Exprs))
	}
	p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, name)
	p.Hide = append(p.Hide, true)
	return len(p.Exprs) - 1
}

func column(i int, fields []plan.Field) expr.Expr {
	return expr.Column{Index: i, T: fields[i].Type}
}

// counter returns a hidden column that numbers rows, branches or iterations.
func counter(name string) plan.Field {
	return plan.Field{Name: name, Type: value.Of(value.Int8), Hidden: true}
}

func number(i int) expr.Expr {
	return expr.Const{D: value.NewInt8(int64(i)), T: value.Of(value.Int8)}
}

// span returns count consecutive column indexes, starting at first.
func span(first, count int) []int {
	out := make([]int, count)
	for i := range out {
		out[i] = first + i
	}
	return out
}

func ascending(cols []int) []key {
	out := make([]key, len(cols))
	for i, c := range cols {
		out[i].Col = c
	}
	return out
}

func keysOf(list []plan.SortKey) []key {
	out := make([]key, len(list))
	for i, k := range list {
		out[i].SortKey = k
	}
	return out
}

// concatKeys concatenates lists of sort keys, and omits repeated columns.
func concatKeys(lists ...[]key) (out []key) {
	seen := map[int]bool{}
	for _, k := range slices.Concat(lists...) {
		if !seen[k.Col] {
			seen[k.Col], out = true, append(out, k)
		}
	}
	return out
}

// breakTies appends the keys ties to the sort keys first.
func breakTies(first []plan.SortKey, ties []key) (out []plan.SortKey) {
	for _, k := range concatKeys(keysOf(first), ties) {
		out = append(out, k.SortKey)
	}
	return out
}
