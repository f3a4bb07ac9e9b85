package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// exprContext describes where in a statement an expression appears, and which constructs it may
// contain.
type exprContext struct {
	scope  *scope
	clause string // name of the clause for messages, such as "WHERE"
	// aggregates collects aggregate calls. If it is nil, they are not allowed.
	aggregates  *aggregateCalls
	inAggregate bool // inside the arguments of an aggregate
	// inExpansion is set inside an aggregate that has been rewritten as several, such as regr_slope.
	inExpansion bool
	// windows collects window function calls. If it is nil, they are not allowed.
	windows *windowCalls
	inOver  bool // inside the arguments or window definition of a window function
	// sets collects calls of set-returning functions. If it is nil, they are not allowed, and noSets
	// may name the construct that forbids them.
	sets   *setCalls
	noSets string
	// noTime forbids now() and related functions, and volatile functions. Views have separate rules
	// for now().
	noTime bool
	match  *matchBinder // set inside MATCH_RECOGNIZE
	seen   map[int]int  // if not nil, records the byte offset of each column's first reference
}

// expanding returns a copy of the context with inExpansion set.
func (c *exprContext) expanding() *exprContext {
	out := *c
	out.inExpansion = true
	return &out
}

// bindExpr binds an expression. It charges the meter for the expanded size of the result, since
// many constructs duplicate their operands.
func (b *binder) bindExpr(n ast.Node, c *exprContext) (s scalar, err error) {
	if parse.IsNil(n) {
		return s, b.errorf(0, stateSyntax, "an expression is missing")
	}
	b.Pay(exprTicks)
	if err := b.countParts(1, n.Location()); err != nil {
		return s, err
	}
	// Without metered planning, only parse.MaxTokens limits the depth of a tree. Operators need the
	// fewest tokens per level, so they bypass dispatch to use the least stack.
	b.depth++
	switch e, name := simpleOperator(n); {
	case e == nil:
		s, err = b.dispatch(n, c)
	case parse.IsNil(e.Lexpr):
		s, err = b.unary(e, name, c)
	default:
		s, err = b.binary(e, name, c)
	}
	if b.depth--; err == nil {
		if b.PayExpr(s.expr); b.depth == 0 {
			b.PayPatterns(s.expr) // not every expression becomes part of a plan
		}
		if _, stored := n.(*ast.ColumnRef); !stored && s.expr != nil {
			err = b.rejectBoxes(s.typ(), s.at)
		}
	}
	return s, err
}

// dispatch binds an expression according to its node type.
func (b *binder) dispatch(n ast.Node, c *exprContext) (scalar, error) {
	switch e := n.(type) {
	case *ast.ParenExpr:
		return b.bindExpr(e.Expr, c)
	case *ast.ColumnRef:
		if sub := splitSubscripts(e); sub != nil {
			return b.indirection(sub, c)
		}
		return b.columnRef(e, c)
	case *ast.A_Const:
		return b.constant(e)
	case *ast.ParamRef:
		return b.param(e)
	case *ast.TypeCast:
		return b.typeCast(e, c)
	case *boundOperand:
		return e.scalar, nil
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
		if b.isSet(e) {
			return b.setCall(e, c)
		}
		return b.funcCall(e, c)
	case *ast.SQLValueFunction:
		return b.valueFunction(e, c)
	case *ast.ArrayExpr:
		return b.array(e, nil, c)
	case *ast.A_Indirection:
		return b.indirection(e, c)
	case *ast.CollateClause:
		return b.collate(e, c)
	case *ast.GroupingFunc:
		return b.grouping(e, c)
	case *ast.RowExpr:
		return b.rowValue(e, c)
	case *ast.SubLink:
		return b.subLink(e, c)
	case *ast.SetToDefault:
		return scalar{}, b.errorf(e.Location(), stateSyntax,
			"DEFAULT is not allowed in this context")
	default:
		return scalar{}, b.unsupportedNode(n)
	}
}

// columnRef binds a column reference.
func (b *binder) columnRef(e *ast.ColumnRef, c *exprContext) (scalar, error) {
	if c.match != nil {
		return c.match.column(e)
	}
	if s, ok, err := b.variableRef(e, c); ok {
		return s, err
	}
	if parts, star := NameParts(e.Fields); star && len(parts) == 1 {
		return b.starRow(e, parts[0], c)
	}
	s, err := b.findColumn(c.scope, e)
	if err != nil && b.qualifying != nil {
		if s, err = b.qualifyOutput(e, c, err); err == nil {
			return s, nil
		}
	}
	if err != nil && b.expansion != nil {
		s, err = b.argumentNamed(e, err)
	}
	if err != nil && b.rules.Supports(feature.FlinkSQL) && LastPart(e.Fields) == "window_time" &&
		b.asError(err).SQLState == stateNoColumn {
		return b.windowTimeColumn(e, c, err)
	}
	c.note(s)
	c.noteAll(s.fields)
	return s, err
}

