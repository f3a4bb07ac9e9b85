package order

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file derives the arrival order of each node. arrival_observers.go applies it.

// Position tells where a scan has the position of its rows in their order of arrival.
type Position struct {
	Scan *plan.Scan // the scan, with any missing columns appended
	Log  uint32     // the relation that numbers the rows
	// Cols order the rows. The first Leading of them are a position, as in arrived.
	Cols    []int
	Leading int
	// Coarse is set if the log has no catalog.PositionColumn, so that the height stands in for it. For
	// a view, it is set if that holds for one of the streams that it merges.
	Coarse bool
}

// Locate returns the position of the rows of a scan. With height, it is one that can be compared
// with those of other logs, if that is known. ok is false for a relation without an arrival order.
type Locate func(s *plan.Scan, height bool) (_ Position, ok bool)

// arrived is a node with its arrival order. It has no keys if its rows have none. Its strength is
// that of an order which the query has imposed on the rows since, and which the keys do not show.
type arrived struct {
	orderedNode
	// log numbers all rows, or is 0 if they come from several logs.
	log uint32
	// position is the number of leading keys by which a union can merge the rows with others: the
	// offset (1), the place of the batch in the chain and the offset (2), or that place, the log and
	// the offset (3). It is 0 if the rows cannot be merged.
	position int
	// coarse is set if position is 2 and the place is only a height.
	coarse bool
	// own has, for each original column above a join, the index of the first key of the side that
	// the column comes from. It is nil if these are all 0.
	own []int
	// byBranch is set if a union could not merge the rows of two streams, and byStream if it could
	// merge them only by block.
	byBranch, byStream bool
	// merged is set if a union has merged several streams. It takes the rows of one transaction stream
	// by stream, whatever the order of its statements.
	merged bool
	// ranked is set above a top-n or a window function, up to the next union.
	ranked bool
}

type request struct {
	node   plan.Node
	height bool
}

// arrivals rewrites one plan. Like resolver, it memoizes its results.
type arrivals struct {
	*cost.Meter
	Options
	changed bool
	// settled are the new nodes that resolver must leave alone: observers whose ties are all broken,
	// and the projections around windows.
	settled map[plan.Node]bool
	plains  map[plan.Node]plan.Node
	orders  map[request]arrived
}

// byArrival makes the nodes that observe an order take the rows of streams in their order of
// arrival. It returns n itself if there are none.
func byArrival(n plan.Node, m *cost.Meter, o Options) (_ plan.Node, settled map[plan.Node]bool) {
	a := &arrivals{
		Meter: m, Options: o, settled: map[plan.Node]bool{},
		plains: map[plan.Node]plan.Node{}, orders: map[request]arrived{},
	}
	if out := a.root(n); a.changed {
		return out, a.settled
	}
	return n, nil
}

// plain rewrites a node whose own arrival order is not observed. The schema is unchanged.
func (a *arrivals) plain(n plan.Node) plan.Node {
	out, ok := a.plains[n]
	if !ok {
		a.Pay(cost.Unit)
		if out = a.observe(n); out == nil {
			out = withInputs(n, a.plain)
		}
		a.plains[n] = out
	}
	return out
}

// ordered rewrites a node and derives its arrival order. height asks for a position that can be
// compared with those of other streams.
func (a *arrivals) ordered(n plan.Node, height bool) arrived {
	out, ok := a.orders[request{n, height}]
	if !ok {
		if out = a.derive(n, height); out.keys == nil {
			out = arrived{orderedNode: orderedNode{node: a.plain(n)}}
		}
		a.Pay(2*cost.Unit + 2*plan.Width(out.node))
		a.PaySearch(len(out.keys) * plan.Width(out.node))
		a.orders[request{n, height}] = out
	}
	return out
}

func (a *arrivals) derive(n plan.Node, height bool) arrived {
	switch n := n.(type) {
	case *plan.Scan:
		return a.scan(n, height)
	case *plan.UnionAll:
		return a.union(n, height)
	case *plan.Join:
		return a.join(n, height)
	case *plan.Lateness:
		return a.lateness(n, height)
	case *plan.Once: // all copies share their rows, so they need the same columns
		height = true
	case *plan.Filter, *plan.TemporalFilter, *plan.EmitOnClose, *plan.Sort, *plan.Project,
		*plan.Flatten, *plan.Window, *plan.Session, *plan.TopN, *plan.Over, *plan.Asof:
	default:
		return arrived{}
	}
	in := a.ordered(n.Children()[0], height)
	if in.keys == nil {
		return in
	}
	return a.pass(n, in)
}

