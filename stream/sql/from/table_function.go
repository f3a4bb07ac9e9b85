package from

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/call"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
)

// A table function stores the text of its query and the objects that its names resolved to. Each
// call binds the text as a LATERAL subquery, with the arguments in place of the parameters. A
// stored plan would not do: LIMIT and the sizes of windows must be constants when they are bound.

// tableCall returns the call of a user-defined table function in a FROM item, or nil.
func (b *Binder) tableCall(n *ast.RangeFunction) *ast.FuncCall {
	for _, item := range scope.Items(n.Functions) {
		if list, ok := item.(*ast.NodeList); ok && len(list.Items) > 0 {
			if f, ok := list.Items[0].(*ast.FuncCall); ok && b.CallsKind(f, catalog.TableFunction) {
				return f
			}
		}
	}
	return nil
}

// fromTableFunction binds the FROM item n, which contains the call c of a table function.
func (b *Binder) fromTableFunction(
	f *unnest.FromList, n *ast.RangeFunction, c *ast.FuncCall, left *scope.Scope,
) (*scope.Scope, error) {
	at := n.Location()
	switch {
	case n.IsRowsFrom || n.Ordinality:
		return nil, b.Unsupported(at, "ROWS FROM or WITH ORDINALITY for a user-defined function is",
			"Return row_number() as a column of the function.")
	case scope.HasItems(n.ColDefList):
		return nil, b.Errorf(at, scope.StateSyntax,
			"a column definition list is redundant for a function with OUT parameters")
	}
	if err := cmp.Or(b.CheckPlainCall(c), b.CountFrom(1, at)); err != nil {
		return nil, err
	}
	fn, args, err := b.ResolveKind(c, catalog.TableFunction,
		&expression.Context{Scope: &scope.Scope{Outer: left}, Clause: call.InFrom})
	if err != nil {
		return nil, err
	}
	node, err := b.expandCall(fn, args, c.Location())
	if err != nil {
		return nil, err
	}
	table := scope.LastPart(c.Funcname)
	if n.Alias != nil {
		table = n.Alias.AliasName
	}
	var names []string
	for _, col := range fn.Columns() {
		names = append(names, cmp.Or(col.Name, table))
	}
	sc, err := b.addAliased(f, node, table, names, n.Alias, at)
	if err == nil && len(sc.Cols) == 1 {
		sc.Cols[0].Sole = true
	}
	return sc, err
}

// expandCall returns the plan of one call of an existing table function.
func (b *Binder) expandCall(f *catalog.Function, args []scope.Scalar, at int) (plan.Node, error) {
	raws, err := parse.ParseAs(string(f.Body), parse.Newest, b.Meter)
	if err != nil {
		return nil, err
	}
	names := f.Names()
	for _, o := range names { // a proof must contain these, as it does the relations that are read
		b.Pay(scope.ColumnTicks + len(o.Columns))
		switch callee := b.Catalog.FunctionByID(o.ID); {
		case o.Class == catalog.ClassRelation:
		case o.Class == catalog.ClassFunction && callee != nil:
			b.Callable = append(b.Callable, callee.Named())
		case o.Class == catalog.ClassType && b.Catalog.ByID(o.ID) != nil:
			b.Views = append(b.Views, o.ID)
		default:
			return nil, b.Errorf(at, scope.StateNoObject, "%q, which function %s uses, does not exist",
				o.Name, f.Name)
		}
	}
	recorded, noted, nows := b.Options.Bindings, b.Bindings, len(b.ViewNows)
	b.Options.Bindings, b.Bindings = names, nil
	outer := b.outerValues(args)
	x := &scope.Expansion{Function: f, Args: args, Stored: true}
	x.PerRow = len(outer) > 0 || b.Expansion != nil && b.Expansion.PerRow
	node, err := b.ExpandQuery(x, &raws[0])
	b.Options.Bindings, b.Bindings = recorded, noted
	for i := nows; i < len(b.ViewNows); i++ {
		b.ViewNows[i] = at
	}
	if err != nil {
		e := *b.AsError(err)
		e.Position = b.Position(at)
		e.Detail = cmp.Or(e.Detail, "The error is in the body of SQL function \""+f.Name+"\".")
		return nil, &e
	}
	if b.PayPlan(node); x.PerRow && f.Volatile() {
		plan.Walk(node, func(n plan.Node) {
			if s, ok := n.(*plan.Scan); ok {
				b.VolatileReads = append(b.VolatileReads,
					scope.VolatileRead{Relation: s.Relation, Function: f.Name})
			}
		})
	}
	node, err = b.forEachRow(b.withCurrentScans(node), outer, at)
	if err != nil || !f.Strict || len(args) == 0 {
		return node, err
	}
	known, err := b.AllKnown(args)
	return &plan.Filter{Input: node, Pred: known}, err
}

