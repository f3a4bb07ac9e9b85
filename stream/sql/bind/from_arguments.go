package bind

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// hoistSubqueries rewrites a function in FROM whose arguments have subqueries, which can only be
// joined to a query's rows, and returns nil for any other:
//
//	f((SELECT 1)) t  =>  LATERAL (SELECT t.* FROM (SELECT (SELECT 1) a0) arguments, f(a0) t) t
func (b *binder) hoistSubqueries(n *ast.RangeFunction) *ast.RangeSubselect {
	call, at := functionOf(n), n.Location()
	if call == nil || !b.rules.Supports(feature.Routines) {
		return nil
	}
	const table = "weir.arguments"
	var targets []ast.Node
	args := slices.Clone(Items(call.Args))
	for i, arg := range args {
		if !b.mentionsSubquery(arg) {
			continue
		}
		name := table + strconv.Itoa(i)
		ref := ast.NewColumnRef(ast.NewString(name))
		args[i] = ref
		if named, ok := arg.(*ast.NamedArgExpr); ok {
			copied := *named
			arg, copied.Arg, args[i] = named.Arg, ref, &copied
		}
		targets = append(targets, ast.NewResTarget(name, arg))
	}
	needed := func(f *catalog.Function) bool {
		return f.IsRoutine() || f.Kind() == catalog.TableFunction
	}
	if targets == nil || !b.isSet(call) && !b.callsRoutine(call, needed) {
		return nil
	}
	plain, item, name := *call, *n, LastPart(call.Funcname)
	plain.Args, item.Functions = ast.NewNodeList(args...), ast.NewNodeList(ast.NewNodeList(&plain))
	if n.Alias != nil {
		name = n.Alias.AliasName
	}
	source, q := ast.NewSelectStmt(), ast.NewSelectStmt()
	source.TargetList = ast.NewNodeList(targets...)
	q.FromClause = ast.NewNodeList(lateral(source, ast.NewAlias(table, nil), at), &item)
	q.TargetList = ast.NewNodeList(
		ast.NewResTarget("", ast.NewColumnRef(ast.NewString(name), &ast.A_Star{})))
	return lateral(q, ast.NewAlias(name, nil), at)
}

func (b *binder) mentionsSubquery(n ast.Node) (found bool) {
	parse.Visit(n, func(n ast.Node) bool {
		b.Pay(1)
		_, is := n.(*ast.SubLink)
		found = found || is
		return !found
	})
	return found
}

// tableCallToFrom rewrites SELECT f(x), for a table function, to SELECT f FROM f(x) f. It returns
// any other query unchanged.
func (b *binder) tableCallToFrom(q *ast.SelectStmt) *ast.SelectStmt {
	if len(Items(q.TargetList)) != 1 || HasItems(q.FromClause) ||
		!b.rules.Supports(feature.Routines) {
		return q
	}
	target, _ := q.TargetList.Items[0].(*ast.ResTarget)
	if target == nil {
		return q
	}
	call, _ := target.Val.(*ast.FuncCall)
	if call == nil || !b.callsKind(call, catalog.TableFunction) {
		return q
	}
	const table = "weir.function"
	item := ast.NewRangeFunction(false, false, false, ast.NewNodeList(ast.NewNodeList(call)),
		ast.NewAlias(table, nil), nil)
	item.SetLocation(call.Location())
	out := *q
	out.FromClause = ast.NewNodeList(item)
	out.TargetList = ast.NewNodeList(ast.NewResTarget(
		cmp.Or(target.Name, LastPart(call.Funcname)), ast.NewColumnRef(ast.NewString(table))))
	return &out
}
