package bind

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

const emitHint = "Group by window_start and window_end of TUMBLE, HOP, CUMULATE or SESSION, or " +
	"keep the time column, of a stream with a WATERMARK."

// windowSide says which column of a window a column is.
type windowSide uint8

const (
	noWindow    windowSide = 0
	windowStart windowSide = 1
	windowEnd   windowSide = 2
)

// windowOf traces a column to the window that made it.
func windowOf(n plan.Node, col int) (plan.Node, windowSide) {
	for {
		next, at := plan.ColumnBelow(n, col)
		switch p := n.(type) {
		case *plan.Project:
			if side := calendarSide(p.Exprs[col]); side != noWindow {
				return n, side
			}
		case *plan.Window, *plan.Session:
			switch width := len(n.Children()[0].Schema()); col {
			case width:
				return n, windowStart
			case width + 1:
				return n, windowEnd
			}
		}
		if next == nil {
			return nil, noWindow
		}
		n, col = next, at
	}
}

// calendarSide says which bound of a calendar window an expression is.
func calendarSide(e expr.Expr) windowSide {
	call, ok := e.(*expr.Call)
	switch {
	case ok && strings.Contains(string(call.Fn), times.WindowStart+"("):
		return windowStart
	case ok && strings.Contains(string(call.Fn), times.WindowEnd+"("):
		return windowEnd
	}
	return noWindow
}

// groupWindow finds a grouping column that is the given side of a window.
func (blk *block) groupWindow(side windowSide) (int, plan.Node) {
	for i, g := range blk.group.list {
		if c, ok := g.(expr.Column); ok && blk.inEverySet(i) {
			if w, s := windowOf(blk.in, c.Index); s == side {
				return i, w
			}
		}
	}
	return -1, nil
}

// addWindowEnd groups by the end of a window too if only its start is grouped by, which decides
// it.
func (b *binder) addWindowEnd(blk *block) {
	if i, _ := blk.groupWindow(windowEnd); i >= 0 || blk.sets != nil {
		return
	}
	start, n := blk.groupWindow(windowStart)
	if s, ok := n.(*plan.Session); ok {
		b.addSessionEnd(blk, s)
		return
	}
	_, calendar := n.(*plan.Project)
	if w, ok := n.(*plan.Window); !calendar && (!ok || w.Kind == plan.Cumulate) {
		return
	}
	for _, c := range blk.scope.cols {
		if other, side := windowOf(blk.in, c.index); other != n || side != windowEnd {
			continue
		}
		if b.rules.Has(legacy.EmitGroupsByAnyEnd) ||
			b.windowLength(blk.in, blk.group.list[start].(expr.Column).Index, c.index) != "" {
			blk.group.add(ColumnAt(c.index, c.typ))
			return
		}
	}
}

// addSessionEnd groups by the end of a session too if each group is one session. It then need not
// wait for the watermark of its start, which lags. A declared key must remain the key.
func (b *binder) addSessionEnd(blk *block, s *plan.Session) {
	if b.rules.Has(legacy.LateRowsMissOpenSessions) || b.raw.Clauses.Key != nil || b.lateness > 0 {
		return
	}
	grouped := map[int]bool{}
	for _, g := range blk.group.list {
		if c, ok := g.(expr.Column); ok {
			grouped[sessionColumn(blk.in, c.Index, s)] = true
		}
	}
	if slices.ContainsFunc(s.PartitionBy, func(col int) bool { return !grouped[col] }) {
		return
	}
	for _, c := range blk.scope.cols {
		if sessionColumn(blk.in, c.index, s) == plan.Width(s.Input)+1 {
			blk.group.add(ColumnAt(c.index, c.typ))
			return
		}
	}
}

// sessionColumn returns the column of s that a column of n repeats, or -1 if there is none or if n
// combines s with other inputs.
func sessionColumn(n plan.Node, col int, s *plan.Session) int {
	for n != s {
		if n == nil || len(n.Children()) != 1 {
			return -1
		}
		n, col = plan.ColumnBelow(n, col)
	}
	return col
}

// windowLength identifies the length of the windows whose start and end two columns are. It returns
// "" if they come from different rows, or if a set operation combines different lengths.
func (b *binder) windowLength(n plan.Node, start, end int) string {
	b.PayPlan(n)
	below, startAt := plan.ColumnBelow(n, start)
	other, endAt := plan.ColumnBelow(n, end)
	switch n := n.(type) {
	case *plan.Window:
		if below == nil && end == start+1 && n.Kind != plan.Cumulate {
			if n.Calendar != nil {
				return fmt.Sprint(*n.Calendar)
			}
			return strconv.FormatInt(n.SizeMicros, 10)
		}
	case *plan.Project:
		if calendarSide(n.Exprs[start]) == windowStart && calendarSide(n.Exprs[end]) == windowEnd {
			return string(expr.AppendExpr(nil, expr.Remap(n.Exprs[end], func(int) int { return 0 })))
		}
	case *plan.Join, *plan.Asof:
		if start-startAt != end-endAt {
			return ""
		}
	}
	if below == nil || other == nil {
		return ""
	}
	length := b.windowLength(below, startAt, endAt)
	if u, ok := n.(*plan.UnionAll); ok && slices.ContainsFunc(u.Inputs[1:], func(in plan.Node) bool {
		return b.windowLength(in, start, end) != length
	}) {
		return ""
	}
	return length
}

