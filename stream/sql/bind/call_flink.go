package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/flink"
	"weir/stream/value"
)

// flinkArities has the least and the greatest number of arguments of each function of Flink.
// PostgreSQL's floor, ceil and to_date take other numbers.
var flinkArities = map[string][2]int{
	"if": {3, 3}, "ifnull": {2, 2}, "proctime": {0, 0},
	"regexp_extract": {2, 3}, "regexp": {2, 2}, "split_index": {3, 3}, "instr": {2, 2},
	"locate": {2, 2}, "truncate": {1, 2},
	"timestampdiff": {3, 3}, "timestampadd": {3, 3}, "floor": {2, 2}, "ceil": {2, 2},
	"ceiling": {2, 2}, "date_format": {2, 2}, "parse_timestamp": {2, 2}, "to_date": {1, 1},
	"to_timestamp_ltz": {1, 2}, "from_unixtime": {1, 2}, "unix_timestamp": {0, 2},
	"year": {1, 1}, "quarter": {1, 1}, "month": {1, 1}, "week": {1, 1}, "dayofyear": {1, 1},
	"dayofmonth": {1, 1}, "dayofweek": {1, 1}, "hour": {1, 1}, "minute": {1, 1}, "second": {1, 1},

	"tumble_rowtime": {2, 2}, "tumble_proctime": {2, 2},
	"hop": {3, 3}, "hop_start": {3, 3}, "hop_end": {3, 3}, "hop_rowtime": {3, 3},
	"hop_proctime": {3, 3}, "session": {2, 2}, "session_start": {2, 2}, "session_end": {2, 2},
	"session_rowtime": {2, 2}, "session_proctime": {2, 2},
}

// callsFlink reports whether f calls a function of Flink. A user-defined function of the same name
// takes precedence, because PostgreSQL would call it.
func (b *binder) callsFlink(f *ast.FuncCall) bool {
	name, n := calledName(f), len(Items(f.Args))
	arity, ok := flinkArities[name]
	return ok && arity[0] <= n && n <= arity[1] && b.knowsFlink() && !b.userDefined(name)
}

func (b *binder) userDefined(name string) bool { return len(b.candidates(b.catalog, "", name)) > 0 }

// flinkCall binds a call for which callsFlink holds.
func (b *binder) flinkCall(
	f *ast.FuncCall, name string, c *exprContext,
) (scalar, error) {
	at, list := f.Location(), Items(f.Args)
	if err := b.needsFlink(at, txt.ToUpper(name)); err != nil {
		return scalar{}, err
	}
	switch window, _, _ := strings.Cut(name, "_"); {
	case window == "tumble" || window == "hop" || window == "session":
		return b.groupWindowCall(f, name, c)
	case name == "if":
		when := ast.NewCaseWhen(list[0], list[1])
		e := ast.NewCaseExpr(0, nil, ast.NewNodeList(when), list[2])
		when.SetLocation(at)
		e.SetLocation(at)
		return b.bindExpr(e, c)
	case name == "ifnull":
		e := ast.NewCoalesceExpr(0, f.Args)
		e.SetLocation(at)
		return b.bindExpr(e, c)
	case name == "proctime":
		return b.proctime(at, c)
	}
	x := &flinkExpansion{b: b, at: at, name: name}
	var args []scalar
	for i, n := range list {
		if ref, ok := n.(*ast.ColumnRef); ok && i == 0 && strings.HasPrefix(name, "timestamp") {
			args = append(args, x.text(LastPart(ref.Fields))) // the unit is a keyword
			continue
		}
		s, err := b.bindExpr(exprString(n), c)
		if err != nil {
			return scalar{}, err
		}
		args = append(args, s)
	}
	if name == "unix_timestamp" && len(args) == 0 {
		return x.result(x.epoch(x.keep(b.blockTime(value.TimestampTZ, at, c))))
	}
	return x.result(x.expand(args))
}

