package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// A table function stores the text of its query and the objects that its names resolved to. Each
// call binds the text as a LATERAL subquery, with the arguments in place of the parameters. A
// stored plan would not do: LIMIT and the sizes of windows must be constants when they are bound.

// tableCall returns the call of a user-defined table function in a FROM item, or nil.
func (b *binder) tableCall(n *ast.RangeFunction) *ast.FuncCall {
	for _, item := range Items(n.Functions) {
		if list, ok := item.(*ast.NodeList); ok && len(list.Items) > 0 {
			if f, ok := list.Items[0].(*ast.FuncCall); ok && b.callsKind(f, catalog.TableFunction) {
				return f
			}
		}
	}
	return nil
}

// fromTableFunction binds the FROM item n, which contains the call c of a table function.
func (b *binder) fromTableFunction(
	f *fromList, n *ast.RangeFunction, c *ast.FuncCall, left *scope,
) (*scope, error) {
	at := n.Location()
	switch {
	case n.IsRowsFrom || n.Ordinality:
		return nil, b.unsupported(at, "ROWS FROM or WITH ORDINALITY for a user-defined function is",
			"Return row_number() as a column of the function.")
	case HasItems(n.ColDefList):
		return nil, b.errorf(at, stateSyntax,
			"a column definition list is redundant for a function with OUT parameters")
	}
	if err := cmp.Or(b.checkPlainCall(c), b.countFrom(1, at)); err != nil {
		return nil, err
	}
	fn, args, err := b.resolveKind(c, catalog.TableFunction,
		&exprContext{scope: &scope{outer: left}, clause: inFrom})
	if err != nil {
		return nil, err
	}
	node, err := b.expandCall(fn, args, c.Location())
	if err != nil {
		return nil, err
	}
	table := LastPart(c.Funcname)
	if n.Alias != nil {
		table = n.Alias.AliasName
	}
	var names []string
	for _, col := range fn.Columns() {
		names = append(names, cmp.Or(col.Name, table))
	}
	sc, err := b.addAliased(f, node, table, names, n.Alias, at)
	if err == nil && len(sc.cols) == 1 {
		sc.cols[0].sole = true
	}
	return sc, err
}

// expandCall returns the plan of one call of an existing table function.
func (b *binder) expandCall(f *catalog.Function, args []scalar, at int) (plan.Node, error) {
	raws, err := parse.ParseAs(string(f.Body), parse.StoredSyntax(b.rules), b.Meter)
	if err != nil {
		return nil, err
	}
	names := f.Names()
	for _, o := range names { // a proof must contain these, as it does the relations that are read
		b.Pay(columnTicks + len(o.Columns))
		switch callee := b.catalog.FunctionByID(o.ID); {
		case o.Class == catalog.ClassRelation:
			if b.missesAddedColumn(f, o) {
				return nil, changedSinceCreation(f, o.Name)
			}
		case o.Class == catalog.ClassFunction && callee != nil:
			b.info.Callable = append(b.info.Callable, callee.Named())
		case o.Class == catalog.ClassType && b.catalog.ByID(o.ID) != nil:
			b.info.Views = append(b.info.Views, o.ID)
		default:
			return nil, b.errorf(at, stateNoObject, "%q, which function %s uses, does not exist",
				o.Name, f.Name)
		}
	}
	recorded, noted, nows := b.opts.Bindings, b.info.Bindings, len(b.viewNows)
	b.opts.Bindings, b.info.Bindings = names, nil
	outer := b.outerValues(args)
	x := &expansion{function: f, args: args, stored: true}
	x.perRow = len(outer) > 0 || b.expansion != nil && b.expansion.perRow
	node, err := b.expandQuery(x, &raws[0])
	b.opts.Bindings, b.info.Bindings = recorded, noted
	for i := nows; i < len(b.viewNows); i++ {
		b.viewNows[i] = at
	}
	if err != nil {
		e := *b.asError(err)
		e.Position = b.position(at)
		e.Detail = cmp.Or(e.Detail, "The error is in the body of SQL function \""+f.Name+"\".")
		return nil, &e
	}
	if b.PayPlan(node); x.perRow && f.Volatile() {
		plan.Walk(node, func(n plan.Node) {
			if s, ok := n.(*plan.Scan); ok {
				b.volatileReads = append(b.volatileReads,
					volatileRead{relation: s.Relation, function: f.Name})
			}
		})
	}
	node, err = b.forEachRow(b.withCurrentScans(node), outer, at)
	if err != nil || !f.Strict || len(args) == 0 {
		return node, err
	}
	known, err := b.allKnown(args)
	return &plan.Filter{Input: node, Pred: known}, err
}

