package bind

import (
	"slices"
	"strings"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

// temporalFilters turns the conditions of a block that read now() into temporal filters. first is
// the first of them, for messages.
func (b *binder) temporalFilters(n plan.Node, first int) (plan.Node, error) {
	old := n.Children()
	kids := make([]plan.Node, len(old))
	changed := false
	for i, c := range old {
		k, err := b.temporalFilters(c, first)
		if err != nil {
			return nil, err
		}
		kids[i], changed = k, changed || k != c
	}
	if changed {
		n = n.With(kids)
	}
	if !slices.ContainsFunc(n.Scalars(), ReadsNow) {
		return n, nil
	}
	var conds []expr.Expr
	switch f := n.(type) {
	case *plan.Filter:
		conds, n = Conjuncts(f.Pred), f.Input
	case *plan.Join:
		if f.Kind != plan.InnerJoin {
			return nil, b.unsupported(first, "now() in the condition of this join is", temporalHint)
		}
		conds, n = Conjuncts(f.Residual), f.WithScalars(nil)
	default:
		return nil, b.unsupported(first, "now() in a materialized view is", temporalHint)
	}
	return b.temporalOver(n, conds, first)
}

// temporalOver puts conditions over a node, those with now() as temporal filters.
func (b *binder) temporalOver(
	n plan.Node, conds []expr.Expr, first int,
) (plan.Node, error) {
	var rest, from, until []expr.Expr
	for _, c := range conds {
		if !ReadsNow(c) {
			rest = append(rest, c)
			continue
		}
		f, u, err := b.timeBounds(c, first)
		if err != nil {
			return nil, err
		}
		if f != nil {
			from = append(from, f)
		}
		if u != nil {
			until = append(until, u)
		}
	}
	n = Filtered(n, rest)
	for len(from) > 0 || len(until) > 0 {
		var f, u expr.Expr
		if len(from) > 0 {
			f, from = from[0], from[1:]
		}
		if len(until) > 0 {
			u, until = until[0], until[1:]
		}
		n = temporalFilter(n, f, u)
	}
	return n, nil
}

// temporalFilter keeps rows while from <= now() < until (nil: no bound), over bounds that it
// projects and drops again.
func temporalFilter(n plan.Node, from, until expr.Expr) plan.Node {
	fields := n.Schema()
	pre, post := &plan.Project{Input: n}, &plan.Project{}
	for i, f := range fields {
		pre.Exprs = append(pre.Exprs, ColumnAt(i, f.Type))
		pre.Names = append(pre.Names, f.Name)
		pre.Hide = append(pre.Hide, f.Hidden)
	}
	post.Exprs, post.Names = slices.Clone(pre.Exprs), slices.Clone(pre.Names)
	post.Hide = slices.Clone(pre.Hide)
	bound := func(e expr.Expr, name string) int {
		if e == nil {
			return -1
		}
		pre.Exprs, pre.Names = append(pre.Exprs, e), append(pre.Names, name)
		pre.Hide = append(pre.Hide, true)
		return len(pre.Exprs) - 1
	}
	t := &plan.TemporalFilter{Input: pre}
	t.From, t.Until = bound(from, "valid_from"), bound(until, "valid_until")
	post.Input = t
	return post
}

// comparison is left op right with now() on the left.
type comparison struct {
	left, right expr.Expr
	op          string
	step        value.IntervalValue // how long "=" holds
	midnight    bool                // right is the start of a day
}

var (
	flipped = map[string]string{"lt": "gt", "le": "ge", "gt": "lt", "ge": "le", "eq": "eq"}
	// strict is what a comparison becomes when its right side moves to the next start of a unit.
	strict = map[string]string{"lt": "lt", "le": "lt", "ge": "ge", "gt": "ge"}
	negate = map[string]string{"lt": "ge", "le": "gt", "gt": "le", "ge": "lt"}
)

// timeBounds solves a condition for now(): it holds while from <= now() < until.
func (b *binder) timeBounds(cond expr.Expr, at int) (from, until expr.Expr, err error) {
	c, ok := comparisonOf(cond)
	if !ok || c.op != "eq" || !b.rules.Supports(feature.CalendarFilters) || !byCalendar(c.left) {
		return b.solve(c, ok, at)
	}
	c.op = "ge"
	if from, _, err = b.solve(c, ok, at); err != nil {
		return nil, nil, err
	}
	c.op = "le"
	_, until, err = b.solve(c, ok, at)
	return from, until, err
}

// solve is timeBounds for a comparison; ok is false if the condition is none.
func (b *binder) solve(c comparison, ok bool, at int) (from, until expr.Expr, err error) {
	c.step = value.IntervalValue{Micros: 1}
	for ok && !isNow(c.left) {
		if b.rules.Supports(feature.CalendarFilters) {
			next, done, err := b.unwindCalendar(c, at)
			if err != nil {
				return nil, nil, err
			}
			if done {
				c = next
				continue
			}
		}
		if c, ok, err = b.unwindTime(c, at); err != nil {
			return nil, nil, err
		}
	}
	kind := value.Null
	if ok {
		kind = c.right.Type().Kind
	}
	if kind != value.TimestampTZ && kind != value.Timestamp {
		return nil, nil, b.unsupported(at, "this condition on now() in a materialized view is",
			temporalHint)
	}
	next, err := b.shifted(c.right, "+", c.step, at)
	if err != nil {
		return nil, nil, err
	}
	switch c.op {
	case "lt":
		return nil, c.right, nil
	case "le":
		return nil, next, nil
	case "ge":
		return c.right, nil, nil
	case "gt":
		return next, nil, nil
	}
	return c.right, next, nil
}

func isNow(e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	return ok && c.Fn == times.NowFunc
}

// comparisonOf reads a condition as a comparison with now() on one side.
func comparisonOf(e expr.Expr) (comparison, bool) {
	call, ok := e.(*expr.Call)
	if !ok {
		return comparison{}, false
	}
	op, _, _ := strings.Cut(string(call.Fn), "(")
	if op == "not" {
		c, ok := comparisonOf(call.Args[0])
		c.op = negate[c.op]
		return c, ok && c.op != ""
	}
	if flipped[op] == "" || len(call.Args) != 2 {
		return comparison{}, false
	}
	c := comparison{left: call.Args[0], right: call.Args[1], op: op}
	if ReadsNow(c.right) {
		c.left, c.right, c.op = c.right, c.left, flipped[op]
	}
	return c, !ReadsNow(c.right)
}

// unwindTime takes one step off the side of now(): a cast, a shift, or a difference.
func (b *binder) unwindTime(c comparison, at int) (comparison, bool, error) {
	call, ok := c.left.(*expr.Call)
	if !ok || len(call.Args) == 0 {
		return c, false, nil
	}
	local := call != call.WithoutSettings()
	call = call.WithoutSettings()
	op, _, _ := strings.Cut(string(call.Fn), "(")
	if fn.Original(op) == "cast" { // between timestamp kinds, one instant in UTC; or to its day
		c.left = call.Args[0]
		if err := b.inZoneOf(&c, local, at); err != nil {
			return c, false, err
		}
		if call.T.Kind == value.Date {
			return b.wholeDays(c, at)
		}
		if local && call.T.Kind == value.Timestamp {
			return c, true, b.checkClockChanges(c, at)
		}
		return c, isTime(call.T), nil
	}
	if len(call.Args) != 2 || op != "add" && op != "sub" {
		return c, false, nil
	}
	x, y := call.Args[0], call.Args[1]
	if op == "add" && ReadsNow(y) {
		x, y = y, x
	}
	var err error
	if days, ok := y.(expr.Const); ok && days.D.Kind == value.Int4 { // current_date +- days
		inverse := map[string]string{"add": "-", "sub": "+"}[op]
		c.left = x
		c.right, err = b.shiftedDays(c.right, inverse, days, at)
		return c, err == nil, err
	}
	if span, ok := y.(expr.Const); ok && span.D.Kind == value.Interval { // now() +- span
		if span.D.V.Months != 0 {
			return c, false, b.unsupported(at,
				"now() with an interval of months in a materialized view is",
				"A month has no fixed length: count days, as in now() - INTERVAL '30 days'.")
		}
		inverse := map[string]string{"add": "-", "sub": "+"}[op]
		c.left, c.midnight = x, c.midnight && span.D.V.Micros == 0
		if span.D.V.Days != 0 {
			if err := b.checkClockChanges(c, at); err != nil {
				return c, false, err
			}
		}
		c.right, err = b.shifted(c.right, inverse, span.D.V, at)
		return c, err == nil, err
	}
	// now() - ts, or ts - now(), compared with a span: intervals compare by their length.
	span, isConst := b.constantOf(c.right)
	if op != "sub" || !isConst || span.Kind != value.Interval {
		return c, false, nil
	}
	micros, fits := span.V.Span().Int64()
	if !fits {
		return c, false, nil
	}
	if length := (value.IntervalValue{Micros: micros}); ReadsNow(x) {
		c.left = x
		c.right, err = b.shifted(y, "+", length, at)
	} else {
		c.left, c.op = y, flipped[c.op]
		c.right, err = b.shifted(x, "-", length, at)
	}
	return c, err == nil, err
}

// checkClockChanges refuses to invert an operation on the local time of c.left in a zone that
// changes its clocks. Local time skips and repeats hours there, so the condition does not hold for
// one period. It does if either side is a midnight, since each is passed only once.
func (b *binder) checkClockChanges(c comparison, at int) error {
	z := b.opts.Settings.Zone()
	if z == nil || c.left.Type().Kind != value.TimestampTZ ||
		b.rules.Has(legacy.FiltersIgnoreClockChanges) {
		return nil
	}
	_, midnight := plan.WholeDays(c.left)
	if _, steady := z.Steady(); steady || midnight || c.midnight {
		return nil
	}
	return b.unsupported(at, "in this time zone, this condition on now() in a materialized view is",
		"Count hours, as in now() - INTERVAL '24 hours', or leave now() alone on its side, as in "+
			"at + INTERVAL '1 day' > now().")
}

// wholeDays turns a condition on the day of now(), which is its midnight, into one on now(): the
// day is before e as long as now() is before the first midnight that is not before e.
func (b *binder) wholeDays(c comparison, at int) (comparison, bool, error) {
	day := value.IntervalValue{Days: 1}
	var err error
	if c.right.Type().Kind == value.Date {
		if c.right, err = b.castTo(scalar{expr: c.right, at: at}, value.Of(value.TimestampTZ),
			true); err != nil {
			return c, false, err
		}
	} else if c.op == "eq" {
		return c, false, nil // true for midnights alone
	}
	if c.op == "eq" {
		c.step = day
		return c, true, nil
	}
	e := c.right
	if c.op == "lt" || c.op == "ge" {
		if e, err = b.shifted(e, "-", value.IntervalValue{Micros: 1}, at); err != nil {
			return c, false, err
		}
	}
	unit := scalar{expr: expr.Const{D: value.NewText("day"), T: textType}, at: at}
	s, err := b.apply(at, "date_trunc", unit, scalar{expr: e, at: at})
	if err != nil {
		return c, false, err
	}
	c.right, err = b.shifted(s.expr, "+", day, at)
	c.op = strict[c.op]
	return c, err == nil, err
}

// shiftedDays is e + days or e - days, for a date or a time.
func (b *binder) shiftedDays(e expr.Expr, op string, days expr.Const, at int) (expr.Expr, error) {
	if e.Type().Kind != value.Date {
		return b.shifted(e, op, value.IntervalValue{Days: int32(days.D.I)}, at)
	}
	s, err := b.apply(at, op, scalar{expr: e, at: at}, scalar{expr: days, at: at})
	return s.expr, err
}

// shifted is e + span or e - span.
func (b *binder) shifted(
	e expr.Expr, op string, span value.IntervalValue, at int,
) (expr.Expr, error) {
	d := value.Datum{Kind: value.Interval, V: span}
	s, err := b.apply(at, op, scalar{expr: e, at: at},
		scalar{expr: expr.Const{D: d, T: value.Of(value.Interval)}, at: at})
	return s.expr, err
}

// noNow refuses a finished plan of a view that still reads the time.
func (b *binder) noNow(n plan.Node) error {
	var fault error
	plan.Walk(n, func(n plan.Node) {
		if fault == nil && slices.ContainsFunc(n.Scalars(), ReadsNow) {
			at := 0
			if len(b.viewNows) > 0 {
				at = b.viewNows[0]
			}
			fault = b.unsupported(at, "now() in a materialized view is", temporalHint)
		}
	})
	return fault
}

// inZoneOf makes a local time on the right an instant, once a cast is off the left side that made
// a local time of now(). local: the cast was in the session's zone, else in UTC.
func (b *binder) inZoneOf(c *comparison, local bool, at int) (err error) {
	if b.opts.Settings.Zone() == nil || c.left.Type().Kind != value.TimestampTZ ||
		c.right.Type().Kind != value.Timestamp {
		return nil
	}
	right := scalar{expr: c.right, at: at}
	if local {
		c.right, err = b.castTo(right, c.left.Type(), true)
	} else {
		c.right, err = b.inUTC(right, value.TimestampTZ)
	}
	return err
}
