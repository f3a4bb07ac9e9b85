package call

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/flink"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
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

// CallsFlink reports whether f calls a function of Flink. A user-defined function of the same name
// takes precedence, because PostgreSQL would call it.
func (b *Binder) CallsFlink(f *ast.FuncCall) bool {
	name, n := scope.CalledName(f), len(scope.Items(f.Args))
	arity, ok := flinkArities[name]
	return ok && arity[0] <= n && n <= arity[1] && b.KnowsFlink() && !b.userDefined(name)
}

func (b *Binder) userDefined(name string) bool { return len(b.Candidates(b.Catalog, "", name)) > 0 }

// flinkCall binds a call for which CallsFlink holds.
func (b *Binder) flinkCall(
	f *ast.FuncCall, name string, c *expression.Context,
) (scope.Scalar, error) {
	at, list := f.Location(), scope.Items(f.Args)
	if err := b.NeedsFlink(at, strings.ToUpper(name)); err != nil {
		return scope.Scalar{}, err
	}
	switch window, _, _ := strings.Cut(name, "_"); {
	case window == "tumble" || window == "hop" || window == "session":
		return b.groupWindowCall(f, name, c)
	case name == "if":
		when := ast.NewCaseWhen(list[0], list[1])
		e := ast.NewCaseExpr(0, nil, ast.NewNodeList(when), list[2])
		when.SetLocation(at)
		e.SetLocation(at)
		return b.Expr(e, c)
	case name == "ifnull":
		e := ast.NewCoalesceExpr(0, f.Args)
		e.SetLocation(at)
		return b.Expr(e, c)
	case name == "proctime":
		return b.proctime(at, c)
	}
	x := &expansion{b: b, at: at, name: name}
	var args []scope.Scalar
	for i, n := range list {
		if ref, ok := n.(*ast.ColumnRef); ok && i == 0 && strings.HasPrefix(name, "timestamp") {
			args = append(args, x.text(scope.LastPart(ref.Fields))) // the unit is a keyword
			continue
		}
		s, err := b.Expr(scope.ExprString(n), c)
		if err != nil {
			return scope.Scalar{}, err
		}
		args = append(args, s)
	}
	if name == "unix_timestamp" && len(args) == 0 {
		return x.result(x.epoch(x.keep(b.blockTime(value.TimestampTZ, at, c))))
	}
	return x.result(x.expand(args))
}

