package point

import (
	"slices"
	"strings"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Query is a point lookup: it selects columns of the row in which certain columns equal constants.
// Those columns include the entire key, all columns of an index or, for a stream, an integer or
// time column.
type Query struct {
	Scan  *plan.Scan
	Index *catalog.Index // the index to read; nil for the relation itself

	root    plan.Node
	columns []int // the output columns, as indexes into the row space
	equal   []equality
	lo, hi  []byte   // the keys to read, for a table or view
	sought  equality // for a stream, the equality that is checked against zone maps
}

// equality requires a column of the scan to equal a non-NULL value.
type equality struct {
	column int
	value  value.Datum
}

// Indexes lists the indexes of a relation that have all its rows.
type Indexes interface {
	Indexes(relation uint32) []*catalog.Index
}

// Of converts a plan to a Query. ok is false if the plan is not a point lookup. indexes may be nil.
func Of(p plan.Node, indexes Indexes) (q Query, ok bool) {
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
	if !ok || !q.addEqualities(filter.Pred) || !q.chooseAccessPath(indexes) {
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
	if c.D.Kind >= value.JSONB {
		return false
	}
	q.equal = append(q.equal, equality{column.Index, c.D})
	return true
}

// chooseAccessPath finds the keys to read, or picks the column to search a stream by. It reports
// whether that is possible.
func (q *Query) chooseAccessPath(indexes Indexes) bool {
	if !q.Scan.Stored {
		for _, q.sought = range q.equal {
			if q.sought.value.Kind.Class() == value.ClassInt {
				return true
			}
		}
		return false
	}
	return q.chooseKey() || indexes != nil && q.chooseIndex(indexes.Indexes(q.Scan.Relation))
}

// chooseKey reports whether the equalities fix the relation's key.
func (q *Query) chooseKey() bool {
	if len(q.Scan.Key) == 0 {
		return false
	}
	key := append(make([]byte, 0, 32), row.KeyTag)
	for _, column := range q.Scan.Key {
		i := slices.IndexFunc(q.equal, func(e equality) bool { return e.column == column })
		if i < 0 {
			return false
		}
		key = row.AppendKeyDatum(key, q.equal[i].value)
	}
	q.lo = row.StoredKey(key)
	q.hi = index.After(q.lo)
	return true
}

// chooseIndex picks the widest index whose columns the equalities all fix, if there is one.
func (q *Query) chooseIndex(all []*catalog.Index) bool {
	equalityOf := func(c catalog.IndexColumn) int { // an expression has no column number
		return slices.IndexFunc(q.equal,
			func(e equality) bool { return q.Scan.Columns[e.column] == c.Column })
	}
	for _, x := range all {
		if (q.Index == nil || len(x.Columns) > len(q.Index.Columns)) &&
			!slices.ContainsFunc(x.Columns, func(c catalog.IndexColumn) bool { return equalityOf(c) < 0 }) {
			q.Index = x
		}
	}
	if q.Index == nil {
		return false
	}
	parts := make([][]byte, len(q.Index.Columns))
	for i, c := range q.Index.Columns {
		parts[i] = row.AppendKeyDatum(nil, q.equal[equalityOf(c)].value)
	}
	q.lo, q.hi = index.Bounds(q.Index, parts, nil, nil)
	return true
}

// passes reports whether row i of b, which is in the row space, satisfies all equalities.
func (q *Query) passes(b *batch.Batch, i int) bool {
	return !slices.ContainsFunc(q.equal, func(e equality) bool {
		return !value.Equal(b.Cols[q.Scan.Columns[e.column]].Datum(i), e.value)
	})
}

// Schema returns the columns of the result.
func (q Query) Schema() []plan.Field { return q.root.Schema() }

// Range returns the keys lo <= key < hi to read from the Index, or from a stored relation.
func (q Query) Range() (lo, hi []byte) { return q.lo, q.hi }

// Result filters and projects the only row in Range, or nil if there is none. types are those of
// the row space.
func (q Query) Result(types []value.Type, found []value.Datum) *batch.Batch {
	if found == nil || slices.ContainsFunc(q.equal, func(e equality) bool {
		return !value.Equal(found[q.Scan.Columns[e.column]], e.value)
	}) {
		return &batch.Batch{}
	}
	out := &batch.Batch{Len: 1, Cols: make([]*value.Vec, len(q.columns))}
	for i, c := range q.columns {
		out.Cols[i] = value.NewVec(types[c], 1)
		out.Cols[i].AppendDatum(found[c])
	}
	return out
}