// emitsGroups reports whether the groups of a block are what is held back: nothing above them
// takes rows away again.
func (blk *block) emitsGroups() bool {
	return len(blk.overs.calls) == 0 && blk.on == nil && !blk.fillsGaps()
}

// emitGroups holds the groups of a block back until they are final: until their window closes, or
// the time that they are grouped by has passed.
func (b *binder) emitGroups(blk *block, n plan.Node) (plan.Node, error) {
	n = b.localDays(n)
	frozen, absent := b.groupMarks(n)
	if (!slices.Contains(frozen, true) || absent) && b.rewriter != nil {
		// Rewriting finds the bounds in time of joins, which pass watermarks on, and outer joins that
		// are inner ones.
		n = b.localDays(b.rewriter(n))
		frozen, absent = b.groupMarks(n)
	}
	if absent && !slices.Contains(frozen, true) {
		return nil, b.unsupported(b.raw.Clauses.EmitAt,
			"EMIT ON WINDOW CLOSE by a time that an outer join can make NULL is",
			"Group by a time of the other side too, or exclude such rows with IS NOT NULL.")
	}
	if i, _ := blk.groupWindow(windowEnd); i >= 0 && (frozen[i] || !absent) {
		if !frozen[i] {
			return nil, b.noWatermark(n, n.Schema()[i].Name)
		}
		return &plan.EmitOnClose{Input: n, WindowEnd: i}, nil
	}
	fields := n.Schema()
	timed := false
	for i := range blk.group.list {
		if !b.closable(fields[i].Type) || !blk.inEverySet(i) {
			continue
		}
		if timed = true; frozen[i] {
			return &plan.EmitOnClose{Input: n, WindowEnd: i}, nil
		}
	}
	if timed {
		return nil, b.noWatermark(n, "")
	}
	return nil, b.emitNeedsGroups()
}

// groupMarks reports for each column whether groups can be emitted by its watermark. absent is set
// if a column is excluded because it can be NULL.
func (b *binder) groupMarks(n plan.Node) (frozen []bool, absent bool) {
	frozen = slices.Clone(plan.Derive(n).Frozen)
	for i := range frozen {
		if frozen[i] && !b.rules.Has(legacy.EmitByNullableTime) && b.mayBeAbsent(n, i) {
			frozen[i], absent = false, true
		}
	}
	return frozen, absent
}

// closable reports whether rows can be emitted by a column of a type.
func (b *binder) closable(t value.Type) bool {
	return isTime(t) || b.rules.Supports(feature.CalendarWindows) && t.Kind == value.Date
}

// localDays lets watermarks pass through the days and months of local times in a plan, and through
// casts that only drop the precision of a time.
func (b *binder) localDays(n plan.Node) plan.Node {
	if !b.rules.Supports(feature.CalendarWindows) {
		return n
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = b.localDays(c)
	}
	n = n.With(kids)
	p, ok := n.(*plan.Project)
	if !ok {
		return n
	}
	b.PayExpr(p.Exprs...)
	exprs := make([]expr.Expr, len(p.Exprs))
	for i, e := range p.Exprs {
		if !b.rules.Has(legacy.DroppedPrecisionLosesWatermark) {
			e = expr.Rewrite(e, plan.RelabelInOrder)
		}
		exprs[i] = plan.InOrder(e)
	}
	return p.WithScalars(exprs)
}

// emitNeedsGroups refuses EMIT ON WINDOW CLOSE on groups without a time to close by.
func (b *binder) emitNeedsGroups() error {
	e := b.errorf(b.raw.Clauses.EmitAt, stateUnsupported,
		"EMIT ON WINDOW CLOSE needs GROUP BY with the end of a window")
	e.Hint = emitHint
	return e
}

// emitRows holds the rows of a query back until they are final, by a column of its input: the end
// of a window if there is one, else the first time in the select list that has a watermark, else
// any other. Any of them is right; rows in which the column is NULL stay back for ever.
func (b *binder) emitRows(r *rows) (*rows, error) {
	in := b.localDays(r.in)
	best := b.emitColumn(r, in)
	if best < 0 && b.rewriter != nil {
		in = b.localDays(b.rewriter(in)) // as in emitGroups
		best = b.emitColumn(r, in)
	}
	if best < 0 {
		return nil, b.noWatermark(r.in, "")
	}
	out := *r
	out.in = &plan.EmitOnClose{Input: in, WindowEnd: best}
	return &out, nil
}