// windowTimeColumn binds Flink's column window_time, which it derives from window_end. It returns
// missing if there is no window.
func (b *binder) windowTimeColumn(e *ast.ColumnRef, c *exprContext, missing error) (scalar, error) {
	qualifier := slices.Clip(e.Fields.Items[:len(e.Fields.Items)-1])
	ref := ast.NewColumnRef(append(qualifier, ast.NewString(plan.WindowEndName))...)
	ref.SetLocation(e.Location())
	end, err := b.findColumn(c.scope, ref)
	if err != nil {
		return end, missing
	}
	c.note(end)
	return b.windowTime(end)
}

// nullTest binds IS NULL and IS NOT NULL, including those on rows.
func (b *binder) nullTest(e *ast.NullTest, c *exprContext) (scalar, error) {
	name := "is_null"
	if e.Nulltesttype == ast.IS_NOT_NULL {
		name = "is_not_null"
	}
	if row := rowOf(e.Arg); row != nil {
		return b.rowTest(row, name, e.Location(), c)
	}
	s, err := b.bindExpr(e.Arg, c)
	if err != nil {
		return scalar{}, err
	}
	if s.typ().Kind == value.Record {
		return b.recordTest(s, name, e.Location())
	}
	return b.applyTest(s, name, e.Location())
}

// exprs binds each expression in a list, which may be nil.
func (b *binder) exprs(list *ast.NodeList, c *exprContext) ([]scalar, error) {
	if list == nil {
		return nil, nil
	}
	out := make([]scalar, len(list.Items))
	for i, n := range list.Items {
		s, err := b.bindExpr(exprString(n), c)
		if err != nil {
			return nil, err
		}
		out[i] = s
	}
	return out, nil
}

// bindCondition binds an expression that must be boolean.
func (b *binder) bindCondition(n ast.Node, c *exprContext) (expr.Expr, error) {
	s, err := b.bindExpr(n, c)
	if err != nil {
		return nil, err
	}
	return b.coerceBool(s, c.clause)
}

// constant binds a literal.
func (b *binder) constant(c *ast.A_Const) (scalar, error) {
	at := c.Location()
	if c.Isnull || c.Val == nil {
		return scalar{expr: expr.Const{}, at: at}, nil
	}
	switch v := c.Val.(type) {
	case *ast.Null:
		return scalar{expr: expr.Const{}, at: at}, nil
	case *ast.String:
		return scalar{expr: expr.Const{D: value.NewText(v.SVal)}, at: at}, nil
	case *ast.Boolean:
		return scalar{expr: expr.Const{D: value.NewBool(v.BoolVal), T: boolType}, at: at}, nil
	case *ast.Integer:
		return scalar{
			expr: expr.Const{D: value.NewInt4(int32(v.IVal)), T: int4Type}, at: at,
		}, nil
	case *ast.Float:
		return b.number(v.FVal, at)
	default:
		return scalar{}, b.unsupported(at, "bit strings are", `Write bytea as '\x...'::bytea.`)
	}
}

// boolExpr binds AND, OR and NOT. The grammar nests chains to the left, and each chain becomes a
// single node.
func (b *binder) boolExpr(e *ast.BoolExpr, c *exprContext) (scalar, error) {
	if e.Boolop == ast.NOT_EXPR {
		s, err := b.bindExpr(e.Args.Items[0], c)
		if err != nil {
			return scalar{}, err
		}
		cond, err := b.coerceBool(s, "NOT")
		if err != nil {
			return scalar{}, err
		}
		return b.apply(e.Location(), "not", scalar{expr: cond, at: s.at})
	}
	word, join := "AND", allOf
	if e.Boolop == ast.OR_EXPR {
		word, join = "OR", anyOf
	}
	var list []expr.Expr
	for _, n := range parse.Operands(e) {
		s, err := b.bindExpr(n, c)
		if err != nil {
			return scalar{}, err
		}
		cond, err := b.coerceBool(s, word)
		if err != nil {
			return scalar{}, err
		}
		list = append(list, cond)
	}
	return scalar{expr: join(list), at: e.Location()}, nil
}

// test binds a boolean test such as x IS TRUE.
func (b *binder) test(arg ast.Node, name string, at int, c *exprContext) (scalar, error) {
	s, err := b.bindExpr(arg, c)
	if err != nil {
		return scalar{}, err
	}
	return b.applyTest(s, name, at)
}

// applyTest applies a test such as IS NULL or IS TRUE to a bound operand.
func (b *binder) applyTest(s scalar, name string, at int) (scalar, error) {
	if name != "is_null" && name != "is_not_null" {
		e, err := b.coerceBool(s, txt.ToUpper(strings.ReplaceAll(name, "_", " ")))
		if err != nil {
			return scalar{}, err
		}
		return b.apply(at, name, scalar{expr: e, at: s.at})
	}
	s, err := b.defaultToText(s)
	if err != nil {
		return scalar{}, err
	}
	return b.apply(at, name, s)
}

