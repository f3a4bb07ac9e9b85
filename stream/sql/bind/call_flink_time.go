package bind

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/expr"
	"weir/stream/fn/flink"
	"weir/stream/value"
)

// point checks that s is a point in time. A text is read as a timestamp.
func (x *flinkExpansion) point(s scalar) scalar {
	switch s.typ().Kind {
	case value.Timestamp, value.TimestampTZ, value.Date:
		return s
	case value.Null, value.Text:
		return x.cast(s, value.Timestamp)
	}
	return x.keep(s, x.b.errorf(s.at, value.StateUndefined,
		"%s needs a timestamp or a date, not %s", txt.ToUpper(x.name), s.typ()))
}

// local converts a point in time to a timestamp in the session's time zone.
func (x *flinkExpansion) local(s scalar) scalar {
	return x.cast(x.point(s), value.Timestamp)
}

// unit reads the name of a time unit.
func (x *flinkExpansion) unit(s scalar) string {
	c, _ := s.expr.(expr.Const)
	unit := txt.ToLower(c.D.S)
	if months, micros := flink.UnitSize(unit); months == 0 && micros == 0 {
		x.keep(s, x.b.unsupported(x.at, "this time unit of "+txt.ToUpper(x.name)+" is",
			"Use SECOND, MINUTE, HOUR, DAY, WEEK, MONTH, QUARTER or YEAR."))
	}
	return unit
}

// epoch returns the whole seconds since 1970.
func (x *flinkExpansion) epoch(s scalar) scalar {
	return x.cast(x.apply("floor", x.apply("extract", x.text("epoch"), s)), value.Int8)
}

// field binds YEAR(t), HOUR(t) and their relatives.
func (x *flinkExpansion) field(s scalar) scalar {
	field := x.name
	switch field {
	case "dayofyear":
		field = "doy"
	case "dayofmonth":
		field = "day"
	case "dayofweek":
		field = "dow"
	}
	if k := s.typ().Kind; k != value.Time && k != value.Interval {
		s = x.point(s)
	}
	switch s = x.apply("extract", x.text(field), s); field {
	case "second":
		s = x.apply("trunc", s)
	case "dow": // Sunday is 1
		s = x.apply("+", s, x.integer(1))
	}
	return x.cast(s, value.Int8)
}

// difference binds TIMESTAMPDIFF. Between two instants it counts in UTC, as Flink does.
func (x *flinkExpansion) difference(unit string, from, to scalar) scalar {
	if from.untyped() && to.typ().Kind == value.TimestampTZ { // a timestamp would drop its offset
		from = x.cast(from, value.TimestampTZ)
	} else if to.untyped() && from.typ().Kind == value.TimestampTZ {
		to = x.cast(to, value.TimestampTZ)
	}
	args := []scalar{x.text(unit), from, to}
	instants := from.typ().Kind == value.TimestampTZ && to.typ().Kind == value.TimestampTZ
	for i := 1; i < len(args); i++ {
		if instants {
			args[i] = x.inUTC(args[i], value.Timestamp)
		} else {
			args[i] = x.local(args[i])
		}
	}
	return x.flink(x.name, args...)
}

// inUTC is AT TIME ZONE 'UTC'. Unlike a cast, it means the same when it is printed and read again.
func (x *flinkExpansion) inUTC(s scalar, to value.Kind) scalar {
	return x.cast(x.apply("timezone", x.text("UTC"), s), to)
}

// add binds TIMESTAMPADD. An instant moves in UTC, as in Flink, so a day always has 24 hours.
func (x *flinkExpansion) add(unit string, count, to scalar) scalar {
	switch count.typ().Kind {
	case value.Null, value.Int2, value.Int4, value.Int8:
	default:
		return x.keep(count, x.b.errorf(count.at, value.StateUndefined,
			"TIMESTAMPADD needs an integer, not %s", count.typ()))
	}
	months, micros := flink.UnitSize(unit)
	step := x.apply("*", x.cast(count, value.Int8),
		intervalAt(x.at, value.IntervalValue{Months: months, Micros: micros}))
	switch to = x.point(to); {
	case to.typ().Kind == value.TimestampTZ && months != 0:
		return x.inUTC(x.apply("+", x.inUTC(to, value.Timestamp), step), value.TimestampTZ)
	case to.typ().Kind == value.Date && micros%value.MicrosPerDay == 0:
		return x.cast(x.apply("+", to, step), value.Date)
	}
	return x.apply("+", to, step)
}

