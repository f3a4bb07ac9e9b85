package expression

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Context describes where in a statement an expression appears, and which constructs it may
// contain.
type Context struct {
	Scope  *scope.Scope
	Clause string // name of the clause for messages, such as "WHERE"
	// Aggregates collects aggregate calls. If it is nil, they are not allowed.
	Aggregates  *Aggregates
	InAggregate bool // inside the arguments of an aggregate
	// InExpansion is set inside an aggregate that has been rewritten as several, such as regr_slope.
	InExpansion bool
	// Windows collects window function calls. If it is nil, they are not allowed.
	Windows *WindowCalls
	InOver  bool // inside the arguments or window definition of a window function
	// Sets collects calls of set-returning functions. If it is nil, they are not allowed, and NoSets
	// may name the construct that forbids them.
	Sets   *SetCalls
	NoSets string
	// NoTime forbids now() and related functions, and volatile functions. Views have separate rules
	// for now().
	NoTime bool
	Match  PatternNames // set inside MATCH_RECOGNIZE
	Seen   map[int]int  // if not nil, records the byte offset of each column's first reference
}

// Expanding returns a copy of the context with InExpansion set.
func (c *Context) Expanding() *Context {
	out := *c
	out.InExpansion = true
	return &out
}

// PatternNames resolves column references and function calls inside MATCH_RECOGNIZE.
type PatternNames interface {
	Column(e *ast.ColumnRef) (scope.Scalar, error)
	// Call binds a function that is specific to row patterns. ok is false for other functions.
	Call(f *ast.FuncCall) (s scope.Scalar, ok bool, err error)
}

// Functions binds function calls of all kinds. Package call implements it.
type Functions interface {
	FuncCall(f *ast.FuncCall, c *Context) (scope.Scalar, error)
	UserCall(at int, name string, args []scope.Scalar, c *Context) (scope.Scalar, error)
	ValueFunction(f *ast.SQLValueFunction, c *Context) (scope.Scalar, error)
	Grouping(f *ast.GroupingFunc, c *Context) (scope.Scalar, error)
	SetCall(f *ast.FuncCall, c *Context) (scope.Scalar, error)
	SetField(e *ast.A_Indirection, c *Context) (s scope.Scalar, ok bool, err error)
}

// Queries binds subqueries in expressions. Package query implements it.
type Queries interface {
	SubLink(e *ast.SubLink, c *Context) (scope.Scalar, error)
	RowSubquery(
		row *ast.RowExpr, sub *ast.SubLink, op string, at int, c *Context,
	) (scope.Scalar, error)
}

// Expr binds an expression. It charges the meter for the expanded size of the result, since many
// constructs duplicate their operands.
func (b *Binder) Expr(n ast.Node, c *Context) (s scope.Scalar, err error) {
	if parse.IsNil(n) {
		return s, b.Errorf(0, scope.StateSyntax, "an expression is missing")
	}
	b.Pay(scope.ExprTicks)
	if err := b.CountParts(1, n.Location()); err != nil {
		return s, err
	}
	// Without metered planning, only parse.MaxTokens limits the depth of a tree. Operators need the
	// fewest tokens per level, so they bypass dispatch to use the least stack.
	b.Depth++
	switch e, name := simpleOperator(n); {
	case e == nil:
		s, err = b.dispatch(n, c)
	case parse.IsNil(e.Lexpr):
		s, err = b.unary(e, name, c)
	default:
		s, err = b.binary(e, name, c)
	}
	if b.Depth--; err == nil {
		b.RecordSyntax(n, s)
		if b.PayExpr(s.Expr); b.Depth == 0 {
			b.PayPatterns(s.Expr) // not every expression becomes part of a plan
		}
	}
	return s, err
}