// expand expresses a function whose arguments are ordinary values.
func (x *expansion) expand(args []scope.Scalar) scope.Scalar {
	withDefault := func(i int, otherwise scope.Scalar) scope.Scalar {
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
func (x *expansion) truncate(s, digits scope.Scalar) scope.Scalar {
	kind := s.Type().Kind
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
func (b *Binder) proctime(at int, c *expression.Context) (scope.Scalar, error) {
	const column = "weir_time"
	if c.Scope != nil && c.Scope.HasColumn(column) {
		ref := ast.NewColumnRef(ast.NewString(column))
		ref.SetLocation(at)
		return b.Expr(ref, c)
	}
	if b.InView || b.InPlainView {
		return scope.Scalar{}, b.Unsupported(at, "PROCTIME() in a view without a stream in FROM is",
			"Call it in the query that reads the stream, or declare a column AS PROCTIME().")
	}
	now, err := b.blockTime(value.TimestampTZ, at, c)
	if err == nil && b.InDefault {
		now.Expr = scope.Proctime(now.Expr)
	}
	return now, err
}

// flinkTimestamp binds to_timestamp of one text, which PostgreSQL lacks. It also warns about a
// pattern of Java in the form with two arguments, which keeps PostgreSQL's meaning.
func (b *Binder) flinkTimestamp(at int, args []scope.Scalar) (_ scope.Scalar, ok bool, _ error) {
	if !b.Options.FlinkSQL || len(args) == 0 {
		return scope.Scalar{}, false, nil
	}
	last := args[len(args)-1]
	literal, _ := last.Expr.(expr.Const)
	text := literal.D.S
	if len(args) == 2 && strings.Contains(text, "HH") && strings.Contains(text, "mm") &&
		strings.Contains(text, "MM") {
		b.Notice("01000", "to_timestamp takes PostgreSQL's patterns, in which mm is the month",
			"Use parse_timestamp for a pattern of Flink.")
	}
	isDate := last.Untyped() && len(text) >= 10 && text[4] == '-' && text[7] == '-'
	if len(args) != 1 || !isDate && last.Type().Kind != value.Text || b.userDefined("to_timestamp") {
		return scope.Scalar{}, false, nil
	}
	x := &expansion{b: b, at: at, name: "to_timestamp"}
	s, err := x.result(x.local(last))
	return s, true, err
}

// expansion builds the expression for a call of a Flink function. It keeps the first error, after
// which its methods do nothing.
type expansion struct {
	b    *Binder
	at   int
	name string
	err  error
}

func (x *expansion) result(s scope.Scalar) (scope.Scalar, error) {
	return scope.Scalar{Expr: s.Expr, At: x.at}, x.err
}

func (x *expansion) keep(s scope.Scalar, err error) scope.Scalar {
	if x.err == nil {
		x.err = err
	}
	if x.err != nil {
		return scope.Scalar{Expr: expr.Const{}}
	}
	return s
}

func (x *expansion) text(s string) scope.Scalar {
	return scope.Scalar{Expr: expr.Const{D: value.NewText(s), T: scope.TextType}, At: x.at}
}

func (x *expansion) integer(n int32) scope.Scalar {
	return scope.Scalar{Expr: expr.Const{D: value.NewInt4(n), T: scope.Int4Type}, At: x.at}
}

func (x *expansion) apply(name string, args ...scope.Scalar) scope.Scalar {
	if x.err != nil {
		return x.keep(scope.Scalar{}, nil)
	}
	return x.keep(x.b.Apply(x.at, name, args...))
}

func (x *expansion) flink(name string, args ...scope.Scalar) scope.Scalar {
	if x.err != nil {
		return x.keep(scope.Scalar{}, nil)
	}
	return x.keep(x.b.ApplyFlink(x.at, name, args...))
}

func (x *expansion) cast(s scope.Scalar, to value.Kind) scope.Scalar {
	if x.err != nil || s.Type().Kind == to {
		return s
	}
	e, err := x.b.CoerceImplicit(s, value.Of(to))
	return x.keep(scope.Scalar{Expr: e, At: s.At}, err)
}

// again accounts for a second use of an argument.
func (x *expansion) again(s scope.Scalar) scope.Scalar { return x.keep(s, x.b.CountRepeat(s)) }

// checked validates a pattern, if it is a constant.
func (x *expansion) checked(pattern scope.Scalar, check func(string) *value.Error) scope.Scalar {
	if c, ok := pattern.Expr.(expr.Const); ok && c.D.Kind == value.Text {
		x.b.Pay(2 * len(c.D.S))
		if err := check(c.D.S); err != nil {
			return x.keep(pattern, x.b.At(pattern.At, err))
		}
	}
	return pattern
}

// matches binds REGEXP, which is NULL only if an argument is.
func (x *expansion) matches(text, pattern scope.Scalar) scope.Scalar {
	text, bindText := x.b.Share(text)
	pattern, bindPattern := x.b.Share(pattern)
	found := x.apply("is_not_null", x.extract(text, pattern, x.integer(0)))
	length := x.apply("+", x.apply("length", x.again(text)), x.apply("length", x.again(pattern)))
	s := x.apply("=", found, x.apply(">=", length, x.integer(0)))
	s.Expr = bindText(bindPattern(s.Expr))
	return s
}

func (x *expansion) extract(text, pattern, group scope.Scalar) scope.Scalar {
	return x.flink("regexp_extract", text, x.checked(pattern, func(p string) *value.Error {
		steps, err := flink.CheckRegexp(p)
		x.b.Pay(steps)
		return err
	}), group)
}