// missesAddedColumn reports whether a session calls a table function whose body, in PostgreSQL,
// may read a column that has been added to a relation since o was recorded.
func (b *binder) missesAddedColumn(f *catalog.Function, o catalog.Binding) bool {
	r := b.catalog.ByID(o.ID)
	if !b.opts.Temporary || r == nil || b.opts.Bindings != nil && b.expansion == nil {
		return false
	}
	var added []string
	former := formerNames(o, r)
	for _, i := range r.ShownColumns() {
		if i >= len(former) || former[i] == "" {
			added = append(added, r.Columns[i].Name)
		}
	}
	return added != nil && b.mayRead(string(f.Body), o.Name, added...)
}

// outerValues returns the references to outer rows in the arguments of a call.
func (b *binder) outerValues(args []scalar) (outer []expr.Expr) {
	for _, a := range args {
		b.PayExpr(a.expr)
		expr.Walk(a.expr, func(e expr.Expr) bool {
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
func (b *binder) forEachRow(n plan.Node, outer []expr.Expr, at int) (_ plan.Node, err error) {
	var conds []expr.Expr
	for _, e := range outer {
		conds = append(conds,
			anyOf([]expr.Expr{Test("is_null", e), Test("is_not_null", e)}))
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
				err = b.unsupported(at, "a table function that reads a volatile subquery twice, "+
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
			kids[0] = Filtered(kids[0], conds)
		}
		return n.With(kids)
	}
	n = visit(n)
	return n, err
}

// withCurrentScans gives the scans of a plan the current names of their columns, in place of those
// that a function's text uses.
func (b *binder) withCurrentScans(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok {
		r := b.catalog.ByID(s.Relation)
		if r == nil || r.Version != s.Version { // from the stored plan of a view
			return s
		}
		b.Pay(columnTicks * len(r.Columns))
		out, now := *s, ScanOf(r)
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

// expandQuery binds raw, the query of a table function, in which no name of the statement is
// visible. The plan has the function's result types.
func (b *binder) expandQuery(x *expansion, raw *parse.Raw) (plan.Node, error) {
	if x.depth = 1; b.expansion != nil {
		x.depth += b.expansion.depth
	}
	if x.depth > maxFunctionDepth {
		return nil, b.limitf(0, stateTooComplex,
			"table functions can be nested at most %d levels deep", maxFunctionDepth)
	}
	raw, err := raw.Merged()
	if err != nil {
		return nil, err
	}
	raw.Clauses.EmitOnClose = b.raw.Clauses.EmitOnClose // it decides whether late rows are read
	was := *b
	b.raw, b.expansion, b.outer, b.with, b.recursion = raw, x, &scope{}, nil, nil
	b.consumed, b.boundTimes, b.enclosing, b.depth = nil, nil, nil, 0
	defer func() {
		b.raw, b.expansion, b.outer, b.with = was.raw, was.expansion, was.outer, was.with
		b.recursion, b.consumed, b.boundTimes = was.recursion, was.consumed, was.boundTimes
		b.enclosing, b.depth = was.enclosing, was.depth
	}()
	node, _, err := b.rows(raw.Tree.(*ast.SelectStmt))
	if err == nil {
		err = cmp.Or(b.checkSystemTimes(), b.checkConsumed())
	}
	if err != nil {
		return nil, err
	}
	return b.toResult(node, x.function)
}

// toResult casts the columns of a function's query to the declared types.
func (b *binder) toResult(n plan.Node, f *catalog.Function) (plan.Node, error) {
	mismatch := func(format string, args ...any) error {
		e := b.errorf(0, "42P13", "return type mismatch in function %s", f.Name)
		e.Detail = txt.Sprintf(format, args...)
		return e
	}
	have, want := n.Schema(), f.Columns()
	if b.Pay(columnTicks * len(want)); len(have) != len(want) {
		return nil, mismatch("Final statement returns %d columns instead of %d.", len(have), len(want))
	}
	p := &plan.Project{Input: n}
	for i, c := range want {
		e, err := b.coerceAssign(scalar{expr: ColumnAt(i, have[i].Type)}, c.Type)
		if err != nil {
			return nil, mismatch("Final statement returns %s instead of %s at column %d.",
				have[i].Type, c.Type, i+1)
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, cmp.Or(c.Name, f.Name))
	}
	return p, nil
}