// emitColumn picks the column of the input of a query that emitRows goes by, -1 if there is none.
func (b *binder) emitColumn(r *rows, in plan.Node) int {
	frozen := plan.Derive(in).Frozen
	best, rank := -1, 0
	consider := func(col, weight int) {
		if col >= len(frozen) || !frozen[col] || !b.closable(in.Schema()[col].Type) ||
			b.mayBeAbsent(in, col) {
			return
		}
		if _, side := windowOf(in, col); side == windowEnd {
			weight += 2
		}
		if weight > rank {
			best, rank = col, weight
		}
	}
	for _, s := range r.outs {
		if c, ok := s.expr.(expr.Column); ok {
			consider(c.Index, 2)
		}
	}
	for col := range frozen {
		consider(col, 1)
	}
	return best
}

// emitsOnce judges the finished plan of a view: what EMIT ON WINDOW CLOSE let out stays.
func (b *binder) emitsOnce(n plan.Node) error {
	if !b.raw.Clauses.EmitOnClose || b.lateness > 0 || plan.Derive(n).AppendOnly {
		return nil
	}
	return b.unsupported(b.raw.Clauses.EmitAt,
		"EMIT ON WINDOW CLOSE below an operator that retracts rows is", emitHint)
}

// mayBeAbsent reports whether an outer join can leave a column NULL: such rows would never leave.
func (b *binder) mayBeAbsent(n plan.Node, col int) bool {
	b.PayPlan(n)
	for n != nil && !(!b.rules.Has(legacy.EmitByNullableTime) && dropsNulls(n, col)) {
		switch j := n.(type) {
		case *plan.Scan:
			r := b.scannedView(j)
			return r != nil && !b.rules.Has(legacy.EmitByNullableTime) &&
				b.mayBeAbsent(b.decode(r.Plan), CurrentScan(j, r).Columns[col])
		case *plan.Join:
			right := col >= len(j.Left.Schema())
			if j.Kind == plan.FullJoin || j.Kind == plan.LeftJoin && right {
				return true
			}
		case *plan.Asof:
			if j.Outer && col >= len(j.Left.Schema()) {
				return true
			}
		case *plan.Project:
			if c := plan.Carries(j.Exprs[col]); c >= 0 {
				n, col = j.Input, c
				continue
			}
		case *plan.UnionAll:
			for _, in := range j.Inputs {
				if b.mayBeAbsent(in, col) {
					return true
				}
			}
			return false
		}
		n, col = plan.ColumnBelow(n, col)
	}
	return false
}

// dropsNulls reports whether n removes the rows in which a time column is NULL.
func dropsNulls(n plan.Node, col int) bool {
	switch n := n.(type) {
	case *plan.EmitOnClose:
		return slices.Contains(n.Passed(), col)
	case *plan.Window:
		return n.TimeCol == col
	case *plan.Filter:
		return slices.ContainsFunc(Conjuncts(n.Pred), func(e expr.Expr) bool {
			c, ok := e.(*expr.Call)
			if !ok || len(c.Args) != 1 || plan.Carries(c.Args[0]) != col {
				return false
			}
			name, _, _ := strings.Cut(string(c.Fn), "(")
			return name == "is_not_null" || fn.Original(name) == "isfinite"
		})
	}
	return false
}

// unreached refuses to emit by a column without a watermark, or by any column if it is "".
func (b *binder) unreached(column string) *parse.Error {
	e := b.errorf(b.raw.Clauses.EmitAt, stateUnsupported,
		"EMIT ON WINDOW CLOSE is not possible: no watermark reaches the result")
	if column != "" {
		e.Message = "EMIT ON WINDOW CLOSE is not possible: no watermark reaches \"" + column + "\""
	}
	e.Hint = emitHint
	return e
}

// noWatermark refuses to emit a plan, naming the inputs that have no watermark.
func (b *binder) noWatermark(n plan.Node, column string) error {
	e := b.unreached(column)
	var without, others []string
	timed, table := false, false
	plan.Walk(n, func(n plan.Node) {
		s, ok := n.(*plan.Scan)
		switch {
		case !ok:
		case frozenTime(s) >= 0:
			timed = true
		default:
			r := b.catalog.ByID(s.Relation)
			if r != nil && r.Kind == catalog.View && len(r.Frozen) > 0 &&
				!b.rules.Has(legacy.WindowTimeLosesWatermark) {
				others = append(others, "\""+s.Name+"\".\""+r.Columns[r.Frozen[0]].Name+"\"")
				return
			}
			without = append(without, "\""+s.Name+"\"")
			table = table || r != nil && r.Kind == catalog.Table
		}
	})
	if timed && table {
		e.Hint = "Join a table as it was at the time of each row: FOR SYSTEM_TIME AS OF."
	}
	if slices.Sort(without); len(without) > 0 {
		e.Detail = "Rows of " + strings.Join(slices.Compact(without), ", ") +
			" can change at any time: it has no watermark."
	} else if len(others) > 0 {
		e.Detail = "The query does not use " + others[0] + ", which has a watermark."
	}
	return e
}
