package failure

import (
	"math"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// MaxWork is the work that one query may spend on showing that failed rows do not affect it.
const MaxWork = 1 << 23

// callWork bounds the work of one call in an expression that is evaluated for a failed row.
const callWork = 1 << 10

// Relations finds definitions. It must know all views below a query, with their plans.
type Relations interface {
	ByID(id uint32) *catalog.Relation
}

// ForQuery returns a tracer with a query and the plans of all views below it. budget may be nil.
func ForQuery(query plan.Node, cat Relations, budget *batch.Budget) *Tracer {
	meter := fn.NewMeter(callWork, math.MaxInt64).WithPatterns(true)
	meter.Detailed = true
	limit, calls := &batch.Budget{Left: MaxWork}, int64(0)
	t := &Tracer{Env: fn.Env{Meter: meter}, Pay: func(work int64) bool {
		work, calls = work+meter.Units-calls, meter.Units
		return budget.Take(work) && limit.Take(work)
	}}
	t.Add(Result, query, cat)
	catalog.Failures(plan.Inputs(query), func(id uint32) (*catalog.Relation, uint64) {
		def := cat.ByID(id)
		if def == nil || def.Kind != catalog.View || t.Has(id) || !t.Pay(int64(len(def.Plan))) {
			return nil, 0
		}
		below, err := plan.Decode(def.Plan)
		invariant.Check(err == nil, "the plan of view %d does not decode: %v", id, err)
		t.Add(id, below, cat)
		return def, 0
	})
	return t
}

// Excludes reports whether the Result is independent of all failed rows of a view. entries yields
// those of its error relation. example is the first row that may affect the Result, if any.
func (t *Tracer) Excludes(f catalog.Failure, entries func(yield func(key, entry []byte) bool)) (
	excludes bool, example []value.Datum,
) {
	excluded := uint64(0)
	for _, entry := range entries {
		weight, r, err := row.DecodeEntry(operator.ErrorTypes(), entry)
		invariant.Check(err == nil, "a failed row of view %d does not decode: %v", f.View.ID, err)
		if !t.Pay(operator.ErrorWork) ||
			t.Affects(f.View.ID, r[catalog.ErrOperator].I, r[catalog.ErrInput].S) {
			return false, r
		}
		excluded += weight
	}
	return excluded == f.Rows, nil
}
