package sysunits

import (
	"math"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/failure"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
)

// MaxTraceWork is the work that one query may spend on showing that failed rows do not affect it.
const MaxTraceWork = 1 << 23

// traceCallWork bounds the work of one call in an expression that is evaluated for a failed row.
const traceCallWork = 1 << 10

// Completeness decides whether failed rows keep a query from being answered.
type Completeness struct {
	Rules protocol.Rules
	// Errors returns the rows of an error relation. If it is nil or returns nil, every failed row
	// counts as affecting every query of its view.
	Errors func(*catalog.Relation) state.Reader
	Budget *batch.Budget // may be nil
}

// Check rejects a query that lacks a failed row which the owner of its view has not chosen to skip.
func (c Completeness) Check(p plan.Node, cat *catalog.Catalog, status StatusFunc) *tx.Reject {
	byDefault := !c.Rules.Has(legacy.FailedRowsOnlyWarn)
	var tracer *failure.Tracer
	for _, f := range Failures(plan.Inputs(p), cat, status) {
		if !f.Refused(byDefault) {
			continue
		}
		rej := Incomplete([]catalog.Failure{f}, true, cat)
		if !byDefault || c.Errors == nil {
			return rej
		}
		if tracer == nil {
			tracer = c.tracer(p, cat)
		}
		if affects, example := c.affects(tracer, f, cat); affects {
			rej.Example = example
			return rej
		}
	}
	return nil
}

// Skipped returns status without the failed rows that Check refuses. If it has accepted a query,
// they do not affect the answer, and need no warning.
func Skipped(rules protocol.Rules, cat *catalog.Catalog, status StatusFunc) StatusFunc {
	return func(id uint32) (catalog.Status, bool) {
		st, ok := status(id)
		if st.ErrorCount > 0 && !rules.Has(legacy.FailedRowsOnlyWarn) && !cat.ByID(id).SkipsFailedRows() {
			st.ErrorCount = 0
		}
		return st, ok
	}
}

// tracer returns a tracer with a query and the plans of all views below it.
func (c Completeness) tracer(p plan.Node, cat *catalog.Catalog) *failure.Tracer {
	meter := fn.NewMeter(traceCallWork, math.MaxInt64).WithPatterns(true)
	meter.Detailed = true
	limit, calls := &batch.Budget{Left: MaxTraceWork}, int64(0)
	t := &failure.Tracer{Env: fn.Env{Meter: meter}, Pay: func(work int64) bool {
		work, calls = work+meter.Units-calls, meter.Units
		return c.Budget.Take(work) && limit.Take(work)
	}}
	t.Add(failure.Result, p, cat)
	catalog.Failures(plan.Inputs(p), func(id uint32) (*catalog.Relation, uint64) {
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

// affects reports whether a failed row of a view may affect the query, and describes the first.
func (c Completeness) affects(t *failure.Tracer, f catalog.Failure, cat *catalog.Catalog) (
	affects bool, example *tx.Example,
) {
	errors := cat.Named(catalog.Name{Schema: f.View.Schema, Name: f.View.Name + catalog.ErrorsSuffix})
	rows := c.Errors(errors)
	if rows == nil {
		return true, nil
	}
	unaffecting := uint64(0)
	rows.Scan(nil, nil, func(_, entry []byte) bool {
		weight, r, err := row.DecodeEntry(operator.ErrorTypes(), entry)
		invariant.Check(err == nil, "a failed row of view %d does not decode: %v", f.View.ID, err)
		if t.Pay(operator.ErrorWork) &&
			!t.Affects(f.View.ID, r[catalog.ErrOperator].I, r[catalog.ErrInput].S) {
			unaffecting += weight
			return true
		}
		example = &tx.Example{Relation: errors.ID, Detail: txt.Sprintf(
			"Row (%s) has failed in %q with SQLSTATE %s.",
			r[catalog.ErrInputText].S, r[catalog.ErrExpression].S, r[catalog.ErrSQLState].S)}
		return false
	})
	return unaffecting != f.Rows, example
}