// pass carries the arrival order of the first input of n to its output.
func (a *arrivals) pass(n plan.Node, in arrived) arrived {
	switch n := n.(type) {
	case *plan.Project:
		return a.project(n, in)
	case *plan.Flatten:
		before := in.strength
		in.orderedNode = flattened(n, in.orderedNode)
		in.strength = before
		return in
	case *plan.Window:
		in = appended(n, in)
		if start := plan.Width(n.Input); n.Kind != plan.Tumble { // a row is in several windows
			in.keys = concatKeys(in.keys, ascending([]int{start, start + 1}))
		}
		return in
	case *plan.Session:
		return appended(n, in)
	case *plan.TopN:
		in = a.topN(n, in)
		in.ranked = true
		if len(n.PartitionBy) == 0 && len(n.Keys) > 0 {
			in.strength = stated
		} else if len(n.Keys) > 0 {
			in.strength = max(in.strength, incidental)
		}
		return in
	case *plan.Over:
		if in = a.over(n, in); len(n.Keys) > 0 {
			in.strength = max(in.strength, incidental)
		}
		in.ranked = true
		return in
	case *plan.Asof:
		return a.asof(n, in)
	case *plan.Sort:
		in.strength = stated
	}
	in.node = n.With([]plan.Node{in.node})
	return in
}

func (a *arrivals) scan(n *plan.Scan, height bool) (out arrived) {
	p, ok := a.Locate(n, height)
	if !ok {
		return out
	}
	out.node, out.keys, out.unique, out.log = p.Scan, ascending(p.Cols), true, p.Log
	if p.Leading > 1 || !height {
		out.position = p.Leading
	}
	out.coarse, out.byStream = p.Coarse && p.Leading == 2, p.Coarse && p.Leading == 3
	out.merged = p.Leading == 3
	return out
}

// lateness relies on both inputs reading the same columns of one log.
func (a *arrivals) lateness(n *plan.Lateness, height bool) arrived {
	out, late := a.ordered(n.OnTime, height), a.ordered(n.Late, height)
	if !slices.Equal(out.keys, late.keys) || plan.Width(out.node) != plan.Width(late.node) {
		return arrived{}
	}
	out.node = n.With([]plan.Node{out.node, late.node})
	return out
}

func (a *arrivals) project(n *plan.Project, in arrived) arrived {
	p := *n
	p.Exprs, p.Names, p.Hide = slices.Clip(n.Exprs), slices.Clip(n.Names), slices.Clip(n.Hide)
	p.Input = in.node
	in.orderedNode = in.through(&p)
	if in.own != nil {
		a.PayExpr(n.Exprs...)
		own := make([]int, len(n.Exprs))
		for i, e := range n.Exprs {
			own[i] = in.side(expr.Columns(e)...)
		}
		in.own = own
	}
	return in
}

// appended rebuilds over in a node that adds columns to those of its first input.
func appended(n plan.Node, in arrived) arrived {
	inputs := slices.Clone(n.Children())
	width, first := plan.Width(inputs[0]), plan.Width(in.node)
	inputs[0] = in.node
	in.node = n.With(inputs)
	in.orderedNode = in.arrange(append(span(0, width), span(first, plan.Width(n)-width)...))
	return in
}

// side returns the index of the first key of the last side of a join that the columns read.
func (in arrived) side(cols ...int) (first int) {
	for _, c := range cols {
		if c >= 0 && c < len(in.own) {
			first = max(first, in.own[c])
		}
	}
	return first
}

// join orders by the sides that have an arrival order. A row that an outer join has not matched
// precedes all arrivals on the missing side.
func (a *arrivals) join(n *plan.Join, height bool) arrived {
	left := a.ordered(n.Left, height)
	right := arrived{orderedNode: orderedNode{node: a.plain(n.Right), unique: true}}
	if !n.Kind.Half() {
		right = a.ordered(n.Right, height && left.keys == nil)
	}
	switch {
	case left.keys == nil && right.keys == nil:
		return arrived{}
	case left.keys == nil:
		left.unique = n.Kind == plan.InnerJoin && a.matchesOnce(n.Left, n.LeftKeys)
	case right.keys == nil && !n.Kind.Half():
		right.unique = n.Kind != plan.FullJoin && a.matchesOnce(n.Right, n.RightKeys)
	}
	if n.Kind == plan.FullJoin {
		left = left.nullable()
	}
	if n.Kind != plan.InnerJoin {
		right = right.nullable()
	}
	out := left
	if left.keys == nil {
		out = right
	}
	out.orderedNode = joined(a.Meter, n, left.orderedNode, right.orderedNode)
	out.strength, out.byBranch = max(left.strength, right.strength), left.byBranch || right.byBranch
	out.byStream, out.merged = left.byStream || right.byStream, left.merged || right.merged
	out.own = make([]int, plan.Width(n))
	width := plan.Width(n.Left)
	copy(out.own[:width], left.own)
	for i := width; i < len(out.own) && right.keys != nil; i++ {
		out.own[i] = len(left.keys) + right.side(i-width)
	}
	return out
}

