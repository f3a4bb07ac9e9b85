package bind

import (
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Changed is a query for the rows of r, its target, that an UPDATE or DELETE changes; nil for other
// statements. The visible columns of r come first.
func Changed(r *catalog.Relation, stmt statement.Statement) plan.Node {
	var key, conds []expr.Expr
	var where expr.Expr
	var source plan.Node
	scan := ScanOf(r)
	switch st := stmt.(type) {
	case *statement.Update:
		key, where, source, scan.Named = st.Key, st.Where, st.Source, st.Reads
	case *statement.Delete:
		key, where, source, scan.Named = st.Key, st.Where, st.Source, st.Reads
	default:
		return nil
	}
	if source != nil {
		return source
	}
	for i, v := range key {
		col := ColumnAt(r.Key[i], r.Columns[r.Key[i]].Type)
		fn, _, result, err := library.Resolve("=", []value.Type{col.Type(), v.Type()})
		invariant.Check(err == nil, "a key does not compare with its column: %v", err)
		conds = append(conds, &expr.Call{Fn: fn, Args: []expr.Expr{col, v}, T: result})
	}
	if where != nil {
		conds = append(conds, where)
	}
	if len(conds) == 0 {
		return scan
	}
	return &plan.Filter{Input: scan, Pred: allOf(conds)}
}
