package bind

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/index"
	"weir/stream/value"
)

// indexExpression binds an expression that is a column of an index or of a conflict target. One
// that is merely a column in parentheses yields that column.
func (b *binder) indexExpression(r *catalog.Relation, n ast.Node) (catalog.IndexColumn, error) {
	at := n.Location()
	e, err := b.immutableExpr(r, n)
	if err != nil {
		return catalog.IndexColumn{}, err
	}
	col, plain := e.(expr.Column)
	switch {
	case slices.ContainsFunc(expr.Columns(e), func(i int) bool { return r.Columns[i].Hidden }):
		err = b.unsupported(at, "an index on a system column is",
			"Store the value in a column of your own, and index that.")
	case plain && col.T == r.Columns[col.Index].Type:
		return catalog.IndexColumn{Column: col.Index}, nil
	case r.Kind != catalog.Table:
		err = b.unsupported(at, "an index on an expression of a materialized view is",
			"Add the expression to the view's query as a column, and index that.")
	case !isStorable(e.Type()):
		err = b.pseudoTypeError("row", at)
	}
	if err != nil {
		return catalog.IndexColumn{}, err
	}
	name := OutputName(n)
	if name == OutputName(nil) {
		name = "expr"
	}
	code, err := b.encodeExpr(index.Canonical(e))
	return catalog.IndexColumn{Column: -1, Expr: string(code), Name: name}, err
}

// immutableExpr binds an expression whose value depends only on a row of r. Its constants are
// folded, as they are in the filters that it will be compared with.
func (b *binder) immutableExpr(r *catalog.Relation, n ast.Node) (expr.Expr, error) {
	bind := func() (expr.Expr, error) {
		s, err := b.bindExpr(n, &exprContext{scope: b.rowScope(r), clause: "index expressions"})
		if err == nil {
			s, err = b.defaultToText(s)
		}
		return s.expr, err
	}
	// Binding it like a default marks every call that depends on the session's settings.
	role, params := b.usesRole, len(b.params)
	b.usesRole, b.inDefault = false, true
	e, err := bind()
	b.inDefault = false
	switch {
	case err != nil:
		return nil, err
	case len(b.params) > params:
		return nil, b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	case b.usesRole || !walkWhile(e, immutable):
		return nil, b.errorf(n.Location(), stateInvalid,
			"functions in index expression must be marked IMMUTABLE")
	}
	b.usesRole = role
	if e, err = bind(); err != nil {
		return nil, err
	}
	return b.foldCalls(e), nil
}

// foldCalls evaluates the calls in e whose arguments are constant, except those that fail.
func (b *binder) foldCalls(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		call, ok := e.(*expr.Call)
		if !ok || slices.ContainsFunc(call.Args, isVariable) {
			return e
		}
		if d, ok := b.constantOf(e); ok {
			return expr.Const{D: d, T: call.T}
		}
		return e
	})
}

func isVariable(e expr.Expr) bool {
	_, constant := e.(expr.Const)
	return !constant
}

// immutable reports whether the root of e depends only on its operands.
func immutable(e expr.Expr) bool {
	call, ok := e.(*expr.Call)
	if !ok || call.Fn == volatile.Local ||
		call.Fn == library.SettingsFunc { // the call that takes the settings decides
		return true
	}
	if base := call.WithoutSettings(); base != call {
		types := make([]value.Type, len(base.Args))
		for i, a := range base.Args {
			types[i] = a.Type()
		}
		return library.DependenceOf(base.Fn, types, base.T).Aspects == 0
	}
	return expr.IsConst(&expr.Call{Fn: call.Fn, T: call.T})
}

// indexColumnNames returns the names of the columns of an index. As in PostgreSQL, an expression is
// numbered if an earlier column has its name.
func indexColumnNames(r *catalog.Relation, columns []catalog.IndexColumn) (names []string) {
	for _, c := range columns {
		name := c.Name
		if c.Expr == "" {
			name = r.Columns[c.Column].Name
		}
		for n := 1; c.Expr != "" && n < catalog.MaxIndexColumns && slices.Contains(names, name); n++ {
			name = c.Name + strconv.Itoa(n)
		}
		names = append(names, name)
	}
	return names
}

// setKeys makes u an index on the given columns, some of which are expressions.
func (b *binder) setKeys(u *catalog.Unique, keys []catalog.IndexColumn) {
	u.Keys, u.Columns = keys, nil
	for _, k := range keys {
		if k.Expr == "" {
			u.Columns = append(u.Columns, k.Column)
		} else {
			u.Columns = append(u.Columns, expr.Columns(b.storedExpr([]byte(k.Expr)))...)
		}
	}
	slices.Sort(u.Columns)
	u.Columns = slices.Compact(u.Columns)
}

// calledFunctions returns the user-defined functions that the statement has called so far.
func (b *binder) calledFunctions() (ids []uint32) {
	for _, o := range b.info.Bindings {
		if o.Class == catalog.ClassFunction {
			ids = append(ids, o.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// indexCalling returns the index on expressions of r that calls one of the functions, or nil.
func indexCalling(r *catalog.Relation, functions ...uint32) *catalog.Unique {
	for i := range r.Uniques {
		for _, id := range r.Uniques[i].Calls {
			if slices.Contains(functions, id) {
				return &r.Uniques[i]
			}
		}
	}
	return nil
}

// likeExpressionIndex copies an index on expressions to r, under a new name. to maps the column
// numbers of its table to those of r.
func (b *binder) likeExpressionIndex(u catalog.Unique, r *catalog.Relation, to map[int]int) {
	remap := func(code []byte) []byte {
		return expr.AppendExpr(nil, expr.Remap(b.storedExpr(code), func(i int) int { return to[i] }))
	}
	keys := slices.Clone(u.Keys)
	for i := range keys {
		if k := &keys[i]; k.Expr == "" {
			k.Column = to[k.Column]
		} else {
			k.Expr = string(remap([]byte(k.Expr)))
		}
	}
	if u.Where != nil {
		u.Where = remap(u.Where)
	}
	b.setKeys(&u, keys)
	u.ID, u.Entries = 0, 0
	name := b.indexName(r, &catalog.Index{Columns: keys})
	if u.Excludes() {
		name, _ = b.exclusionName(r, &ast.Constraint{}, keys) // only a declared name can be taken
	}
	u.Name = name
	taken := func(o catalog.Unique) bool { b.Pay(1); return o.Name == u.Name }
	for n := 1; slices.ContainsFunc(r.Uniques, taken); n++ {
		u.Name = name + strconv.Itoa(n)
	}
	r.Uniques = append(r.Uniques, u)
}
