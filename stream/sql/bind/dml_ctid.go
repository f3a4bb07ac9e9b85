package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/texttype"
	"weir/stream/value"
)

// A ctid is a computed value that no index covers. This file turns the usual conditions on it into
// conditions on the key.

// ctidsAsKeys rewrites each conjunct of the form ctid IN (SELECT ctid FROM target ...) to compare
// the keys instead. Both sides read the same snapshot, so the same rows match.
func (ch *changedRows) ctidsAsKeys(where ast.Node) ast.Node {
	switch n := StripParens(where).(type) {
	case *ast.BoolExpr:
		if n.Boolop != ast.AND_EXPR {
			break
		}
		out := *n
		out.Args = ast.NewNodeList()
		for _, arg := range n.Args.Items {
			out.Args.Items = append(out.Args.Items, ch.ctidsAsKeys(arg))
		}
		return &out
	case *ast.SubLink:
		q, ok := n.Subselect.(*ast.SelectStmt)
		if !ok || n.SubLinkType != ast.ANY_SUBLINK || !isCTID(n.Testexpr, ch.scope.tables[0]) ||
			n.OperName != nil && LastPart(n.OperName) != "=" {
			break
		}
		inner := ch.selectsCTID(q)
		if inner == "" {
			break
		}
		out, keys := *n, *q
		keys.TargetList = ast.NewNodeList()
		for _, key := range ch.keyColumns(inner) {
			keys.TargetList.Items = append(keys.TargetList.Items, ast.NewResTarget("", key))
		}
		out.Subselect = &keys
		out.Testexpr = &ast.RowExpr{Args: ast.NewNodeList(ch.keyColumns(ch.scope.tables[0])...)}
		return &out
	}
	return where
}

// selectsCTID returns the name of the target table in q, if q only filters, sorts and limits its
// rows and returns their ctid. Otherwise it returns "".
func (ch *changedRows) selectsCTID(q *ast.SelectStmt) string {
	if len(Items(q.FromClause)) != 1 || len(Items(q.TargetList)) != 1 ||
		q.WithClause != nil || q.DistinctClause != nil || HasItems(q.GroupClause) ||
		slices.ContainsFunc(Items(q.SortClause), sortsByPosition) {
		return ""
	}
	from, ok := q.FromClause.Items[0].(*ast.RangeVar)
	if !ok || ch.b.findWith(from.RelName) != nil || from.Alias != nil && from.Alias.ColNames != nil {
		return ""
	}
	name := from.RelName
	if from.Alias != nil {
		name = from.Alias.AliasName
	}
	out, ok := q.TargetList.Items[0].(*ast.ResTarget)
	if r, _ := ch.b.relation(from); r != ch.r || !ok || out.Name != "" || !isCTID(out.Val, name) {
		return ""
	}
	return name
}

func sortsByPosition(n ast.Node) bool {
	by, ok := n.(*ast.SortBy)
	if ok {
		_, ok = StripParens(by.Node).(*ast.A_Const)
	}
	return ok
}

func isCTID(n ast.Node, table string) bool {
	ref, ok := n.(*ast.ColumnRef)
	if !ok {
		return false
	}
	parts, star := NameParts(ref.Fields)
	return !star && (slices.Equal(parts, []string{ctid}) ||
		slices.Equal(parts, []string{table, ctid}))
}

func (ch *changedRows) keyColumns(table string) (out []ast.Node) {
	for _, k := range ch.r.Key {
		out = append(out, ast.NewColumnRef(ast.NewString(table), ast.NewString(ch.r.Columns[k].Name)))
	}
	return out
}

// addKeysOfCTIDs adds a condition on the integer key of the target if WHERE compares its ctid with
// constants that contain their keys.
func (ch *changedRows) addKeysOfCTIDs() error {
	b, column := ch.b, ch.r.IntegerKey()
	if column < 0 || ch.joins || len(b.info.CTIDs) == 0 {
		return nil
	}
	for _, c := range ch.where {
		keys := ch.keysOfCTIDs(c)
		if keys == nil {
			continue
		}
		type bound struct {
			op  string
			key uint64
		}
		bounds := []bound{{"=", keys[0]}}
		if ch.keyRange = len(keys) > 1; ch.keyRange {
			bounds = []bound{{">=", slices.Min(keys)}, {"<=", slices.Max(keys)}}
		}
		key := scalar{expr: ColumnAt(column, ch.r.Columns[column].Type)}
		for _, k := range bounds {
			v := expr.Const{D: value.NewInt4(int32(k.key)), T: int4Type}
			s, err := b.apply(0, k.op, key, scalar{expr: v})
			if err != nil {
				return err
			}
			ch.where = slices.Insert(ch.where, 0, s.expr)
		}
		break
	}
	return nil
}

// keysOfCTIDs returns the keys in ctid = constant or ctid = ANY (constant). It returns nil for any
// other condition, and if a constant does not contain a key.
func (ch *changedRows) keysOfCTIDs(cond expr.Expr) (keys []uint64) {
	call, ok := cond.(*expr.Call)
	if !ok || call.Fn != "eq(text,text)" && call.Fn != equalsAnyText {
		return nil
	}
	if left, ok := withoutRelabelling(call.Args[0]).(*expr.Call); !ok || left.Fn != texts.TupleID {
		return nil
	}
	d, _ := ch.b.constantOf(call.Args[1])
	list := []value.Datum{d}
	if d.Kind == value.Array {
		list = value.ArrayElems(d)
	}
	for _, d := range list {
		tid, ok := texttype.ParseTID(d.S)
		if !ok || tid>>16 >= texts.HashedBlocks {
			return nil
		}
		keys = append(keys, tid>>16)
	}
	return keys
}

func withoutRelabelling(e expr.Expr) expr.Expr {
	if c, ok := e.(*expr.Coalesce); ok && len(c.Args) == 1 {
		return c.Args[0]
	}
	return e
}

// hasCTID reports whether the name ctid refers to the system column of r.
func (b *binder) hasCTID(r *catalog.Relation) bool {
	return b.rules.Supports(feature.CTID) && !r.Corrected() && !slices.Contains(columnNames(r), ctid)
}
