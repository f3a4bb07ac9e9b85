package point

import (
	"slices"
	"strings"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Query is a point lookup: it selects columns of the row in which certain columns equal constants.
// Those columns include the entire key or, for a stream, an integer or time column.
type Query struct {
	Scan *plan.Scan

	root    plan.Node
	columns []int // the output columns, as indexes into the row space
	equal   []equality
	key     []byte   // the key to fetch, for a table or view
	sought  equality // for a stream, the equality that is checked against zone maps
}

// equality requires a column of the scan to equal a non-NULL value.
type equality struct {
	column int
	value  value.Datum
}

// Of converts a plan to a Query. ok is false if the plan is not a point lookup.
func Of(p plan.Node) (q Query, ok bool) {
	q.root = p
	if sort, ok := p.(*plan.Sort); ok && sort.Limit != 0 && sort.Offset == 0 {
		p = sort.Input // a single row needs no sorting
	}
	project, _ := p.(*plan.Project)
	if project != nil {
		p = project.Input
	}
	filter, ok := p.(*plan.Filter)
	if !ok {
		return q, false
	}
	q.Scan, ok = filter.Input.(*plan.Scan)
	if !ok || !q.addEqualities(filter.Pred) || !q.chooseAccessPath() {
		return q, false
	}
	if project == nil {
		q.columns = q.Scan.Columns
		return q, true
	}
	q.columns = make([]int, len(project.Exprs))
	for i, e := range project.Exprs {
		column, ok := e.(expr.Column)
		if !ok {
			return q, false
		}
		q.columns[i] = q.Scan.Columns[column.Index]
	}
	return q, true
}

// addEqualities records the equalities in a conjunction, and reports whether it consists only of
// equalities.
func (q *Query) addEqualities(e expr.Expr) bool {
	if and, ok := e.(*expr.And); ok {
		return !slices.ContainsFunc(and.Args, func(a expr.Expr) bool { return !q.addEqualities(a) })
	}
	call, ok := e.(*expr.Call)
	if !ok || !strings.HasPrefix(string(call.Fn), "eq(") {
		return false
	}
	column, isColumn := call.Args[0].(expr.Column)
	c, isConst := call.Args[1].(expr.Const)
	if !isColumn || !isConst || c.D.Kind != column.T.Kind {
		return false
	}
	// Comparing composite values can yield NULL, and its work is metered.
	if k := c.D.Kind; k == value.Array || k == value.Record || k == value.JSONB {
		return false
	}
	q.equal = append(q.equal, equality{column.Index, c.D})
	return true
}

// chooseAccessPath builds the key, or picks the column to search a stream by. It reports whether
// that is possible.
func (q *Query) chooseAccessPath() bool {
	if !q.Scan.Stored {
		for _, q.sought = range q.equal {
			if q.sought.value.Kind.Class() == value.ClassInt {
				return true
			}
		}
		return false
	}
	q.key = append(make([]byte, 0, 32), row.KeyTag)
	for _, column := range q.Scan.Key {
		i := slices.IndexFunc(q.equal, func(e equality) bool { return e.column == column })
		if i < 0 {
			return false
		}
		q.key = row.AppendKeyDatum(q.key, q.equal[i].value)
	}
	q.key = row.StoredKey(q.key)
	return len(q.Scan.Key) > 0
}

// passes reports whether row i of b, which is in the row space, satisfies all equalities.
func (q *Query) passes(b *batch.Batch, i int) bool {
	return !slices.ContainsFunc(q.equal, func(e equality) bool {
		return !value.Equal(b.Cols[q.Scan.Columns[e.column]].Datum(i), e.value)
	})
}

// Schema returns the columns of the result.
func (q Query) Schema() []plan.Field { return q.root.Schema() }

// Range returns the keys lo <= key < hi to read from a stored relation.
func (q Query) Range() (lo, hi []byte) { return q.key, index.After(q.key) }

// Result filters and projects the rows that were read from Range. It returns nil if the key has
// several rows.
func (q Query) Result(b *batch.Batch) *batch.Batch {
	if b.Len > 1 || b.Weights != nil {
		return nil
	}
	if b.Len > 0 && !q.passes(b, 0) {
		b = &batch.Batch{Cols: b.Cols}
	}
	return b.Project(q.columns)
}
