package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Window binds OVER w, OVER (...) or an element of WINDOW.
func (b *Binder) Window(
	d *ast.WindowDef, known *expression.WindowCalls, c *expression.Context,
) (*expression.BoundWindow, error) {
	out := &expression.BoundWindow{Frame: plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}}}
	if d.Refname != "" {
		b.PaySearch(len(known.Named))
		base := known.Find(d.Refname)
		if base == nil {
			return nil, b.Errorf(d.Location(), scope.StateNoObject, "window %q does not exist", d.Refname)
		}
		b.Times(4, func() {
			b.PayExpr(base.Partition...)
			for _, o := range base.Order {
				b.PayExpr(o.Expr)
			}
		})
		if d.Name == "" && !b.parenthesised(d) {
			return base, nil
		}
		if err := b.checkInheritance(d, base); err != nil {
			return nil, err
		}
		out.WindowSpec = base.WindowSpec
	}
	inner := *c
	inner.Clause, inner.Windows = "window definitions", nil
	parts, err := b.Exprs(d.PartitionClause, &inner)
	if err != nil {
		return nil, err
	}
	for _, s := range parts {
		if s, err = b.DefaultToText(s); err != nil {
			return nil, err
		}
		out.Partition = append(out.Partition, s.Expr)
	}
	order, err := b.orderExprs(d.OrderClause, &inner)
	if err != nil {
		return nil, err
	}
	if order != nil {
		out.Order = order
	}
	return out, b.frame(out, d)
}

// parenthesised distinguishes OVER (w) from OVER w, for which the grammar builds the same tree.
func (b *Binder) parenthesised(d *ast.WindowDef) bool {
	i := d.Location() - b.Raw.Offset
	return i >= 0 && i < len(b.Raw.Text) && b.Raw.Text[i] == '('
}

// checkInheritance checks that window d may extend the named window base.
func (b *Binder) checkInheritance(d *ast.WindowDef, base *expression.BoundWindow) error {
	at := d.Location()
	switch {
	case scope.HasItems(d.PartitionClause):
		return b.Errorf(at, scope.StateWindowing, "cannot override PARTITION BY clause of window %q",
			d.Refname)
	case scope.HasItems(d.OrderClause) && base.Order != nil:
		return b.Errorf(at, scope.StateWindowing, "cannot override ORDER BY clause of window %q",
			d.Refname)
	case base.Framed:
		e := b.Errorf(at, scope.StateWindowing, "cannot copy window %q because it has a frame clause",
			d.Refname)
		if d.Name == "" && !scope.HasItems(d.OrderClause) && d.FrameOptions == ast.FRAMEOPTION_DEFAULTS {
			e.Hint = "Omit the parentheses in this OVER clause."
		}
		return e
	}
	return nil
}

// frame binds the frame clause of a window.
func (b *Binder) frame(w *expression.BoundWindow, d *ast.WindowDef) error {
	opts := d.FrameOptions
	has := func(flag int) bool { return opts&flag != 0 }
	if w.Framed = has(ast.FRAMEOPTION_NONDEFAULT); !w.Framed {
		return nil
	}
	f := &w.Frame
	f.Start.Kind = boundKind(has(ast.FRAMEOPTION_START_UNBOUNDED_PRECEDING),
		has(ast.FRAMEOPTION_START_OFFSET_PRECEDING), has(ast.FRAMEOPTION_START_CURRENT_ROW),
		has(ast.FRAMEOPTION_START_OFFSET_FOLLOWING))
	f.End.Kind = boundKind(false, has(ast.FRAMEOPTION_END_OFFSET_PRECEDING),
		has(ast.FRAMEOPTION_END_CURRENT_ROW), has(ast.FRAMEOPTION_END_OFFSET_FOLLOWING))
	switch {
	case has(ast.FRAMEOPTION_ROWS):
		f.Mode = plan.FrameRows
	case has(ast.FRAMEOPTION_GROUPS):
		f.Mode = plan.FrameGroups
		if len(w.Order) == 0 {
			return b.Errorf(d.Location(), scope.StateWindowing, "GROUPS mode requires an ORDER BY clause")
		}
	case has(ast.FRAMEOPTION_START_OFFSET|ast.FRAMEOPTION_END_OFFSET) && len(w.Order) != 1:
		return b.Errorf(d.Location(), scope.StateWindowing,
			"RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column")
	}
	switch {
	case has(ast.FRAMEOPTION_EXCLUDE_CURRENT_ROW):
		f.Exclude = plan.ExcludeRow
	case has(ast.FRAMEOPTION_EXCLUDE_GROUP):
		f.Exclude = plan.ExcludeGroup
	case has(ast.FRAMEOPTION_EXCLUDE_TIES):
		f.Exclude = plan.ExcludeTies
	}
	var err error
	if has(ast.FRAMEOPTION_START_OFFSET) {
		if f.Start.Offset, err = b.frameOffset(w, d.StartOffset, "starting"); err != nil {
			return err
		}
	}
	if has(ast.FRAMEOPTION_END_OFFSET) {
		f.End.Offset, err = b.frameOffset(w, d.EndOffset, "ending")
	}
	return err
}