// outerValues returns the references to outer rows in the arguments of a call.
func (b *Binder) outerValues(args []scope.Scalar) (outer []expr.Expr) {
	for _, a := range args {
		b.PayExpr(a.Expr)
		expr.Walk(a.Expr, func(e expr.Expr) bool {
			if _, ok := e.(expr.Outer); ok {
				outer = append(outer, e)
			}
			return true
		})
	}
	return outer
}

// forEachRow makes the volatile parts of a plan depend on all outer values, even if they do not use
// them, so that they are evaluated for each outer row as in PostgreSQL.
func (b *Binder) forEachRow(n plan.Node, outer []expr.Expr, at int) (_ plan.Node, err error) {
	var conds []expr.Expr
	for _, e := range outer {
		conds = append(conds,
			scope.AnyOf([]expr.Expr{scope.Test("is_null", e), scope.Test("is_not_null", e)}))
	}
	if len(conds) == 0 {
		return n, nil
	}
	shared := map[int]bool{}
	var visit func(n plan.Node) plan.Node
	visit = func(n plan.Node) plan.Node {
		if b.PayPlan(n); !plan.Draws(n) {
			return n
		}
		if once, ok := n.(*plan.Once); ok {
			if shared[once.Number] {
				err = b.Unsupported(at, "a table function that reads a volatile subquery twice, "+
					"with an argument from an outer row, is", "Call it with constants.")
			}
			shared[once.Number] = true
			return visit(once.Input)
		}
		kids := slices.Clone(n.Children())
		for i, c := range kids {
			kids[i] = visit(c)
		}
		if slices.ContainsFunc(n.Scalars(), expr.Draws) {
			b.PayExpr(conds...)
			kids[0] = scope.Filtered(kids[0], conds)
		}
		return n.With(kids)
	}
	n = visit(n)
	return n, err
}

// withCurrentScans gives the scans of a plan the current names of their columns, in place of those
// that a function's text uses.
func (b *Binder) withCurrentScans(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok {
		r := b.Catalog.ByID(s.Relation)
		if r == nil || r.Version != s.Version { // from the stored plan of a view
			return s
		}
		b.Pay(scope.ColumnTicks * len(r.Columns))
		out, now := *s, scope.ScanOf(r)
		out.Fields = make([]plan.Field, len(s.Columns))
		for i, c := range s.Columns {
			out.Fields[i] = now.Fields[c]
		}
		return &out
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = b.withCurrentScans(c)
	}
	return n.With(kids)
}

// ExpandQuery binds raw, the query of a table function, in which no name of the statement is
// visible. The plan has the function's result types.
func (b *Binder) ExpandQuery(x *scope.Expansion, raw *parse.Raw) (plan.Node, error) {
	if x.Depth = 1; b.Expansion != nil {
		x.Depth += b.Expansion.Depth
	}
	if x.Depth > scope.MaxFunctionDepth {
		return nil, b.Limitf(0, scope.StateTooComplex,
			"table functions can be nested at most %d levels deep", scope.MaxFunctionDepth)
	}
	raw, err := raw.Merged()
	if err != nil {
		return nil, err
	}
	raw.Clauses.EmitOnClose = b.Raw.Clauses.EmitOnClose // it decides whether late rows are read
	was, enclosing := *b.Binder.Binder.Binder.Binder, b.Enclosing
	b.Raw, b.Expansion, b.Outer, b.With, b.Recursion = raw, x, &scope.Scope{}, nil, nil
	b.Consumed, b.BoundTimes, b.Enclosing, b.Depth = nil, nil, nil, 0
	defer func() {
		b.Raw, b.Expansion, b.Outer, b.With = was.Raw, was.Expansion, was.Outer, was.With
		b.Recursion, b.Consumed, b.BoundTimes = was.Recursion, was.Consumed, was.BoundTimes
		b.Enclosing, b.Depth = enclosing, was.Depth
	}()
	node, _, err := b.Sources.Rows(raw.Tree.(*ast.SelectStmt))
	if err == nil {
		err = cmp.Or(b.CheckSystemTimes(), b.CheckConsumed())
	}
	if err != nil {
		return nil, err
	}
	return b.toResult(node, x.Function)
}

// toResult casts the columns of a function's query to the declared types.
func (b *Binder) toResult(n plan.Node, f *catalog.Function) (plan.Node, error) {
	mismatch := func(format string, args ...any) error {
		e := b.Errorf(0, "42P13", "return type mismatch in function %s", f.Name)
		e.Detail = fmt.Sprintf(format, args...)
		return e
	}
	have, want := n.Schema(), f.Columns()
	if b.Pay(scope.ColumnTicks * len(want)); len(have) != len(want) {
		return nil, mismatch("Final statement returns %d columns instead of %d.", len(have), len(want))
	}
	p := &plan.Project{Input: n}
	for i, c := range want {
		e, err := b.CoerceAssign(scope.Scalar{Expr: scope.ColumnAt(i, have[i].Type)}, c.Type)
		if err != nil {
			return nil, mismatch("Final statement returns %s instead of %s at column %d.",
				have[i].Type, c.Type, i+1)
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, cmp.Or(c.Name, f.Name))
	}
	return p, nil
}