// expand expresses a function whose arguments are ordinary values.
func (x *flinkExpansion) expand(args []scalar) scalar {
	withDefault := func(i int, otherwise scalar) scalar {
		if i < len(args) {
			return args[i]
		}
		return otherwise
	}
	const standard = "yyyy-MM-dd HH:mm:ss"
	switch x.name {
	case "regexp_extract":
		return x.extract(args[0], args[1], withDefault(2, x.integer(0)))
	case "regexp":
		return x.matches(args[0], args[1])
	case "split_index":
		return x.flink(x.name, args...)
	case "instr":
		return x.apply("position", args[0], args[1])
	case "locate":
		return x.apply("position", args[1], args[0])
	case "truncate":
		return x.truncate(args[0], withDefault(1, x.integer(0)))
	case "timestampdiff":
		return x.difference(x.unit(args[0]), args[1], args[2])
	case "timestampadd":
		return x.add(x.unit(args[0]), args[1], args[2])
	case "floor", "ceil", "ceiling":
		return x.round(x.unit(args[1]), args[0])
	case "date_format":
		return x.flink(x.name, x.local(args[0]), x.checked(args[1], flink.CheckFormat))
	case "parse_timestamp":
		return x.flink(x.name, args[0], x.checked(args[1], flink.CheckParse))
	case "to_date":
		return x.cast(x.local(args[0]), value.Date)
	case "to_timestamp_ltz":
		return x.flink(x.name, args[0], withDefault(1, x.integer(3)))
	case "from_unixtime":
		return x.flink("date_format", x.local(x.flink("to_timestamp_ltz", args[0], x.integer(0))),
			x.checked(withDefault(1, x.text(standard)), flink.CheckFormat))
	case "unix_timestamp":
		pattern := x.checked(withDefault(1, x.text(standard)), flink.CheckParse)
		return x.epoch(x.cast(x.flink("parse_timestamp", args[0], pattern), value.TimestampTZ))
	}
	return x.field(args[0])
}

// truncate binds TRUNCATE, whose result has the type of its argument.
func (x *flinkExpansion) truncate(s, digits scalar) scalar {
	kind := s.typ().Kind
	if kind.Class() == value.ClassFloat {
		return x.cast(x.flink(x.name, x.cast(s, value.Float8), digits), kind)
	}
	if s = x.apply("trunc", x.cast(s, value.Numeric), digits); kind.IsInteger() {
		return x.cast(s, kind)
	}
	return s
}

// proctime binds PROCTIME(). For a row of a stream it is the time of the row's block, so that a
// view gives the same result whenever it is computed.
func (b *binder) proctime(at int, c *exprContext) (scalar, error) {
	const column = "weir_time"
	if c.scope != nil && c.scope.hasColumn(column) {
		ref := ast.NewColumnRef(ast.NewString(column))
		ref.SetLocation(at)
		return b.bindExpr(ref, c)
	}
	if b.inView || b.inPlainView {
		return scalar{}, b.unsupported(at, "PROCTIME() in a view without a stream in FROM is",
			"Call it in the query that reads the stream, or declare a column AS PROCTIME().")
	}
	now, err := b.blockTime(value.TimestampTZ, at, c)
	if err == nil && b.inDefault {
		now.expr = proctime(now.expr)
	}
	return now, err
}

