package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// sweep is one evaluation.
type sweep struct {
	ctx  *operator.Context
	read func(relation uint32) *zonemap.Reading
}

// givingUp is what a sweep panics with when it leaves a query to the circuit.
type givingUp struct{}

func giveUpIf(so bool) {
	if so {
		panic(givingUp{})
	}
}

// Sweep implements engine.Sweep.
type Sweep struct{}

// Supports implements engine.Sweep.
func (Sweep) Supports(p plan.Node) bool {
	p, top := splitSort(p)
	return fits(p) && (top != nil || !rowwise(p)) && !plan.Draws(p)
}

// splitSort returns the plan below its Sort, and the Sort if its LIMIT is small enough for top-N.
func splitSort(p plan.Node) (input plan.Node, top *plan.Sort) {
	sort, ok := p.(*plan.Sort)
	switch {
	case !ok:
		return p, nil
	case sort.Limit > 0 && max(sort.Limit, sort.Offset) <= topRows:
		return sort.Input, sort
	}
	return sort.Input, nil
}

// Rows implements engine.Sweep.
func (Sweep) Rows(ctx *operator.Context, p plan.Node, read func(relation uint32) *zonemap.Reading) (
	rows *batch.Batch, ok bool,
) {
	p, top := splitSort(p)
	held := ctx.Held
	defer func() {
		if r := recover(); r == (givingUp{}) {
			rows, ok, ctx.Held = nil, false, held
		} else if r != nil {
			panic(r)
		}
	}()
	s := &sweep{ctx, read}
	if top != nil {
		return s.top(top).rows, true
	}
	return s.all(p), true
}

// fits reports whether a sweep knows all that a plan does.
func fits(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan, *plan.Filter, *plan.Project:
	case *plan.Join:
		if !joinFits(n) {
			return false
		}
	case *plan.TopN:
		if !rankFits(n) {
			return false
		}
	case *plan.Aggregate:
		in := plan.Types(n.Input.Schema())
		if slices.ContainsFunc(n.Calls, func(c plan.AggCall) bool { return !callFits(c, in) }) {
			return false
		}
	default:
		return false
	}
	return !slices.ContainsFunc(n.Children(), func(in plan.Node) bool { return !fits(in) })
}

// rowwise reports whether a plan only filters and projects, which a circuit does as well.
func rowwise(n plan.Node) bool {
	switch n.(type) {
	case *plan.Join, *plan.Aggregate, *plan.TopN:
		return false
	}
	return len(n.Children()) == 0 || rowwise(n.Children()[0])
}

// each gives the rows of a node to visit, a chunk at a time and in any order.
func (s *sweep) each(n plan.Node, visit func(*chunk)) {
	visit = s.bounded(visit)
	switch n := n.(type) {
	case *plan.Scan:
		s.scan(n, visit)
	case *plan.Filter:
		if j, ok := n.Input.(*plan.Join); ok {
			s.join(j, n.Pred, visit)
		} else {
			s.each(n.Input, s.filter(n.Pred, visit))
		}
	case *plan.Project:
		s.each(n.Input, s.project(n.Exprs, visit))
	case *plan.Join:
		s.join(n, nil, visit)
	case *plan.TopN:
		cut(s.ranked(n), nil, &chunk{}, visit)
	case *plan.Aggregate:
		b := s.aggregate(n)
		// A circuit that runs in parts puts out the old and the new row of each group.
		giveUpIf(s.ctx.MaxRows > 0 && 2*s.ctx.Count(b) > s.ctx.MaxRows)
		cut(b, nil, &chunk{}, visit)
	}
}

// bounded gives up where the rows that pass could be more than an operator may put out.
func (s *sweep) bounded(visit func(*chunk)) func(*chunk) {
	var rows, bytes int64
	return func(c *chunk) {
		rows += int64(c.n)
		for i := range c.cols {
			bytes += c.cols[i].bytes
		}
		giveUpIf(s.ctx.MaxRows > 0 && rows+bytes/batch.WorkBytes > s.ctx.MaxRows)
		visit(c)
	}
}

// all collects the rows of a node.
func (s *sweep) all(n plan.Node) *batch.Batch {
	var parts []*batch.Batch
	s.each(n, func(c *chunk) {
		b := c.batch()
		parts = append(parts, b)
		s.hold(b.Cols...)
	})
	return batch.Concat(plan.Types(n.Schema()), parts...)
}

// hold counts columns as memory of the query.
func (s *sweep) hold(cols ...*value.Vec) {
	for _, v := range cols {
		s.ctx.Held += sizeOf(v)
	}
	s.ctx.CheckInterrupt()
}

// sizeOf is the memory of a column, without the texts of others with which it shares storage.
func sizeOf(v *value.Vec) int64 { return batch.Bytes(v) - int64(len(v.Bytes)) + textBytes(v) }

// size guesses how many rows a node has.
func (s *sweep) size(n plan.Node) (rows int) {
	switch n := n.(type) {
	case *plan.Scan:
		return s.read(n.Relation).Kept
	case *plan.Aggregate:
		if len(n.GroupBy) == 0 {
			return 1
		}
		return s.size(n.Input) / 2
	}
	for _, in := range n.Children() {
		rows = max(rows, s.size(in))
	}
	return rows
}