func boundKind(unbounded, preceding, current, following bool) plan.BoundKind {
	switch {
	case unbounded:
		return plan.UnboundedPreceding
	case preceding:
		return plan.Preceding
	case current:
		return plan.CurrentRow
	case following:
		return plan.Following
	}
	return plan.UnboundedFollowing
}

// frameOffset evaluates the constant offset of a frame bound.
func (b *Binder) frameOffset(
	w *expression.BoundWindow, n ast.Node, end string,
) (value.Datum, error) {
	mode := [...]string{"RANGE", "ROWS", "GROUPS"}[w.Frame.Mode]
	if parse.IsNil(n) {
		return value.Datum{}, b.Errorf(0, scope.StateSyntax, "an expression is missing")
	}
	at := n.Location()
	s, err := b.Expr(n, &expression.Context{Scope: &scope.Scope{}, Clause: mode, InOver: true})
	if err != nil {
		if e := b.AsError(err); e.SQLState == scope.StateNoColumn || e.SQLState == scope.StateNoTable {
			return value.Datum{}, b.Errorf(at, scope.StateBadReference,
				"argument of %s must not contain variables", mode)
		}
		return value.Datum{}, err
	}
	want := value.Int8
	if w.Frame.Mode == plan.FrameRange {
		if want, err = b.rangeOffset(w.Order[0].Expr.Type(), s); err != nil {
			return value.Datum{}, err
		}
	}
	e, err := b.CoerceAssign(s, value.Of(want))
	if err != nil {
		return value.Datum{}, err
	}
	d, ok := b.ConstantOf(e)
	if d.IsNull() && b.Options.Args == nil && len(b.Params) > 0 { // a parameter without a value
		if want == value.Interval {
			return value.NewInterval(value.IntervalValue{}), nil
		}
		return value.Datum{Kind: want}, nil
	}
	switch {
	case !ok:
		return d, b.Errorf(at, scope.StateBadReference, "argument of %s must be a constant", mode)
	case d.IsNull():
		return d, b.Errorf(at, "22004", "frame %s offset must not be null", end)
	case negativeDistance(d) && w.Frame.Mode == plan.FrameRange:
		return d, b.Errorf(at, scope.StateBadFrame,
			"invalid preceding or following size in window function")
	case negativeDistance(d):
		return d, b.Errorf(at, scope.StateBadFrame, "frame %s offset must not be negative", end)
	}
	return d, nil
}

// rangeOffset returns the kind of the offsets of a RANGE frame whose sort key has type key.
func (b *Binder) rangeOffset(key value.Type, s scope.Scalar) (value.Kind, error) {
	want := value.Null
	switch k := key.Kind; k {
	case value.Int2, value.Int4, value.Int8:
		want = value.Int8
	case value.Float4, value.Float8:
		want = value.Float8
	case value.Numeric:
		want = value.Numeric
	case value.Date, value.Time, value.Timestamp, value.TimestampTZ, value.Interval:
		want = value.Interval
	default:
		return want, b.Unsupported(s.At,
			"RANGE with offset PRECEDING/FOLLOWING for column type "+key.String()+" is", "")
	}
	if !s.Untyped() && !library.ImplicitlyCastable(s.Type(), value.Of(want)) {
		e := b.Errorf(s.At, scope.StateUnsupported, "RANGE with offset PRECEDING/FOLLOWING is not "+
			"supported for column type %s and offset type %s", key, s.Type())
		e.Hint = "Cast the offset value to an appropriate type."
		return want, e
	}
	return want, nil
}

func negativeDistance(d value.Datum) bool {
	switch d.Kind.Class() {
	case value.ClassInterval:
		return d.V.Span().Cmp(value.Int128FromInt64(0)) < 0
	case value.ClassInt:
		return d.I < 0
	}
	zero, err := value.Parse("0", value.Of(d.Kind))
	if err != nil {
		return false
	}
	return value.Compare(d, zero) < 0 || d.Kind.Class() == value.ClassFloat && d.F != d.F
}
