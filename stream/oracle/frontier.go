package oracle

import (
	"cmp"
	"math"
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// Arrivals tells what the rows of late relations do not.
type Arrivals interface {
	// Tx returns the position in its block of the transaction that appended a late row.
	Tx(late uint32, offset int64) uint32
	// Watermark returns watermark k of the stream before a transaction, or window.None.
	Watermark(late uint32, k int, height int64, tx uint32) int64
}

// replay evaluates a plan.Frontier by its definition: once without the late changes that can affect
// closed results, and again after each transaction that has some. Nodes that close results remember
// them from one evaluation to the next.
type replay struct {
	frontier int64
	late     map[int][]Row // by the number of a LateInput: the changes so far
	kept     map[int][]Row // by the number of a DropClosed: its last output
	sessions map[int]*SessionHistory
}

// change is a late row or retraction, with the frontier and the position at which it arrived.
type change struct {
	frontier, height, tx int64
	input                *plan.LateInput
	row                  Row
}

func compareArrivals(a, b change) int {
	return cmp.Or(cmp.Compare(a.frontier, b.frontier), cmp.Compare(a.height, b.height),
		cmp.Compare(a.tx, b.tx))
}

// scratch returns an evaluator whose errors and answers are discarded.
func (e *evaluator) scratch() *evaluator {
	s := newEvaluator(e.in)
	s.subtrees, s.replay = e.subtrees, e.replay
	return s
}

func (e *evaluator) number(n plan.Node) int {
	number, _ := e.subtrees.Number(n)
	return number
}

func (e *evaluator) frontier(n *plan.Frontier) ([]Row, []int64) {
	r := &replay{
		frontier: window.None, late: map[int][]Row{}, kept: map[int][]Row{},
		sessions: map[int]*SessionHistory{},
	}
	// Equal subtrees below different frontiers have different rows.
	defer func(known map[int]answer) { e.known, e.replay = known, nil }(e.known)
	e.replay, e.known = r, map[int]answer{}
	var sessions []*SessionHistory
	plan.Walk(n, func(n plan.Node) {
		if s, ok := n.(*plan.Session); ok && s.AtFrontier {
			h := &SessionHistory{Node: s}
			if r.sessions[e.number(s)] == nil {
				sessions, r.sessions[e.number(s)] = append(sessions, h), h
			}
		}
	})
	evaluate := func() {
		if sessions == nil {
			e.scratch().node(n.Input)
		}
		for _, h := range sessions {
			rows, _ := e.scratch().node(h.Node.Input)
			h.Update(rows)
		}
	}
	changes, reached := e.changes(plan.LateInputs(n))
	for i, c := range changes {
		if i == 0 || c.frontier != r.frontier ||
			len(r.sessions) > 0 && compareArrivals(c, changes[i-1]) != 0 {
			evaluate()
			r.advance(c.frontier)
		}
		if in := c.input; in.Lasting || c.row.Vals[in.TimeCol].I >= r.bound(in.Last, in, in.TimeCol) {
			r.late[e.number(in)] = append(r.late[e.number(in)], c.row)
		}
	}
	if len(changes) > 0 || len(r.sessions) > 0 {
		evaluate()
	}
	if r.advance(reached); e.frontiers == nil {
		e.frontiers = map[int]int64{}
	}
	e.frontiers[e.number(n)] = reached
	return e.node(n.Input)
}

// changes returns the late changes that must be applied in order, and the current frontier. It
// applies the others.
func (e *evaluator) changes(inputs []*plan.LateInput) (out []change, reached int64) {
	reached = math.MaxInt64
	seen := map[int]bool{}
	for _, in := range inputs {
		number, width := e.number(in), plan.Width(in)
		if seen[number] {
			continue
		}
		seen[number] = true
		_, marks := e.scratch().node(in.OnTime)
		reached = min(reached, frontierAt(in, marks[in.TimeCol]))
		for i, child := range in.Children()[1:] {
			rows, _ := e.scratch().node(child)
			for _, r := range rows {
				c := e.arrival(inputs, in, r.Vals[width:])
				c.row = Row{r.Vals[:width], int64(1 - 2*i)}
				if first, _ := timeOf(in.First, in, in.TimeCol, r.Vals[in.TimeCol].I); first >= c.frontier {
					e.replay.late[number] = append(e.replay.late[number], c.row)
				} else {
					out = append(out, c)
				}
			}
		}
	}
	slices.SortStableFunc(out, compareArrivals)
	return slices.DeleteFunc(out, func(c change) bool { return c.frontier > reached }), reached
}

// arrival returns when a change to own arrived, given its further columns.
func (e *evaluator) arrival(inputs []*plan.LateInput, own *plan.LateInput, extra []value.Datum,
) change {
	c := change{frontier: window.None, height: extra[plan.LateHeight].I, input: own}
	if extra[plan.LateMissed].IsNull() {
		return c
	}
	if len(extra) > plan.LateTx {
		c.tx = extra[plan.LateTx].I
	} else if e.in.Arrivals != nil {
		c.tx = int64(e.in.Arrivals.Tx(own.Relation(), extra[plan.LateOffset].I))
	}
	c.frontier = math.MaxInt64
	for _, in := range inputs {
		for _, s := range in.Clocks() {
			w := int64(window.None)
			switch {
			case s.Late == own.Relation() && s.Watermark == own.Watermark:
				w = extra[plan.LateMissed].I
			case e.in.Arrivals != nil:
				w = e.in.Arrivals.Watermark(s.Late, s.Watermark, c.height, uint32(c.tx))
			}
			c.frontier = min(c.frontier, frontierBy(s.First, s.Type, w, in.Micros))
		}
	}
	return c
}

// timeOf applies a function to a value of a time column of n. A failure gives window.None.
func timeOf(f expr.Expr, n plan.Node, col int, t int64) (int64, bool) {
	return applyToTime(f, n.Schema()[col].Type, t)
}

func applyToTime(f expr.Expr, of value.Type, t int64) (int64, bool) {
	d, err := expr.EvalRow(f, []value.Datum{value.NewInt(of.Kind, t)}, fn.Env{Watermarks: true})
	if err != nil || d.IsNull() {
		return window.None, false
	}
	return d.I, true
}

// frontierAt returns the frontier that a watermark of an input allows.
func frontierAt(in *plan.LateInput, w int64) int64 {
	return frontierBy(in.First, in.Schema()[in.TimeCol].Type, w, in.Micros)
}

func frontierBy(first expr.Expr, of value.Type, w, lateness int64) int64 {
	if w == window.None {
		return w
	}
	if lateness > 0 {
		w = max(window.Before(w, lateness), value.MinTimestamp)
	}
	at, _ := applyToTime(first, of, w)
	return at
}

// OnTimeFor reports whether the watermark of its own stream shows that a row of in.Late or
// in.Retracted has affected only open results. It also returns the frontier of that watermark.
func OnTimeFor(in *plan.LateInput, vals []value.Datum) (frontier int64, ok bool) {
	missed := vals[plan.Width(in)+plan.LateMissed]
	if missed.IsNull() {
		return window.None, true
	}
	first, _ := timeOf(in.First, in, in.TimeCol, vals[in.TimeCol].I)
	frontier = frontierAt(in, missed.I)
	return frontier, first >= frontier
}

func (r *replay) advance(frontier int64) {
	r.frontier = frontier
	//weir:unordered the sessions are independent
	for _, s := range r.sessions {
		s.Advance(frontier)
	}
}

// bound returns the earliest value of a column of n that can affect an open result.
func (r *replay) bound(last expr.Expr, n plan.Node, col int) int64 {
	floor := r.frontier
	//weir:unordered a minimum does not depend on order
	for _, s := range r.sessions {
		floor = min(floor, s.inputFloor())
	}
	if _, plain := last.(expr.Column); plain || floor == window.None {
		return floor
	}
	return window.LeastTime(floor, func(t int64) (int64, bool) { return timeOf(last, n, col, t) })
}

func (e *evaluator) lateInput(n *plan.LateInput) ([]Row, []int64) {
	rows, m := e.node(n.OnTime)
	for _, child := range n.Children()[1:] {
		e.node(child) // for its errors
	}
	if e.replay == nil {
		return rows, m
	}
	marks := none(len(m))
	marks[n.TimeCol] = e.replay.bound(n.Last, n, n.TimeCol)
	return slices.Concat(rows, e.replay.late[e.number(n)]), marks
}

func (e *evaluator) dropClosed(n *plan.DropClosed) (out []Row, marks []int64) {
	rows, m := e.node(n.Input)
	if e.replay == nil {
		return rows, m
	}
	marks = slices.Clone(m)
	marks[n.Col] = e.replay.bound(n.Last, n, n.Col)
	closed := func(r Row) bool { return !r.Vals[n.Col].IsNull() && r.Vals[n.Col].I < marks[n.Col] }
	if before, ok := e.replay.kept[e.number(n)]; ok {
		open := func(r Row) bool { return !closed(r) }
		rows = append(slices.DeleteFunc(slices.Clone(before), open),
			slices.DeleteFunc(slices.Clone(rows), closed)...)
	}
	e.replay.kept[e.number(n)] = rows
	return rows, marks
}
