package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

// gapFill collects the calls of TimescaleDB's time_bucket_gapfill, locf and interpolate in a block.
type gapFill struct {
	where ast.Node // the block's WHERE clause, which can imply start and finish

	at            int
	shape         tumble
	time, bucket  expr.Expr // nil until time_bucket_gapfill is called
	start, finish expr.Expr // the range to fill, without finish; nil for an open end
	fills         []gapValue

	node plan.Node // the result of fillGaps; the subqueries below it have been joined
}

// gapValue is a call of locf or interpolate. Its result is a placeholder column from fillBase on.
type gapValue struct {
	name      string
	at        int
	arg       expr.Expr
	skipNulls bool
}

// gapParameters are the parameters of the functions, under TimescaleDB's names.
var gapParameters = map[string][]string{
	"time_bucket_gapfill": {"bucket_width", "ts", "timezone", "start", "finish"},
	"locf":                {"value", "prev", "treat_null_as_missing"},
	"interpolate":         {"value", "prev", "next"},
}

// TimescaleDB counts buckets from Monday, 2000-01-03, and months from 2000-01-01.
var (
	bucketOrigin = value.IntervalValue{Days: 10959}
	monthOrigin  = value.IntervalValue{Months: 360}
)

// fillsGapsWith reports whether name calls one of the functions in gapParameters.
func (b *binder) fillsGapsWith(name string) bool {
	return gapParameters[name] != nil && b.rules.Supports(feature.GapFill) && !b.userDefined(name)
}

// gapCall binds a call for which fillsGapsWith holds.
func (b *binder) gapCall(f *ast.FuncCall, name string, c *exprContext) (scalar, error) {
	at, bucket := f.Location(), name == "time_bucket_gapfill"
	if c.scope == nil || c.scope.gaps == nil ||
		!bucket && (c.aggregates == nil || c.inAggregate || c.clause == "HAVING") {
		return scalar{}, b.errorf(at, stateGrouping, "%s is not allowed here", name)
	}
	args, err := b.gapArguments(f, name)
	switch {
	case err != nil:
		return scalar{}, err
	case bucket:
		return b.gapBucket(args, at, c)
	case args[1] != nil || name == "interpolate" && args[2] != nil:
		return scalar{}, b.unsupported(at, "the arguments prev and next of "+name+" are",
			"Give start and finish, and let WHERE keep the rows around them.")
	}
	inner := *c
	inner.windows, inner.sets, inner.clause = nil, nil, name
	s, err := b.bindExpr(args[0], &inner)
	if err == nil {
		s, err = b.fillOperand(s, name)
	}
	if err != nil {
		return scalar{}, err
	}
	if slices.ContainsFunc(expr.Columns(s.expr), func(col int) bool { return col >= fillBase }) {
		return scalar{}, b.errorf(at, stateGrouping, "calls of locf and interpolate cannot be nested")
	}
	call, g := gapValue{name: name, at: at, arg: s.expr}, c.scope.gaps
	if args[2] != nil {
		flag, err := b.gapConstant(args[2], boolType)
		d, ok := b.constantOf(cmp.Or[expr.Expr](flag, expr.Const{}))
		if err != nil || !ok {
			return scalar{}, b.errorf(at, stateMismatch, "treat_null_as_missing must be TRUE or FALSE")
		}
		call.skipNulls = d.I != 0
	}
	i := slices.IndexFunc(g.fills, func(old gapValue) bool {
		return b.equal(old.arg, call.arg) && old.name == name && old.skipNulls == call.skipNulls
	})
	if i < 0 {
		i, g.fills = len(g.fills), append(g.fills, call)
	}
	return scalar{expr: ColumnAt(fillBase+i, s.typ()), at: at, varchar: s.varchar}, nil
}

// fillOperand converts the argument of locf or interpolate to the type of the result.
func (b *binder) fillOperand(s scalar, name string) (_ scalar, err error) {
	if s, err = b.defaultToText(s); err != nil || name == "locf" {
		return s, err
	}
	k := s.typ().Kind
	if !k.IsInteger() && k != value.Numeric && k != value.Float4 && k != value.Float8 {
		return s, b.errorf(s.at, value.StateUndefined, "function interpolate(%s) does not exist", s.typ())
	}
	s.expr, err = b.castTo(s, value.Of(k), true) // a value in between can have more digits
	return s, err
}

// gapArguments returns the arguments of a call in the order of gapParameters, with nil for those
// that are omitted or NULL.
func (b *binder) gapArguments(f *ast.FuncCall, name string) ([]ast.Node, error) {
	params, list := gapParameters[name], Items(f.Args)
	args, required := make([]ast.Node, len(params)), 1
	unknown := b.errorf(f.Location(), value.StateUndefined, "function %s does not exist", name)
	unknown.Hint = "Its parameters are " + quotedList(params) + "."
	if name == "time_bucket_gapfill" {
		required = 2
	}
	next := 0
	for _, n := range list {
		at := next
		if arg, ok := n.(*ast.NamedArgExpr); ok {
			at, n, next = slices.Index(params, arg.Name), arg.Arg, len(params)
		} else if at == 2 && required == 2 && len(list) < len(params) && !b.isZoneName(n) {
			at++
		}
		if next = max(next, at+1); at < 0 || at >= len(params) || args[at] != nil {
			return nil, unknown
		}
		if c, ok := n.(*ast.A_Const); !ok || !c.Isnull {
			args[at] = n
		}
	}
	if slices.Contains(args[:required], nil) {
		return nil, unknown
	}
	return args, nil
}