// coalesce binds COALESCE.
func (b *binder) coalesce(e *ast.CoalesceExpr, c *exprContext) (scalar, error) {
	list, err := b.exprs(e.Args, c.withoutSets("COALESCE"))
	if err != nil {
		return scalar{}, err
	}
	if len(list) > fn.MaxArgs {
		return scalar{}, b.limitf(e.Location(), stateTooComplex,
			"COALESCE takes at most %d arguments", fn.MaxArgs)
	}
	if b.exactModifiers && !b.rules.Has(legacy.TableAsLosesModifiers) {
		list = withoutNullLiterals(list)
	}
	args, t, err := b.unify(list, e.Location())
	if err != nil {
		return scalar{}, err
	}
	out := scalar{expr: &expr.Coalesce{Args: args, T: t}, at: e.Location(), domain: list[0].domain}
	if slices.ContainsFunc(list, func(s scalar) bool { return s.domain != out.domain }) {
		out.domain = 0
	}
	return out, nil
}

// unifiedCall binds a function whose arguments are coerced to their common type.
func (b *binder) unifiedCall(
	name string, args *ast.NodeList, at int, c *exprContext,
) (scalar, error) {
	list, err := b.exprs(args, c)
	if err != nil {
		return scalar{}, err
	}
	es, _, err := b.unify(list, at)
	if err != nil {
		return scalar{}, err
	}
	for i, e := range es {
		list[i] = scalar{expr: e, at: list[i].at}
	}
	return b.apply(at, name, list...)
}

// caseExpr binds simple and searched CASE expressions.
func (b *binder) caseExpr(e *ast.CaseExpr, c *exprContext) (scalar, error) {
	if len(e.Args.Items) > fn.MaxArgs {
		return scalar{}, b.limitf(e.Location(), stateTooComplex,
			"CASE takes at most %d branches", fn.MaxArgs)
	}
	c = c.withoutSets("CASE")
	var arg *scalar
	bind := func(e expr.Expr) expr.Expr { return e }
	if !parse.IsNil(e.Arg) {
		s, err := b.bindExpr(e.Arg, c)
		if err != nil {
			return scalar{}, err
		}
		if s, err = b.defaultToText(s); err != nil {
			return scalar{}, err
		}
		s, bind = b.share(s)
		arg = &s
	}
	var whens []expr.Expr
	var results []scalar
	for _, n := range e.Args.Items {
		w, ok := n.(*ast.CaseWhen)
		if !ok {
			return scalar{}, b.errorf(e.Location(), stateSyntax, "malformed CASE")
		}
		cond, err := b.when(arg, w, c)
		if err != nil {
			return scalar{}, err
		}
		whens = append(whens, cond)
		r, err := b.bindExpr(w.Result, c)
		if err != nil {
			return scalar{}, err
		}
		results = append(results, r)
	}
	if !parse.IsNil(e.Defresult) {
		r, err := b.bindExpr(e.Defresult, c)
		if err != nil {
			return scalar{}, err
		}
		results = append(results, r)
	}
	// PostgreSQL considers ELSE first.
	es, t, err := b.unifyFrom(results, len(whens)%len(results), e.Location())
	if err != nil {
		return scalar{}, err
	}
	out := &expr.Case{Whens: whens, Thens: es[:len(whens)], T: t}
	if len(es) > len(whens) {
		out.Else = es[len(whens)]
	}
	return scalar{expr: bind(out), at: e.Location()}, nil
}

// when binds the condition of one CASE branch. arg is the operand of a simple CASE, or nil.
func (b *binder) when(arg *scalar, w *ast.CaseWhen, c *exprContext) (expr.Expr, error) {
	s, err := b.bindExpr(w.Expr, c)
	if err != nil {
		return nil, err
	}
	if arg == nil {
		return b.coerceBool(s, "CASE/WHEN")
	}
	if err := b.countRepeat(*arg); err != nil {
		return nil, err
	}
	eq, err := b.apply(w.Location(), "=", *arg, s)
	return eq.expr, err
}

// collate binds COLLATE.
func (b *binder) collate(e *ast.CollateClause, c *exprContext) (scalar, error) {
	if !b.rules.Supports(feature.Collations) {
		return b.collateV2(e, c)
	}
	s, err := b.bindExpr(e.Arg, c)
	if err == nil {
		s, err = b.applyCollation(s, e, c.clause)
	}
	if err == nil && c.match != nil {
		err = b.rejectCollation("MATCH_RECOGNIZE", []scalar{s})
	}
	return s, err
}
