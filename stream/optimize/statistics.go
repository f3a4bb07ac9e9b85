package optimize

import (
	"math"

	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// Statistics describes the relations that a query reads. Its answers may be stale or wrong: they
// affect the speed of a query, and never its rows.
type Statistics interface {
	// Rows estimates the number of rows of a relation. It must be cheap.
	Rows(relation uint32) float64
	// Keys returns the sets of columns, in the relation's row space, that no two rows share.
	Keys(relation uint32) [][]int
	// Sample returns a sample of a relation, or nil if there is none.
	Sample(relation uint32) *Sample
	// Now returns the value of now(), in microseconds since 1970-01-01 UTC.
	Now() int64
}

// Sample is a subset of the rows of a relation, with the column statistics that follow from it. It
// is immutable.
type Sample struct {
	rows     *batch.Batch // in the row space
	complete bool         // it has all rows of the relation
	distinct []float64    // estimated distinct values of the relation, by column
}

// NewSample returns the sample that consists of the given runs, of a relation with total rows. Each
// run has rows that are stored next to one another, in the relation's row space. It returns nil if
// there are no rows.
func NewSample(runs []*batch.Batch, total float64) *Sample {
	size := 0
	for _, r := range runs {
		size += r.Len
	}
	if size == 0 {
		return nil
	}
	rows := *batch.Concat(runs[0].Types(), runs...)
	rows.Weights = nil
	s := &Sample{rows: &rows, complete: float64(size) >= total}
	for c, col := range rows.Cols {
		d := estimateDistinct(runs, c, min(1, float64(size)/total))
		s.distinct = append(s.distinct, max(1, min(d, valueRange(col))))
	}
	return s
}

// Size returns the memory that the sample holds, in bytes.
func (s *Sample) Size() int64 {
	if s == nil {
		return 0
	}
	return s.rows.Size()
}

// estimateDistinct estimates the distinct values of a column from runs that hold the given fraction
// of the rows. It uses the estimator Duj1 of Haas and Stokes (1998), as PostgreSQL does. A value
// counts once in each run, because neighbouring rows are not independent (COLLAPSE in Chaudhuri,
// Das and Srivastava, "Effective Use of Block-Level Sampling in Statistics Estimation", 2004).
func estimateDistinct(runs []*batch.Batch, column int, fraction float64) float64 {
	type seen struct{ lastRun, runs int }
	values := map[string]seen{}
	var n, once float64
	var key []byte
	for r, run := range runs {
		cols := run.Cols[column : column+1]
		for i := range run.Len {
			if cols[0].IsNull(i) {
				continue
			}
			key = row.AppendKey(key[:0], cols, i)
			v := values[string(key)]
			if v.runs > 0 && v.lastRun == r {
				continue
			}
			values[string(key)] = seen{r, v.runs + 1}
			switch n++; v.runs {
			case 0:
				once++
			case 1:
				once--
			}
		}
	}
	if n == 0 {
		return 0
	}
	return n * float64(len(values)) / (n - once + float64(once*fraction))
}

// valueRange returns how many values lie between the least and the greatest of an integer or date
// column, and infinity for other columns.
func valueRange(col *value.Vec) float64 {
	switch col.Type.Kind {
	case value.Int2, value.Int4, value.Int8, value.Date:
	default:
		return math.Inf(1)
	}
	lo, hi := math.Inf(1), math.Inf(-1)
	for i, x := range col.Ints[:col.Len()] {
		if !col.IsNull(i) {
			lo, hi = min(lo, float64(x)), max(hi, float64(x))
		}
	}
	return hi - lo + 1
}
