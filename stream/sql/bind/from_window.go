package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// windowFunctions are the window table functions with the number of intervals that each takes
// before the optional offset.
var windowFunctions = map[string]struct {
	kind      plan.WindowKind
	intervals int
}{
	"tumble": {plan.Tumble, 1}, "hop": {plan.Hop, 2}, "cumulate": {plan.Cumulate, 2},
}

// fromFunction binds TUMBLE(t, ts, size), HOP(t, ts, slide, size) and CUMULATE(t, ts, step, size),
// each with an optional offset and time zone, and SESSION(t, ts, gap [, key, ...]). The result goes
// by the name of t unless it has an alias.
func (b *binder) fromFunction(f *fromList, n *ast.RangeFunction) (*scope, error) {
	at := n.Location()
	call := functionOf(n)
	if call == nil || n.Lateral || n.Ordinality || HasItems(n.ColDefList) {
		return nil, b.unsupported(at, "this kind of function in FROM is",
			"Call it in a subquery, as in FROM (SELECT ...) AS t.")
	}
	name := LastPart(call.Funcname)
	spec, ok := windowFunctions[name]
	if !ok && name != "session" {
		return nil, b.unsupported(call.Location(), "function "+name+" in FROM is",
			"The functions in FROM are TUMBLE, HOP, CUMULATE and SESSION.")
	}
	if err := b.checkPlainCall(call); err != nil && !b.rules.Has(legacy.WindowCallSyntaxIgnored) {
		return nil, err
	}
	args := Items(call.Args)
	zoned := name == "tumble" && b.rules.Supports(feature.CalendarWindows) // a zone may come last
	switch {
	case ok && (zoned || b.rules.Supports(feature.CalendarSteps)) && len(args) == 4+spec.intervals:
	case ok && (len(args) < 2+spec.intervals || len(args) > 3+spec.intervals):
		return nil, b.errorf(call.Location(), "42883", "%s takes %d or %d arguments, not %d",
			txt.ToUpper(name), 2+spec.intervals, 3+spec.intervals, len(args))
	case !ok && len(args) < 3:
		return nil, b.errorf(call.Location(), "42883",
			"SESSION takes 3 arguments or more, not %d", len(args))
	}
	in, err := b.windowInput(args[0], name)
	if err != nil {
		return nil, err
	}
	col, err := b.windowTimeArgument(args[1], in.table, in.node, in.names)
	if err != nil {
		return nil, err
	}
	var out plan.Node
	if zoned {
		out, err = b.calendarWindow(in.node, col, args[2:])
	}
	switch {
	case out != nil || err != nil:
	case ok:
		w := &plan.Window{Input: in.node, Kind: spec.kind, TimeCol: col}
		out, err = w, b.windowSizes(w, args[2:], spec.intervals)
	default:
		s := &plan.Session{Input: in.node, TimeCol: col}
		out, err = s, b.sessionArgs(s, in, call)
	}
	if err != nil {
		return nil, err
	}
	sc, err := b.addAliased(f, out, in.table, b.windowNames(in), n.Alias, at)
	if err == nil && in.names[col] == windowTimeName {
		markInputWindowTime(sc)
	}
	return sc, err
}

// windowInput is what a window table function reads.
type windowInput struct {
	node  plan.Node
	table string
	names []string
}

// windowInput reads the first argument: a relation or WITH query by name, or a query in
// parentheses.
func (b *binder) windowInput(n ast.Node, fn string) (in windowInput, err error) {
	if sub, ok := StripParens(n).(*ast.SubLink); ok && sub.SubLinkType == ast.EXPR_SUBLINK {
		if q, ok := sub.Subselect.(*ast.SelectStmt); ok {
			if err := b.countFrom(1, n.Location()); err != nil {
				return in, err
			}
			in.node, in.names, err = b.rows(q)
			return in, err
		}
	}
	rel, err := b.windowTable(n, fn)
	if err != nil {
		return in, err
	}
	in.table = rel.RelName
	in.node, in.names, err = b.table(rel)
	return in, err
}

