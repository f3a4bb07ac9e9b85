package sysunits

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/failure"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// Completeness decides whether failed rows keep a query from being answered.
type Completeness struct {
	Rules protocol.Rules
	// Errors returns the rows of an error relation. If it is nil or returns nil, every failed row
	// counts as affecting every query of its view.
	Errors func(*catalog.Relation) state.Reader
	Budget *batch.Budget // may be nil
	Waived bool          // the caller accounts for failed rows itself
}

// Check rejects a query that lacks a failed row which the owner of its view has not chosen to skip.
func (c Completeness) Check(p plan.Node, cat *catalog.Catalog, status StatusFunc) *tx.Reject {
	byDefault := !c.Rules.Has(legacy.FailedRowsOnlyWarn)
	var tracer *failure.Tracer
	for _, f := range Failures(plan.Inputs(p), cat, status) {
		if c.Waived || !f.Refused(byDefault) {
			continue
		}
		rej := Incomplete([]catalog.Failure{f}, true, cat)
		if !byDefault || c.Errors == nil {
			return rej
		}
		if tracer == nil {
			tracer = failure.ForQuery(p, cat, c.Budget)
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

// Concerning returns the statuses of a committed state with catalog.Status.FailedRowsFor a read.
func Concerning(read []uint32, cat *catalog.Catalog, status StatusFunc) StatusFunc {
	unreadable := slices.ContainsFunc(read, func(id uint32) bool {
		st, _ := status(id)
		return st.Rows == catalog.Unreadable
	})
	return func(id uint32) (catalog.Status, bool) {
		st, ok := status(id)
		st.ErrorCount = st.FailedRowsFor(cat.ByID(id), unreadable)
		return st, ok
	}
}

// ErrorsOf returns the error relation of a view.
func ErrorsOf(view *catalog.Relation, cat *catalog.Catalog) *catalog.Relation {
	return cat.Named(catalog.Name{Schema: view.Schema, Name: view.Name + catalog.ErrorsSuffix})
}

// affects reports whether a failed row of a view may affect the query, and describes the first.
func (c Completeness) affects(t *failure.Tracer, f catalog.Failure, cat *catalog.Catalog) (
	affects bool, example *tx.Example,
) {
	errors := ErrorsOf(f.View, cat)
	rows := c.Errors(errors)
	if rows == nil {
		return true, nil
	}
	excludes, r := t.Excludes(f, func(yield func(_, _ []byte) bool) { rows.Scan(nil, nil, yield) })
	if r != nil {
		example = &tx.Example{Relation: errors.ID, Detail: txt.Sprintf(
			"Row (%s) has failed in %q with SQLSTATE %s.",
			r[catalog.ErrInputText].S, r[catalog.ErrExpression].S, r[catalog.ErrSQLState].S)}
	}
	return !excludes, example
}

// FailedGroup counts rows of a view that have failed alike.
type FailedGroup struct {
	catalog.Failure
	SQLState string   // "" for rows that were not examined
	Inputs   []uint32 // the relations that the failing operator reads
	// Origins are the streams from which the rows can come. If there are any, Examined has the rows.
	Origins  []failure.Origin
	Examined []FailedRow
}

// FailedRow has the known values of a row that has failed a number of times.
type FailedRow struct {
	Values []value.Datum
	Weight uint64
}

// Affecting returns all failed rows that may affect a query, whether or not their view skips them.
// Those that the budget does not reach count as affecting it, so their number cannot make it fail.
func (c Completeness) Affecting(p plan.Node, cat *catalog.Catalog, status StatusFunc) (
	out []FailedGroup,
) {
	var t *failure.Tracer
	for _, f := range Failures(plan.Inputs(p), cat, status) {
		if t == nil {
			t = failure.ForQuery(p, cat, c.Budget)
		}
		left, groups := f.Rows, map[[2]string]int{}
		c.Errors(ErrorsOf(f.View, cat)).Scan(nil, nil, func(_, entry []byte) bool {
			if !t.Has(f.View.ID) || !t.Pay(operator.ErrorWork) {
				return false
			}
			weight, r, err := row.DecodeEntry(operator.ErrorTypes(), entry)
			invariant.Check(err == nil, "a failed row of view %d does not decode: %v", f.View.ID, err)
			op, code := r[catalog.ErrOperator].I, r[catalog.ErrSQLState].S
			if left -= min(left, weight); !t.Affects(f.View.ID, op, r[catalog.ErrInput].S) {
				return true
			}
			key := [2]string{strconv.FormatInt(op, 10), code}
			if _, known := groups[key]; !known {
				g := FailedGroup{Failure: f, SQLState: code, Inputs: plan.Inputs(t.Operator(f.View.ID, op))}
				g.Origins = t.Origins(f.View.ID, op, cat)
				g.Rows, groups[key] = 0, len(out)
				out = append(out, g)
			}
			g := &out[groups[key]]
			if g.Rows += weight; g.Origins != nil {
				values := t.Values(f.View.ID, op, r[catalog.ErrInput].S)
				g.Examined = append(g.Examined, FailedRow{values, weight})
			}
			return true
		})
		if f.Rows = left; left > 0 {
			out = append(out, FailedGroup{Failure: f, Inputs: f.View.Inputs})
		}
	}
	return out
}
