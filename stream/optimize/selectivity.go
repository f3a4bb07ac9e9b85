package optimize

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// Selectivities of conditions for which there is no sample.
const (
	rangeSelectivity   = 1.0 / 3
	patternSelectivity = 0.05
	nullSelectivity    = 0.05
	defaultSelectivity = 0.5
)

const (
	// minSampleRows is the smallest incomplete sample that is trusted.
	minSampleRows = 16
	// maxEvaluated bounds the expression nodes that one Estimator evaluates over samples.
	maxEvaluated = 4096
	// sampleWork bounds the work of the function calls of one condition over a sample.
	sampleWork = 100_000
)

// filter estimates the rows that pass a predicate. A conjunct on the columns of one scan is
// evaluated over the sample rows that have passed the earlier ones, which accounts for
// correlations.
func (e *Estimator) filter(in *estimate, pred expr.Expr) *estimate {
	out := &estimate{rows: in.rows, cols: slices.Clone(in.cols)}
	for _, c := range conjuncts(pred) {
		reads := expr.Columns(c)
		sel, ok := e.sampled(out, c, reads)
		if !ok {
			sel = e.guess(out, c)
		}
		if out.rows *= sel; len(reads) == 1 {
			col := &out.cols[reads[0]]
			if col.domain = max(1, col.domain*sel); isEquality(c) {
				col.domain = 1
			}
		}
	}
	return out
}

func isEquality(c expr.Expr) bool {
	_, op, ok := comparesWithConstant(c)
	return ok && op == "eq"
}

// sampled measures the selectivity of a condition on a sample, and removes the rows that fail it
// from the sample of est. It returns false if no one sample has the columns that the condition
// reads.
func (e *Estimator) sampled(est *estimate, c expr.Expr, reads []int) (float64, bool) {
	if len(reads) == 0 {
		return 0, false
	}
	src := est.cols[reads[0]].source
	if src == nil || src.sample == nil {
		return 0, false
	}
	n := src.sample.Len
	if src.passing != nil {
		n = len(src.passing)
	}
	if n == 0 || !src.complete && n < minSampleRows ||
		slices.ContainsFunc(reads, func(i int) bool { return est.cols[i].source != src }) ||
		!e.mayEvaluate(c) {
		return 0, false
	}
	prog, err := expr.Compile(expr.Remap(c, func(i int) int { return slices.Index(reads, i) }))
	if err != nil {
		return 0, false
	}
	columns := make([]int, len(reads))
	for k, i := range reads {
		columns[k] = est.cols[i].at
	}
	rows := src.sample.Project(columns)
	if n < rows.Len {
		rows = rows.Select(src.passing)
	}
	meter := fn.NewMeter(sampleWork, sampleWork)
	passing, _ := prog.Filter(rows, fn.Env{Now: e.stats.Now(), Meter: meter})
	if meter.Out() {
		return 0, false
	}
	sel := float64(len(passing)) / float64(n)
	if len(passing) == 0 {
		sel = min(0.5/float64(n), e.guess(est, c))
	}
	rest := *src
	rest.passing = append([]int32{}, passing...)
	if src.passing != nil {
		for k, i := range passing {
			rest.passing[k] = src.passing[i]
		}
	}
	for i := range est.cols {
		if est.cols[i].source == src {
			est.cols[i].source = &rest
		}
	}
	return sel, true
}

// mayEvaluate reports whether a condition can be evaluated over a sample without side effects, and
// within the estimator's effort.
func (e *Estimator) mayEvaluate(c expr.Expr) bool {
	nodes, ok := 0, !expr.Draws(c)
	expr.Walk(c, func(x expr.Expr) bool {
		_, blob := x.(*expr.Blob) // a model or a module
		nodes, ok = nodes+1, ok && !blob
		return ok
	})
	if ok = ok && e.evaluated+nodes <= maxEvaluated; ok {
		e.evaluated += nodes
	}
	return ok
}

// guess estimates the selectivity of a condition from its form.
func (e *Estimator) guess(est *estimate, c expr.Expr) float64 {
	switch c := c.(type) {
	case expr.Const:
		if c.D.Bool() {
			return 1
		}
		return 0
	case *expr.And:
		sel := 1.0
		for _, a := range c.Args {
			sel *= e.guess(est, a)
		}
		return sel
	case *expr.Or:
		return e.guessOr(est, c)
	case *expr.Call:
		return e.guessCall(est, c)
	}
	return defaultSelectivity
}

func (e *Estimator) guessOr(est *estimate, or *expr.Or) float64 {
	var scans []*source
	for _, i := range expr.Columns(or) {
		if s := est.cols[i].source; !slices.Contains(scans, s) {
			scans = append(scans, s)
		}
	}
	none := 1.0
	for _, a := range or.Args {
		if len(scans) > 1 { // each branch may have conjuncts that a sample can decide
			none *= 1 - e.filter(est, a).rows/est.rows
		} else {
			none *= 1 - e.guess(est, a)
		}
	}
	return 1 - none
}

func (e *Estimator) guessCall(est *estimate, c *expr.Call) float64 {
	domain := 1.0
	for _, a := range c.Args {
		if col, ok := a.(expr.Column); ok {
			domain = max(domain, est.cols[col.Index].domain)
		} else if !expr.IsConst(a) {
			domain = max(domain, defaultDistinct)
		}
	}
	switch function(c) {
	case "not":
		return max(1-e.guess(est, c.Args[0]), nullSelectivity)
	case "eq", "is_not_distinct":
		return 1 / domain
	case "ne", "is_distinct":
		return max(1-1/domain, defaultSelectivity)
	case "lt", "le", "gt", "ge":
		return rangeSelectivity
	case "any.eq":
		if list, ok := c.Args[1].(expr.Const); ok && !list.D.IsNull() {
			return min(1, float64(len(value.ArrayElems(list.D)))/domain)
		}
	case "like", "ilike":
		return patternSelectivity
	case "is_null":
		return nullSelectivity
	case "is_not_null":
		return 1 - nullSelectivity
	}
	return defaultSelectivity
}