// sessionArgs reads the gap and the keys of a session, which follow the gap or stand in PARTITION
// BY.
func (b *binder) sessionArgs(s *plan.Session, in windowInput, call *ast.FuncCall) error {
	args := call.Args.Items
	var err error
	if s.GapMicros, err = b.sessionGap(args[2]); err != nil {
		return err
	}
	if !b.rules.Has(legacy.SessionSplitsAtGap) {
		s.GapMicros, s.Inclusive = s.GapMicros+1, true
	}
	keys := args[3:]
	for _, p := range b.raw.Clauses.Partitions {
		if p.At != call.Location() {
			continue
		}
		if b.consume(p.Keys[0].At); len(keys) > 0 {
			return b.errorf(p.Keys[0].At, stateSyntax,
				"session keys go in PARTITION BY or after the gap, not in both")
		}
		for _, k := range p.Keys {
			ref := ast.NewColumnRef(ast.NewString(k.Name))
			ref.SetLocation(k.At)
			keys = append(keys, ref)
		}
	}
	one := &fromList{}
	sc := one.addItem(in.node, in.table, in.names, call.Location())
	for _, k := range keys {
		ref, ok := k.(*ast.ColumnRef)
		if !ok {
			return b.errorf(k.Location(), stateMismatch, "the key of a session must be a column")
		}
		c, err := b.findColumn(sc, ref)
		if err != nil {
			return err
		}
		col, ok := c.expr.(expr.Column)
		if !ok && !b.rules.Has(legacy.SessionIgnoresRowKey) {
			return b.errorf(k.Location(), stateMismatch, "the key of a session must be a column")
		}
		if !ok || slices.Contains(s.PartitionBy, col.Index) {
			continue
		}
		s.PartitionBy = append(s.PartitionBy, col.Index)
	}
	return nil
}

// sessionGap evaluates the gap of a session, in microseconds.
func (b *binder) sessionGap(n ast.Node) (int64, error) {
	gap, err := b.fixedInterval(n, "the gap of a session")
	if err == nil && gap <= 0 {
		err = b.errorf(n.Location(), stateBadParameter, "the gap of a session must be positive")
	}
	return gap, err
}

// functionOf is the one function call of a FROM item, nil if it is anything else.
func functionOf(n *ast.RangeFunction) *ast.FuncCall {
	outer := Items(n.Functions)
	if n.IsRowsFrom || len(outer) != 1 {
		return nil
	}
	list, ok := outer[0].(*ast.NodeList)
	if !ok || len(list.Items) == 0 {
		return nil
	}
	call, ok := list.Items[0].(*ast.FuncCall)
	if !ok {
		return nil
	}
	return call
}

// windowTable reads the first argument as the name of a relation.
func (b *binder) windowTable(n ast.Node, fn string) (*ast.RangeVar, error) {
	if ref, ok := n.(*ast.ColumnRef); ok {
		parts, star := NameParts(ref.Fields)
		if !star && len(parts) <= 2 {
			out := &ast.RangeVar{RelName: parts[len(parts)-1]}
			if len(parts) == 2 {
				out.SchemaName = parts[0]
			}
			out.SetLocation(ref.Location())
			return out, nil
		}
	}
	return nil, b.unsupported(n.Location(), "the first argument of "+txt.ToUpper(fn)+
		" must name a relation or be a query in parentheses; anything else is",
		"Name the query with WITH.")
}

// windowTimeArgument reads the second argument, a column or DESCRIPTOR(column), as a timestamp
// column.
func (b *binder) windowTimeArgument(
	n ast.Node, table string, node plan.Node, names []string,
) (int, error) {
	if f, ok := n.(*ast.FuncCall); ok && LastPart(f.Funcname) == "descriptor" &&
		len(Items(f.Args)) == 1 {
		n = f.Args.Items[0]
	}
	at := n.Location()
	ref, ok := n.(*ast.ColumnRef)
	if !ok {
		return 0, b.errorf(at, stateMismatch, "the time of a window must be a column")
	}
	one := &fromList{}
	s, err := b.findColumn(one.addItem(node, table, names, at), ref)
	if err != nil {
		return 0, err
	}
	c, err := b.asColumn(s, at, "the time of a window")
	if err != nil {
		return 0, err
	}
	if c.T.Kind != value.Timestamp && c.T.Kind != value.TimestampTZ {
		return 0, b.errorf(at, stateMismatch,
			"the time of a window must be of type timestamp or timestamptz, not %s", c.T)
	}
	return c.Index, nil
}