// dispatch binds an expression according to its node type.
func (b *Binder) dispatch(n ast.Node, c *Context) (scope.Scalar, error) {
	switch e := n.(type) {
	case *ast.ParenExpr:
		return b.Expr(e.Expr, c)
	case *ast.ColumnRef:
		if sub := splitSubscripts(e); sub != nil {
			return b.indirection(sub, c)
		}
		return b.columnRef(e, c)
	case *ast.A_Const:
		return b.constant(e)
	case *ast.ParamRef:
		return b.Param(e)
	case *ast.TypeCast:
		return b.typeCast(e, c)
	case *ast.BoolExpr:
		return b.boolExpr(e, c)
	case *ast.A_Expr:
		return b.operator(e, c)
	case *ast.NullTest:
		return b.nullTest(e, c)
	case *ast.BooleanTest:
		names := map[ast.BoolTestType]string{
			ast.IS_TRUE: "is_true", ast.IS_NOT_TRUE: "is_not_true", ast.IS_FALSE: "is_false",
			ast.IS_NOT_FALSE: "is_not_false", ast.IS_UNKNOWN: "is_unknown",
			ast.IS_NOT_UNKNOWN: "is_not_unknown",
		}
		return b.test(e.Arg, names[e.Booltesttype], e.Location(), c)
	case *ast.CaseExpr:
		return b.caseExpr(e, c)
	case *ast.CoalesceExpr:
		return b.coalesce(e, c)
	case *ast.MinMaxExpr:
		name := "greatest"
		if e.Op == ast.IS_LEAST {
			name = "least"
		}
		return b.unifiedCall(name, e.Args, e.Location(), c)
	case *ast.FuncCall:
		if b.IsSet(e) {
			return b.Functions.SetCall(e, c)
		}
		return b.Functions.FuncCall(e, c)
	case *ast.SQLValueFunction:
		return b.Functions.ValueFunction(e, c)
	case *ast.ArrayExpr:
		return b.array(e, nil, c)
	case *ast.A_Indirection:
		return b.indirection(e, c)
	case *ast.CollateClause:
		return b.collate(e, c)
	case *ast.GroupingFunc:
		return b.Functions.Grouping(e, c)
	case *ast.RowExpr:
		return b.rowValue(e, c)
	case *ast.SubLink:
		return b.Queries.SubLink(e, c)
	case *ast.SetToDefault:
		return scope.Scalar{}, b.Errorf(e.Location(), scope.StateSyntax,
			"DEFAULT is not allowed in this context")
	default:
		return scope.Scalar{}, b.Unsupported(n.Location(), "this kind of expression is", "")
	}
}

// columnRef binds a column reference.
func (b *Binder) columnRef(e *ast.ColumnRef, c *Context) (scope.Scalar, error) {
	if c.Match != nil {
		return c.Match.Column(e)
	}
	if parts, star := scope.NameParts(e.Fields); star && len(parts) == 1 {
		return b.starRow(e, parts[0], c)
	}
	s, err := b.Find(c.Scope, e)
	if err != nil && b.Expansion != nil {
		s, err = b.ArgumentNamed(e, err)
	}
	if err != nil && b.Options.FlinkSQL && scope.LastPart(e.Fields) == "window_time" &&
		b.AsError(err).SQLState == scope.StateNoColumn {
		return b.windowTime(e, c, err)
	}
	c.note(s)
	c.noteAll(s.Fields)
	return s, err
}

// windowTime binds Flink's column window_time, which it derives from window_end. It returns missing
// if there is no window.
func (b *Binder) windowTime(e *ast.ColumnRef, c *Context, missing error) (scope.Scalar, error) {
	qualifier := slices.Clip(e.Fields.Items[:len(e.Fields.Items)-1])
	ref := ast.NewColumnRef(append(qualifier, ast.NewString(plan.WindowEndName))...)
	ref.SetLocation(e.Location())
	end, err := b.Find(c.Scope, ref)
	if err != nil {
		return end, missing
	}
	c.note(end)
	return b.WindowTime(end)
}

