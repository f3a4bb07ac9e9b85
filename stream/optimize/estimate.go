package optimize

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/plan"
)

// Defaults for what the statistics do not tell.
const (
	defaultRows     = 1000 // of a relation
	defaultDistinct = 200  // values of a column
	setRows         = 10   // rows that a set-returning function or a recursion makes of one
	minUnmatched    = 0.1  // fraction of rows that an anti join keeps at least
	maxRows         = 1e30 // keeps products of many relations finite
)

// Estimator estimates the cardinalities of the nodes of plans, and remembers them. It is not safe
// for concurrent use.
type Estimator struct {
	stats Statistics // may be nil
	known map[plan.Node]*estimate
	scans int
	// evaluated counts the expression nodes that have been evaluated over samples.
	evaluated int
}

// NewEstimator returns an estimator that uses the given statistics, which may be nil.
func NewEstimator(s Statistics) *Estimator {
	return &Estimator{stats: s, known: map[plan.Node]*estimate{}}
}

// Rows estimates the number of rows that a node produces. It is at least 1.
func (e *Estimator) Rows(n plan.Node) float64 { return e.of(n).rows }

// Distinct estimates the number of different values in some columns of a node. It is at least 1.
func (e *Estimator) Distinct(n plan.Node, columns []int) float64 { return e.of(n).groups(columns) }

// estimate describes the output of a node.
type estimate struct {
	rows float64
	cols []column
}

// column describes one output column.
type column struct {
	// domain is the size of the set from which the values are drawn. Unlike distinct, it does not
	// shrink when a condition on other columns removes rows.
	domain   float64
	distinct float64
	source   *source // nil if the column is computed
	at       int     // column of source.sample
}

// source describes the rows of one scan that have passed the filters so far.
type source struct {
	scan     int          // identifies the scan
	total    float64      // rows of the relation
	sample   *batch.Batch // in the scan's columns; nil if there is none
	complete bool         // the sample has all rows
	// passing lists the rows of the sample that have passed. Copies of those rows for each filter of
	// a large query would take gigabytes. It is nil before the first filter.
	passing []int32
}

func (e *Estimator) of(n plan.Node) *estimate {
	if est := e.known[n]; est != nil {
		return est
	}
	est := e.derive(n)
	est.rows = min(max(est.rows, 1), maxRows)
	for i := range est.cols {
		c := &est.cols[i]
		c.domain = max(c.domain, 1)
		c.distinct = max(min(c.distinct, c.domain, est.rows), 1)
	}
	e.known[n] = est
	return est
}

// derive returns a new estimate, which shares no memory with those of the node's inputs.
func (e *Estimator) derive(n plan.Node) *estimate {
	switch n := n.(type) {
	case *plan.Scan:
		return e.scan(n, true)
	case *plan.Values:
		return computed(float64(len(n.Rows)), len(n.Fields))
	case *plan.Filter:
		if s, ok := n.Input.(*plan.Scan); ok && e.fixesKey(s, n.Pred) {
			est := e.scan(s, false) // a lookup needs no sample
			est.rows = 1
			return est
		}
		return e.filter(e.of(n.Input), n.Pred)
	case *plan.Project:
		return project(e.of(n.Input), n.Exprs)
	case *plan.Join:
		return e.join(n)
	case *plan.Aggregate:
		in := e.of(n.Input)
		out := computed(in.groups(n.GroupBy), plan.Width(n))
		for i, g := range n.GroupBy {
			out.cols[i] = in.cols[g]
		}
		return out
	case *plan.UnionAll:
		return e.union(n)
	}
	return e.other(n)
}

// computed returns an estimate for rows about whose columns nothing is known.
func computed(rows float64, width int) *estimate {
	est := &estimate{rows: rows, cols: make([]column, width)}
	for i := range est.cols {
		est.cols[i] = column{domain: rows, distinct: rows}
	}
	return est
}