// asColumn returns the column that a name has resolved to. A name can also stand for a whole row.
func (b *binder) asColumn(s scalar, at int, what string) (expr.Column, error) {
	if c, ok := s.expr.(expr.Column); !ok && !b.rules.Has(legacy.BadNamesPanic) {
		return c, b.errorf(at, stateMismatch, "%s must be a column", what)
	}
	return s.expr.(expr.Column), nil
}

// windowSizes reads the intervals and the time zone.
func (b *binder) windowSizes(w *plan.Window, args []ast.Node, intervals int) error {
	if !b.rules.Has(legacy.WindowsIgnoreZone) {
		if ok, err := b.zonedWindow(w, args, intervals); ok || err != nil {
			return err
		}
	}
	sizes := make([]int64, len(args))
	for i, n := range args {
		micros, err := b.fixedInterval(n, "the size of a window")
		if err != nil {
			return err
		}
		if i < intervals && micros <= 0 {
			return b.errorf(n.Location(), stateBadParameter, "the size of a window must be positive")
		}
		sizes[i] = micros
	}
	w.SlideMicros, w.SizeMicros = sizes[0], sizes[intervals-1]
	if w.SizeMicros%w.SlideMicros != 0 {
		return b.errorf(args[1].Location(), stateBadParameter,
			"the size of a window must be a multiple of its step")
	}
	kind := w.Input.Schema()[w.TimeCol].Type.Kind
	if len(args) > intervals {
		w.OffsetMicros = ((sizes[intervals] % w.SizeMicros) + w.SizeMicros) % w.SizeMicros
	} else if !b.rules.Has(legacy.WeeksBeginOnThursday) {
		size, err := b.constantInterval(args[intervals-1], "the size of a window")
		w.OffsetMicros = int64(b.weekOffset(size).Days) * value.MicrosPerDay
		if size.Days > 0 && w.Kind != plan.Tumble && b.opts.Settings.Zone() != nil &&
			kind == value.TimestampTZ && b.rules.Has(legacy.SpuriousZoneNotice) {
			b.legacyUTCDaysNotice()
			return err
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// constantInterval evaluates a constant interval.
func (b *binder) constantInterval(n ast.Node, what string) (v value.IntervalValue, _ error) {
	if _, named := n.(*ast.NamedArgExpr); named {
		return v, b.unsupported(n.Location(), "named arguments are", "Pass the arguments by position.")
	}
	s, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: "this place"})
	if err != nil {
		return v, err
	}
	if s, err = b.coerceUntyped(s, value.Of(value.Interval)); err != nil {
		return v, err
	}
	d, ok := b.constantOf(s.expr)
	if !ok || d.Kind != value.Interval {
		return v, b.errorf(n.Location(), stateMismatch, "%s must be a constant interval", what)
	}
	return d.V, nil
}

// maxIntervalDays limits a fixedInterval, so that adding it to a watermark cannot overflow.
const maxIntervalDays = 100_000_000

// fixedInterval evaluates a constant interval without months, which have no fixed length.
func (b *binder) fixedInterval(n ast.Node, what string) (int64, error) {
	v, err := b.constantInterval(n, what)
	if err != nil {
		return 0, err
	}
	micros, fits := v.Span().Int64()
	if v.Months != 0 || !fits {
		return 0, b.errorf(n.Location(), stateBadParameter,
			"%s must have a fixed length: no months and no years", what)
	}
	if !b.rules.Has(legacy.UnboundedIntervals) && micros > maxIntervalDays*value.MicrosPerDay {
		return 0, b.errorf(n.Location(), stateBadParameter, "%s can be at most %d days", what,
			maxIntervalDays)
	}
	return micros, nil
}