// round binds FLOOR(t TO unit) and CEIL(t TO unit).
func (x *flinkExpansion) round(unit string, s scalar) scalar {
	s = x.point(s)
	kind := s.typ().Kind
	if kind == value.Date {
		s = x.cast(s, value.Timestamp)
	}
	step := value.IntervalValue{Days: 1}
	before := step
	months, micros := flink.UnitSize(unit)
	switch {
	case x.name != "floor" && (months != 0 || unit == "week"):
		return x.keep(s, x.b.unsupported(x.at, "CEIL to a unit longer than a day is",
			"Use FLOOR and add an interval."))
	case x.name != "floor":
		if before = (value.IntervalValue{Micros: 1}); unit != "day" {
			step = value.IntervalValue{Micros: micros}
		}
		s = x.apply("date_trunc", x.text(unit), x.apply("-", s, intervalAt(x.at, before)))
		s = x.apply("+", s, intervalAt(x.at, step))
	case unit == "week": // Flink's weeks begin on Sunday here
		s = x.apply("date_trunc", x.text(unit), x.apply("+", s, intervalAt(x.at, step)))
		s = x.apply("-", s, intervalAt(x.at, before))
	default:
		s = x.apply("date_trunc", x.text(unit), s)
	}
	return x.cast(s, kind)
}

// groupWindowName returns a name for the window of HOP or SESSION with the arguments of f. Package
// from adds the bounds of a window in GROUP BY to the scope, as two hidden columns with that name.
func (b *binder) groupWindowName(f *ast.FuncCall, sc *scope) (string, error) {
	name, _, _ := strings.Cut(calledName(f), "_")
	args, err := b.exprs(f.Args, &exprContext{scope: sc, clause: "GROUP BY"})
	if err != nil {
		return "", err
	}
	time, ok := args[0].expr.(expr.Column)
	if !ok {
		return "", b.errorf(args[0].at, stateMismatch, "the time of a window must be a column")
	}
	name += fmt.Sprintf("\x00%d", time.Index) // no identifier contains NUL
	for _, size := range args[1:] {
		if size, err = b.coerceUntyped(size, value.Of(value.Interval)); err != nil {
			return "", err
		}
		d, _ := b.constantOf(size.expr)
		micros, _ := d.V.Span().Int64()
		name += fmt.Sprintf(" %d", micros)
	}
	return name, nil
}

// groupWindowCall binds HOP, SESSION and the functions that return the bounds of a group window.
func (b *binder) groupWindowCall(
	f *ast.FuncCall, name string, c *exprContext,
) (s scalar, err error) {
	window, bound, _ := strings.Cut(name, "_")
	if window == "tumble" {
		if s, err = b.tumbleExpr(f, "tumble_end", c); err != nil {
			return s, err
		}
		return b.windowTime(s)
	}
	sc := cmp.Or(c.scope, &scope{})
	hidden, err := b.groupWindowName(f, sc)
	if err != nil {
		return s, err
	}
	b.PaySearch(len(sc.cols))
	for i, start := range sc.cols {
		switch {
		case start.name != hidden:
		case bound == "" || bound == "start":
			return start.scalar(f.Location()), nil
		default:
			if s = sc.cols[i+1].scalar(f.Location()); window == "session" { // its gap was extended
				s, err = b.apply(s.at, "-", s, intervalAt(s.at, value.IntervalValue{Micros: 1}))
			}
			if err != nil || bound == "end" {
				return s, err
			}
			return b.windowTime(s)
		}
	}
	return s, b.errorf(f.Location(), stateGrouping,
		"%s needs GROUP BY %s with the same arguments", txt.ToUpper(name), txt.ToUpper(window))
}