func (e *Estimator) scan(n *plan.Scan, sampled bool) *estimate {
	e.scans++
	src := &source{scan: e.scans, total: defaultRows}
	var sample *Sample
	if e.stats != nil {
		if src.total = max(e.stats.Rows(n.Relation), 1); sampled {
			sample = e.stats.Sample(n.Relation)
		}
	}
	if sample != nil && fits(sample, n) {
		src.sample, src.complete = sample.rows.Project(n.Columns), sample.complete
	}
	est := &estimate{rows: src.total, cols: make([]column, len(n.Columns))}
	keys := e.keys(n)
	for i, c := range n.Columns {
		d := min(src.total, max(defaultDistinct, src.total/10))
		if slices.ContainsFunc(keys, func(k []int) bool { return len(k) == 1 && k[0] == i }) {
			d = src.total
		} else if src.sample != nil {
			d = min(src.total, sample.distinct[c])
		}
		est.cols[i] = column{domain: d, distinct: d, source: src, at: i}
	}
	return est
}

// fits reports whether a sample has the columns of a scan, which may use another schema version.
func fits(s *Sample, n *plan.Scan) bool {
	for i, c := range n.Columns {
		if c >= len(s.rows.Cols) || s.rows.Cols[c].Type != n.Fields[i].Type {
			return false
		}
	}
	return true
}

// keys returns the keys of a scan's relation that the scan reads in full, as columns of the scan.
func (e *Estimator) keys(n *plan.Scan) (out [][]int) {
	if len(n.Key) > 0 {
		out = append(out, n.Key)
	}
	if e.stats == nil {
		return out
	}
	for _, key := range e.stats.Keys(n.Relation) {
		at := make([]int, len(key))
		for i, c := range key {
			at[i] = slices.Index(n.Columns, c)
		}
		if len(at) > 0 && !slices.Contains(at, -1) {
			out = append(out, at)
		}
	}
	return out
}

// fixesKey reports whether a predicate equates all columns of some key of a scan with constants.
func (e *Estimator) fixesKey(n *plan.Scan, pred expr.Expr) bool {
	fixed := make([]bool, len(n.Columns))
	for _, c := range conjuncts(pred) {
		if col, op, ok := comparesWithConstant(c); ok && op == "eq" {
			fixed[col.Index] = true
		}
	}
	return slices.ContainsFunc(e.keys(n), func(key []int) bool {
		return !slices.ContainsFunc(key, func(c int) bool { return !fixed[c] })
	})
}

func project(in *estimate, exprs []expr.Expr) *estimate {
	out := &estimate{rows: in.rows, cols: make([]column, len(exprs))}
	for i, x := range exprs {
		if c, ok := x.(expr.Column); ok {
			out.cols[i] = in.cols[c.Index]
			continue
		}
		reads := expr.Columns(x)
		d := in.groups(reads)
		if out.cols[i] = (column{domain: d, distinct: d}); len(reads) == 1 {
			out.cols[i].domain = in.cols[reads[0]].domain
		}
	}
	return out
}

// groups estimates the number of different values in some columns. The columns of one scan have no
// more combinations than its relation has rows.
func (est *estimate) groups(columns []int) float64 {
	type part struct {
		source *source
		groups float64
	}
	var parts []part
	for _, at := range columns {
		c := est.cols[at]
		i := slices.IndexFunc(parts, func(p part) bool { return sameScan(p.source, c.source) })
		if i < 0 {
			parts = append(parts, part{c.source, c.distinct})
		} else {
			parts[i].groups = min(parts[i].groups*c.distinct, c.source.total)
		}
	}
	n := 1.0
	for _, p := range parts {
		n = min(n*p.groups, est.rows)
	}
	return n
}

func sameScan(a, b *source) bool { return a != nil && b != nil && a.scan == b.scan }

// keyPair is a pair of columns that a join equates.
type keyPair struct{ left, right column }