// flinkTimestamp binds to_timestamp of one text, which PostgreSQL lacks. It also rejects a
// pattern of Java in the form with two arguments, which has PostgreSQL's meaning.
func (b *binder) flinkTimestamp(at int, args []scalar) (_ scalar, ok bool, _ error) {
	if !b.rules.Supports(feature.FlinkSQL) || len(args) == 0 {
		return scalar{}, false, nil
	}
	last := args[len(args)-1]
	literal, _ := last.expr.(expr.Const)
	text := literal.D.S
	if len(args) == 2 && strings.Contains(text, "HH") && strings.Contains(text, "mm") &&
		strings.Contains(text, "MM") {
		b.legacyPatternNotice()
		if err := b.refuseMisread(legacy.FlinkSpellingsMisread, at,
			"a pattern of to_timestamp with both MM and mm, which is the month too, is",
			"Write MI for the minute, or use parse_timestamp for a pattern of Flink."); err != nil {
			return scalar{}, true, err
		}
	}
	isDate := last.untyped() && len(text) >= 10 && text[4] == '-' && text[7] == '-'
	if len(args) != 1 || !isDate && last.typ().Kind != value.Text || b.userDefined("to_timestamp") {
		return scalar{}, false, nil
	}
	x := &flinkExpansion{b: b, at: at, name: "to_timestamp"}
	s, err := x.result(x.local(last))
	return s, true, err
}

// flinkExpansion builds the expression for a call of a Flink function. It keeps the first error,
// after which its methods do nothing.
type flinkExpansion struct {
	b    *binder
	at   int
	name string
	err  error
}

func (x *flinkExpansion) result(s scalar) (scalar, error) {
	return scalar{expr: s.expr, at: x.at}, x.err
}

func (x *flinkExpansion) keep(s scalar, err error) scalar {
	if x.err == nil {
		x.err = err
	}
	if x.err != nil {
		return scalar{expr: expr.Const{}}
	}
	return s
}

func (x *flinkExpansion) text(s string) scalar {
	return scalar{expr: expr.Const{D: value.NewText(s), T: textType}, at: x.at}
}

func (x *flinkExpansion) integer(n int32) scalar {
	return scalar{expr: expr.Const{D: value.NewInt4(n), T: int4Type}, at: x.at}
}

func (x *flinkExpansion) apply(name string, args ...scalar) scalar {
	if x.err != nil {
		return x.keep(scalar{}, nil)
	}
	return x.keep(x.b.apply(x.at, name, args...))
}

func (x *flinkExpansion) flink(name string, args ...scalar) scalar {
	if x.err != nil {
		return x.keep(scalar{}, nil)
	}
	return x.keep(x.b.applyFlink(x.at, name, args...))
}

func (x *flinkExpansion) cast(s scalar, to value.Kind) scalar {
	if x.err != nil || s.typ().Kind == to {
		return s
	}
	e, err := x.b.coerceImplicit(s, value.Of(to))
	return x.keep(scalar{expr: e, at: s.at}, err)
}

// again accounts for a second use of an argument.
func (x *flinkExpansion) again(s scalar) scalar { return x.keep(s, x.b.countRepeat(s)) }

// checked validates a pattern, if it is a constant.
func (x *flinkExpansion) checked(pattern scalar, check func(string) *value.Error) scalar {
	if c, ok := pattern.expr.(expr.Const); ok && c.D.Kind == value.Text {
		x.b.Pay(2 * len(c.D.S))
		if err := check(c.D.S); err != nil {
			return x.keep(pattern, x.b.positioned(pattern.at, err))
		}
	}
	return pattern
}

// matches binds REGEXP, which is NULL only if an argument is.
func (x *flinkExpansion) matches(text, pattern scalar) scalar {
	text, bindText := x.b.share(text)
	pattern, bindPattern := x.b.share(pattern)
	found := x.apply("is_not_null", x.extract(text, pattern, x.integer(0)))
	length := x.apply("+", x.apply("length", x.again(text)), x.apply("length", x.again(pattern)))
	s := x.apply("=", found, x.apply(">=", length, x.integer(0)))
	s.expr = bindText(bindPattern(s.expr))
	return s
}

func (x *flinkExpansion) extract(text, pattern, group scalar) scalar {
	return x.flink("regexp_extract", text, x.checked(pattern, func(p string) *value.Error {
		steps, err := flink.CheckRegexp(p, x.b.rules.Supports(feature.ExtendedArguments))
		x.b.Pay(steps)
		return err
	}), group)
}