// nullTest binds IS NULL and IS NOT NULL, including those on rows.
func (b *Binder) nullTest(e *ast.NullTest, c *Context) (scope.Scalar, error) {
	name := "is_null"
	if e.Nulltesttype == ast.IS_NOT_NULL {
		name = "is_not_null"
	}
	if row := RowOf(e.Arg); row != nil {
		return b.rowTest(row, name, e.Location(), c)
	}
	s, err := b.Expr(e.Arg, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if s.Type().Kind == value.Record {
		return b.recordTest(s, name, e.Location())
	}
	return b.applyTest(s, name, e.Location())
}

// Exprs binds each expression in a list, which may be nil.
func (b *Binder) Exprs(list *ast.NodeList, c *Context) ([]scope.Scalar, error) {
	if list == nil {
		return nil, nil
	}
	out := make([]scope.Scalar, len(list.Items))
	for i, n := range list.Items {
		s, err := b.Expr(scope.ExprString(n), c)
		if err != nil {
			return nil, err
		}
		out[i] = s
	}
	return out, nil
}

// Condition binds an expression that must be boolean.
func (b *Binder) Condition(n ast.Node, c *Context) (expr.Expr, error) {
	s, err := b.Expr(n, c)
	if err != nil {
		return nil, err
	}
	return b.CoerceBool(s, c.Clause)
}

// constant binds a literal.
func (b *Binder) constant(c *ast.A_Const) (scope.Scalar, error) {
	at := c.Location()
	if c.Isnull || c.Val == nil {
		return scope.Scalar{Expr: expr.Const{}, At: at}, nil
	}
	switch v := c.Val.(type) {
	case *ast.Null:
		return scope.Scalar{Expr: expr.Const{}, At: at}, nil
	case *ast.String:
		return scope.Scalar{Expr: expr.Const{D: value.NewText(v.SVal)}, At: at}, nil
	case *ast.Boolean:
		return scope.Scalar{Expr: expr.Const{D: value.NewBool(v.BoolVal), T: scope.BoolType}, At: at}, nil
	case *ast.Integer:
		return scope.Scalar{
			Expr: expr.Const{D: value.NewInt4(int32(v.IVal)), T: scope.Int4Type}, At: at,
		}, nil
	case *ast.Float:
		return b.number(v.FVal, at)
	default:
		return scope.Scalar{}, b.Unsupported(at, "bit strings are", `Write bytea as '\x...'::bytea.`)
	}
}

// boolExpr binds AND, OR and NOT. The grammar nests chains to the left, and each chain becomes a
// single node.
func (b *Binder) boolExpr(e *ast.BoolExpr, c *Context) (scope.Scalar, error) {
	if e.Boolop == ast.NOT_EXPR {
		s, err := b.Expr(e.Args.Items[0], c)
		if err != nil {
			return scope.Scalar{}, err
		}
		cond, err := b.CoerceBool(s, "NOT")
		if err != nil {
			return scope.Scalar{}, err
		}
		return b.Apply(e.Location(), "not", scope.Scalar{Expr: cond, At: s.At})
	}
	word, join := "AND", scope.AllOf
	if e.Boolop == ast.OR_EXPR {
		word, join = "OR", scope.AnyOf
	}
	var list []expr.Expr
	for _, n := range parse.Operands(e) {
		s, err := b.Expr(n, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		cond, err := b.CoerceBool(s, word)
		if err != nil {
			return scope.Scalar{}, err
		}
		list = append(list, cond)
	}
	return scope.Scalar{Expr: join(list), At: e.Location()}, nil
}

// test binds a boolean test such as x IS TRUE.
func (b *Binder) test(arg ast.Node, name string, at int, c *Context) (scope.Scalar, error) {
	s, err := b.Expr(arg, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.applyTest(s, name, at)
}

// applyTest applies a test such as IS NULL or IS TRUE to a bound operand.
func (b *Binder) applyTest(s scope.Scalar, name string, at int) (scope.Scalar, error) {
	if name != "is_null" && name != "is_not_null" {
		e, err := b.CoerceBool(s, strings.ToUpper(strings.ReplaceAll(name, "_", " ")))
		if err != nil {
			return scope.Scalar{}, err
		}
		return b.Apply(at, name, scope.Scalar{Expr: e, At: s.At})
	}
	s, err := b.DefaultToText(s)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(at, name, s)
}

// coalesce binds COALESCE.
func (b *Binder) coalesce(e *ast.CoalesceExpr, c *Context) (scope.Scalar, error) {
	list, err := b.Exprs(e.Args, c.withoutSets("COALESCE"))
	if err != nil {
		return scope.Scalar{}, err
	}
	if len(list) > fn.MaxArgs {
		return scope.Scalar{}, b.Limitf(e.Location(), scope.StateTooComplex,
			"COALESCE takes at most %d arguments", fn.MaxArgs)
	}
	args, t, err := b.Unify(list, e.Location())
	if err != nil {
		return scope.Scalar{}, err
	}
	return scope.Scalar{Expr: &expr.Coalesce{Args: args, T: t}, At: e.Location()}, nil
}

// unifiedCall binds a function whose arguments are coerced to their common type.
func (b *Binder) unifiedCall(
	name string, args *ast.NodeList, at int, c *Context,
) (scope.Scalar, error) {
	list, err := b.Exprs(args, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	es, _, err := b.Unify(list, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	for i, e := range es {
		list[i] = scope.Scalar{Expr: e, At: list[i].At}
	}
	return b.Apply(at, name, list...)
}

// caseExpr binds simple and searched CASE expressions.
func (b *Binder) caseExpr(e *ast.CaseExpr, c *Context) (scope.Scalar, error) {
	if len(e.Args.Items) > fn.MaxArgs {
		return scope.Scalar{}, b.Limitf(e.Location(), scope.StateTooComplex,
			"CASE takes at most %d branches", fn.MaxArgs)
	}
	c = c.withoutSets("CASE")
	var arg *scope.Scalar
	bind := func(e expr.Expr) expr.Expr { return e }
	if !parse.IsNil(e.Arg) {
		s, err := b.Expr(e.Arg, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		if s, err = b.DefaultToText(s); err != nil {
			return scope.Scalar{}, err
		}
		s, bind = b.Share(s)
		arg = &s
	}
	var whens []expr.Expr
	var results []scope.Scalar
	for _, n := range e.Args.Items {
		w, ok := n.(*ast.CaseWhen)
		if !ok {
			return scope.Scalar{}, b.Errorf(e.Location(), scope.StateSyntax, "malformed CASE")
		}
		cond, err := b.when(arg, w, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		whens = append(whens, cond)
		r, err := b.Expr(w.Result, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		results = append(results, r)
	}
	if !parse.IsNil(e.Defresult) {
		r, err := b.Expr(e.Defresult, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		results = append(results, r)
	}
	// PostgreSQL considers ELSE first.
	es, t, err := b.UnifyFrom(results, len(whens)%len(results), e.Location())
	if err != nil {
		return scope.Scalar{}, err
	}
	out := &expr.Case{Whens: whens, Thens: es[:len(whens)], T: t}
	if len(es) > len(whens) {
		out.Else = es[len(whens)]
	}
	return scope.Scalar{Expr: bind(out), At: e.Location()}, nil
}

// when binds the condition of one CASE branch. arg is the operand of a simple CASE, or nil.
func (b *Binder) when(arg *scope.Scalar, w *ast.CaseWhen, c *Context) (expr.Expr, error) {
	s, err := b.Expr(w.Expr, c)
	if err != nil {
		return nil, err
	}
	if arg == nil {
		return b.CoerceBool(s, "CASE/WHEN")
	}
	if err := b.CountRepeat(*arg); err != nil {
		return nil, err
	}
	eq, err := b.Apply(w.Location(), "=", *arg, s)
	return eq.Expr, err
}

// collate binds COLLATE. Without the feature Unicode there is only one collation.
func (b *Binder) collate(e *ast.CollateClause, c *Context) (scope.Scalar, error) {
	if b.Options.Unicode {
		s, err := b.Expr(e.Arg, c)
		if err == nil {
			s, err = b.Collate(s, e)
		}
		if err == nil && c.Match != nil {
			err = b.RejectCollation("MATCH_RECOGNIZE", []scope.Scalar{s})
		}
		return s, err
	}
	if name := scope.LastPart(e.Collname); name != "C" && name != "POSIX" &&
		name != "ucs_basic" && name != "default" {
		return scope.Scalar{}, b.Unsupported(e.Location(), `collations other than "C" are`, "")
	}
	return b.Expr(e.Arg, c)
}