// keyDomain estimates from how many different keys the two sides of a join draw theirs. A pair of
// rows matches with the reciprocal probability. Several columns that connect the same two scans are
// taken to be a composite foreign key.
func keyDomain(pairs []keyPair) float64 {
	total := 1.0
	for i, p := range pairs {
		sameScans := func(q keyPair) bool {
			return sameScan(p.left.source, q.left.source) && sameScan(p.right.source, q.right.source)
		}
		if slices.ContainsFunc(pairs[:i], sameScans) {
			continue
		}
		d := max(p.left.domain, p.right.domain)
		for _, q := range pairs[i+1:] {
			if sameScans(q) {
				more := max(q.left.domain, q.right.domain)
				d = max(d, more, min(d*more, p.left.source.total, p.right.source.total))
			}
		}
		total = min(total*d, maxRows)
	}
	return total
}

// matches describes how the rows of the left side of a join match those of the right side.
type matches struct {
	fanout   float64 // matches of a left row, on average
	fraction float64 // left rows that have a match
}

// rows returns the rows that a join of some kind makes of one left row, on average.
func (m matches) rows(kind plan.JoinKind) float64 {
	switch kind {
	case plan.InnerJoin:
		return m.fanout
	case plan.SemiJoin:
		return m.fraction
	case plan.AntiJoin:
		return max(1-m.fraction, minUnmatched)
	}
	return max(1, m.fanout+1-m.fraction)
}

// match estimates the matches of a join, where pairs describes the columns of both sides.
func (e *Estimator) match(
	pairs, right *estimate, leftKeys, rightKeys []int, residual expr.Expr,
) matches {
	keys := make([]keyPair, len(leftKeys))
	for i, k := range leftKeys {
		keys[i] = keyPair{pairs.cols[k], right.cols[rightKeys[i]]}
	}
	domain, passing := keyDomain(keys), 1.0
	if residual != nil {
		passing = e.filter(pairs, residual).rows / pairs.rows
	}
	fanout := right.rows / domain * passing
	return matches{fanout, min(1, fanout, right.groups(rightKeys)/domain)}
}

func (e *Estimator) join(n *plan.Join) *estimate {
	l, r := e.of(n.Left), e.of(n.Right)
	out := &estimate{rows: l.rows * r.rows, cols: slices.Concat(l.cols, r.cols)}
	out.rows = l.rows * e.match(out, r, n.LeftKeys, n.RightKeys, n.Residual).rows(n.Kind)
	if n.Kind == plan.FullJoin {
		out.rows = max(out.rows, r.rows)
	}
	if n.Kind == plan.InnerJoin || n.Kind == plan.SemiJoin {
		for i, k := range n.LeftKeys {
			a, b := &out.cols[k], &out.cols[len(l.cols)+n.RightKeys[i]]
			a.domain, a.distinct = min(a.domain, b.domain), min(a.distinct, b.distinct)
			b.domain, b.distinct = a.domain, a.distinct
		}
	}
	if n.Kind.Half() {
		out.cols = out.cols[:len(l.cols)]
	}
	return out
}

func (e *Estimator) union(n *plan.UnionAll) *estimate {
	out := computed(0, plan.Width(n))
	for _, in := range n.Inputs {
		est := e.of(in)
		out.rows += est.rows
		for i, c := range est.cols {
			out.cols[i].domain = max(out.cols[i].domain, c.domain)
			out.cols[i].distinct += c.distinct
		}
	}
	return out
}

// other estimates the remaining kinds of node from their first input.
func (e *Estimator) other(n plan.Node) *estimate {
	inputs := n.Children()
	if len(inputs) == 0 {
		return computed(defaultRows, plan.Width(n))
	}
	in := e.of(inputs[0])
	rows := in.rows
	switch n := n.(type) {
	case *plan.Sort:
		if n.Limit >= 0 {
			rows = min(rows, float64(n.Limit))
		}
	case *plan.TopN:
		if n.Limit >= 0 {
			rows = min(rows, float64(n.Limit)*in.groups(n.PartitionBy))
		}
	case *plan.SetOp:
		if !n.Except {
			rows = min(rows, e.Rows(n.Right))
		}
	case *plan.Flatten:
		rows *= setRows
	case *plan.Recursive:
		return computed(rows*setRows, plan.Width(n))
	case *plan.Match:
		return computed(rows, plan.Width(n))
	}
	out := computed(rows, plan.Width(n))
	copy(out.cols, in.cols) // these nodes only append columns
	return out
}