// matchesOnce reports whether the given columns include a key of n.
func (a *arrivals) matchesOnce(n plan.Node, cols []int) bool {
	a.PayDerive(n)
	key := plan.Derive(n).Key
	return orderedNode{keys: ascending(key), unique: key != nil}.uniqueOn(cols)
}

func (in arrived) nullable() arrived {
	in.keys, in.position = slices.Clone(in.keys), 0
	for i := range in.keys {
		in.keys[i].NullsFirst = true
	}
	return in
}

// union merges the rows of adjacent branches by their positions. A branch without one keeps its
// place, and so divides the others into runs.
func (a *arrivals) union(n *plan.UnionAll, height bool) (out arrived) {
	in := make([]arrived, len(n.Inputs))
	oneLog := func(height bool) bool {
		for i, branch := range n.Inputs {
			in[i] = a.ordered(branch, height)
		}
		return !slices.ContainsFunc(in, func(b arrived) bool {
			return b.log == 0 || b.log != in[0].log || b.position == 0 || b.position != in[0].position
		})
	}
	shared := oneLog(height) || !height && oneLog(true)
	if !slices.ContainsFunc(in, func(b arrived) bool { return b.keys != nil }) {
		return out
	}
	if out.position = 3; shared {
		out.log, out.position, out.coarse = in[0].log, in[0].position, in[0].coarse
	}
	merges := !slices.ContainsFunc(in, func(b arrived) bool { return b.position == 0 })
	branches, run, streamRun, imposed := make([]orderedNode, len(in)), 0, -1, byKey
	for i, b := range in {
		if branches[i] = b.orderedNode; !shared && b.position == 2 {
			branches[i] = b.placed().withConstant(1, int(b.log), "stream")
		}
		if i > 0 && (b.position == 0 || in[i-1].position == 0) {
			run++
		}
		if !merges {
			branches[i] = branches[i].withConstant(0, run, "run")
		}
		if b.keys != nil {
			out.byBranch = out.byBranch || b.byBranch || streamRun >= 0 && streamRun != run
			streamRun = run
		}
		mixed := slices.ContainsFunc(in,
			func(other arrived) bool { return other.position > 0 && other.log != b.log })
		out.byStream = out.byStream || b.byStream || b.coarse && mixed
		out.merged = out.merged || b.merged || b.position > 0 && mixed
		if b.strength == stated {
			imposed = stated
		}
	}
	leading := out.position
	if !merges {
		leading, out.position = leading+1, 0
	}
	out.orderedNode = united(a.Meter, n, branches)
	at := min(leading, len(out.keys)-1) // the branch only orders the copies of one row
	out.keys, out.strength = slices.Concat(out.keys[1:at+1], out.keys[:1], out.keys[at+1:]), imposed
	return out
}

// placed converts a height to the catalog.Position of its block's first batch.
func (in arrived) placed() orderedNode {
	out := in.orderedNode
	if in.coarse {
		p := projectColumns(in.node, span(0, plan.Width(in.node)))
		bits := expr.Const{D: value.NewInt(value.Int4, catalog.PositionShift), T: value.Of(value.Int4)}
		at := appendHidden(p, call("<<", p.Exprs[in.keys[0].Col], bits), "position")
		out.node, out.keys = p, slices.Concat(ascending([]int{at}), in.keys[1:])
	}
	return out
}

// withConstant inserts a key that has the same value in all rows.
func (in orderedNode) withConstant(at, value int, name string) orderedNode {
	p := projectColumns(in.node, span(0, plan.Width(in.node)))
	k := ascending([]int{appendHidden(p, number(value), name)})
	in.node, in.keys = p, slices.Concat(in.keys[:at], k, in.keys[at:])
	return in
}