// isZoneName reports whether an argument is a constant that names a time zone.
func (b *binder) isZoneName(n ast.Node) bool {
	s, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: "this place"})
	if err != nil {
		return false
	}
	d, ok := b.constantOf(s.expr)
	return ok && d.Kind == value.Text && times.CheckZone(d.S) == nil
}

// gapBucket binds time_bucket_gapfill(bucket_width, ts [, timezone] [, start, finish]), whose value
// is the start of the bucket.
func (b *binder) gapBucket(args []ast.Node, at int, c *exprContext) (_ scalar, err error) {
	call := gapFill{at: at, shape: tumble{offset: bucketOrigin, hasOffset: true}}
	if call.shape.size, err = b.constantInterval(args[0], "the width of a bucket"); err != nil {
		return scalar{}, err
	}
	if call.shape.size.Months != 0 {
		call.shape.offset = monthOrigin
	}
	ts, err := b.bindExpr(args[1], c)
	if err != nil {
		return scalar{}, err
	}
	t := value.Of(ts.typ().Kind)
	if !isTime(t) {
		return scalar{}, b.errorf(ts.at, stateMismatch,
			"the time of a bucket must be of type timestamp or timestamptz, not %s", ts.typ())
	}
	if args[2] != nil {
		shape, err := b.tumbleShape([]ast.Node{args[0], args[0], args[2]})
		if call.shape.zone = shape.zone; err != nil {
			return scalar{}, err
		}
	}
	for i, end := range [...]*expr.Expr{&call.start, &call.finish} {
		if *end, err = b.gapConstant(args[3+i], t); err != nil {
			return scalar{}, err
		}
	}
	bound, err := b.calendarBound(times.WindowStart, call.shape, ts.expr, at)
	if err != nil {
		return scalar{}, err
	}
	bucket := *bound.(*expr.Call)
	bucket.T = t // without the precision of the time
	g := c.scope.gaps
	same := func(x, y expr.Expr) bool {
		return x == nil && y == nil || x != nil && y != nil && b.equal(x, y)
	}
	if g.bucket != nil && !(same(g.bucket, &bucket) && same(g.start, call.start) &&
		same(g.finish, call.finish)) {
		return scalar{}, b.errorf(at, stateGrouping,
			"all calls of time_bucket_gapfill in a query must have the same arguments")
	}
	call.where, call.fills, call.time, call.bucket = g.where, g.fills, ts.expr, &bucket
	*g = call
	return scalar{expr: g.bucket, at: at}, nil
}

// gapConstant binds an argument that is the same for all rows, and returns nil if n is nil.
func (b *binder) gapConstant(n ast.Node, t value.Type) (expr.Expr, error) {
	if n == nil {
		return nil, nil
	}
	const clause = "the range of time_bucket_gapfill"
	s, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: clause})
	if err != nil {
		return nil, err
	}
	if expr.Draws(s.expr) {
		return nil, b.unsupported(s.at, "a volatile function in "+clause+" is",
			"Compute the value in the client, and pass it as a constant or a parameter.")
	}
	return b.coerceImplicit(s, t)
}

// inferGapRange takes an omitted start or finish from the comparisons of the time in WHERE.
func (b *binder) inferGapRange(sc *scope) error {
	g := sc.gaps
	for _, end := range [...]struct {
		bound             *expr.Expr
		op, other, narrow string
	}{{&g.start, ">", "<", "greatest"}, {&g.finish, "<", ">", "least"}} {
		if *end.bound != nil {
			continue
		}
		x := &flinkExpansion{b: b, at: g.at}
		var varying ast.Node
		eachComparison(g.where, func(left ast.Node, op string, right ast.Node) {
			switch {
			case op[:1] == end.op && b.isGapTime(sc, left):
			case op[:1] == end.other && b.isGapTime(sc, right):
				right = left
			default:
				return
			}
			e, err := b.gapConstant(right, g.bucket.Type())
			if err != nil {
				varying = right
				return
			}
			s := scalar{expr: e}
			if inclusive := len(op) > 1; inclusive != (end.op == ">") {
				s = x.apply("+", s, intervalAt(0, value.IntervalValue{Micros: 1}))
			}
			if *end.bound != nil {
				s = x.apply(end.narrow, scalar{expr: *end.bound}, s)
			}
			*end.bound = s.expr
		})
		if x.err != nil {
			return x.err
		}
		if *end.bound == nil && varying != nil {
			return b.unsupported(varying.Location(), "a range for time_bucket_gapfill that varies is",
				"Give start and finish, or move the condition into a subquery in FROM.")
		}
	}
	return nil
}

// isGapTime reports whether n is the column that time_bucket_gapfill divides into buckets.
func (b *binder) isGapTime(sc *scope, n ast.Node) bool {
	ref, ok := StripParens(n).(*ast.ColumnRef)
	if !ok {
		return false
	}
	s, err := b.findColumn(sc, ref)
	return err == nil && b.equal(s.expr, sc.gaps.time)
}

// eachComparison visits the inequalities that a condition combines with AND.
func eachComparison(cond ast.Node, visit func(left ast.Node, op string, right ast.Node)) {
	switch e := StripParens(cond).(type) {
	case *ast.BoolExpr:
		if e.Boolop == ast.AND_EXPR {
			for _, arg := range Items(e.Args) {
				eachComparison(arg, visit)
			}
		}
	case *ast.A_Expr:
		if ends, ok := e.Rexpr.(*ast.NodeList); ok && e.Kind == ast.AEXPR_BETWEEN {
			visit(e.Lexpr, ">=", ends.Items[0])
			visit(e.Lexpr, "<=", ends.Items[1])
		} else if _, op := simpleOperator(e); slices.Contains([]string{"<", "<=", ">", ">="}, op) {
			visit(e.Lexpr, op, e.Rexpr)
		}
	}
}
