package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// execution is the state of one query evaluation.
type execution struct {
	ctx  *operator.Context
	read func(relation uint32) *zonemap.Scanner
}

// declined is the panic value with which an execution leaves its query to the circuit.
type declined struct{}

func declineIf(cond bool) {
	if cond {
		panic(declined{})
	}
}

// Sweep is the vectorized executor. It implements engine.Sweep.
type Sweep struct{}

// Supports implements engine.Sweep.
func (Sweep) Supports(p plan.Node) bool {
	p, top := splitSort(p)
	return supported(p) && (top != nil || !rowwise(p)) && !plan.Draws(p)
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
func (Sweep) Rows(ctx *operator.Context, p plan.Node, read func(relation uint32) *zonemap.Scanner) (
	rows *batch.Batch, ok bool,
) {
	p, top := splitSort(p)
	held := ctx.Held
	defer func() {
		if r := recover(); r == (declined{}) {
			rows, ok, ctx.Held = nil, false, held
		} else if r != nil {
			panic(r)
		}
	}()
	s := &execution{ctx, read}
	if top != nil {
		return s.top(top).rows, true
	}
	return s.all(p), true
}

// supported reports whether the executor can evaluate every node of a plan.
func supported(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan, *plan.Filter, *plan.Project:
	case *plan.Join:
		if !joinSupported(n) {
			return false
		}
	case *plan.TopN:
		if !rankSupported(n) {
			return false
		}
	case *plan.Aggregate:
		in := plan.Types(n.Input.Schema())
		if slices.ContainsFunc(n.Calls, func(c plan.AggCall) bool { return !callSupported(c, in) }) {
			return false
		}
	default:
		return false
	}
	return !slices.ContainsFunc(n.Children(), func(in plan.Node) bool { return !supported(in) })
}

// rowwise reports whether a plan only filters and projects, which a circuit does just as fast.
func rowwise(n plan.Node) bool {
	switch n.(type) {
	case *plan.Join, *plan.Aggregate, *plan.TopN:
		return false
	}
	return len(n.Children()) == 0 || rowwise(n.Children()[0])
}

// each pushes the rows of a node to visit, one chunk at a time and in no particular order.
func (s *execution) each(n plan.Node, visit func(*chunk)) {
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
		splitChunks(s.ranked(n), nil, &chunk{}, visit)
	case *plan.Aggregate:
		b := s.aggregate(n)
		// In chunked execution, a circuit emits both the old and the new row of each group, so it would
		// reach the row limit at half as many groups.
		declineIf(s.ctx.MaxRows > 0 && 2*s.ctx.Count(b) > s.ctx.MaxRows)
		splitChunks(b, nil, &chunk{}, visit)
	}
}

// bounded wraps visit, and declines the query if the rows that pass through could exceed the limit
// on an operator's output.
func (s *execution) bounded(visit func(*chunk)) func(*chunk) {
	var rows, bytes int64
	return func(c *chunk) {
		rows += int64(c.n)
		for i := range c.cols {
			bytes += c.cols[i].bytes
		}
		declineIf(s.ctx.MaxRows > 0 && rows+bytes/batch.WorkBytes > s.ctx.MaxRows)
		visit(c)
	}
}

// all materializes the rows of a node.
func (s *execution) all(n plan.Node) *batch.Batch {
	var parts []*batch.Batch
	s.each(n, func(c *chunk) {
		b := c.batch()
		parts = append(parts, b)
		s.hold(b.Cols...)
	})
	return batch.Concat(plan.Types(n.Schema()), parts...)
}

// hold charges columns to the query's memory usage.
func (s *execution) hold(cols ...*value.Vec) {
	for _, v := range cols {
		s.ctx.Held += sizeOf(v)
	}
	s.ctx.CheckInterrupt()
}

// sizeOf returns the memory used by a column, excluding the variable-length data of other columns
// with which it shares storage.
func sizeOf(v *value.Vec) int64 { return batch.Bytes(v) - int64(len(v.Bytes)) + textBytes(v) }

// size estimates the number of rows of a node.
func (s *execution) size(n plan.Node) (rows int) {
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
