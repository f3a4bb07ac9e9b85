package writeset

import (
	"slices"

	"weir/app/entries"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/value"
)

// Env is what expressions see.
func (s *State) Env() expr.Env {
	return expr.Env{Now: s.Began, Role: s.Member.Role, Meter: s.Calls, Draws: draws{s}}
}

// QueryEnv is what a query sees: all rows up to now.
func (s *State) QueryEnv(p plan.Node) engine.Env {
	env := engine.Env{
		BlockTime: s.Began, Wide: s.X.Rules.WideRows, Watermarks: s.Base.Watermarks(),
		CallWork:  replicated.CallWork(s.X.Rules, &s.X.Params),
		Relations: rows{s}, MeteredPatterns: s.X.Rules.MeteredPatterns,
		History: history{replicated.History{
			Log: s.Base.Log, Relation: s.logRelation, Erased: s.X.Erased, Budget: s.Budget,
		}},
	}
	if r, ok := s.Base.(Remote); ok {
		env.History = r.History(p)
	}
	if s.X.Rules.Programs {
		env.Indexes = indexes{s}
	}
	return env
}

// history is what a body reads of logs. What cannot be read is this node's own trouble: it is
// raised, and neither a verdict on the statement that asked nor a broken invariant.
type history struct{ replicated.History }

// Rows implements engine.History.
func (h history) Rows(id uint32, after int64, limit int) (*batch.Batch, int64, bool, error) {
	rows, next, more, err := h.History.Rows(id, after, limit)
	replicated.OrFault(err)
	return rows, next, more, nil
}

// rows reads tables with what was written so far, and everything else from the base.
type rows struct{ s *State }

// Relation implements state.Relations.
func (r rows) Relation(id uint32) state.Reader {
	// A view may have the ids of a table that was written to and then taken back.
	if r.s.written[id] && r.s.Relation(id) != nil && r.s.Relation(id).Def.Grows() {
		return r.s.seen(r.s.RowsOf(id))
	}
	return r.s.reader(r.s.RowsOf(id))
}

// Answer answers the query of a statement, whose rows count against the body. Hidden columns are
// behind the others and go.
func (s *State) Answer(source plan.Node) (*engine.Rows, *tx.Reject) {
	rows, rej := s.AnswerAll(source)
	if rej != nil {
		return nil, rej
	}
	for i, r := range rows.Rows {
		rows.Rows[i] = r[:len(rows.Visible)]
	}
	return rows, nil
}

// AnswerAll is Answer with the hidden columns.
func (s *State) AnswerAll(source plan.Node) (*engine.Rows, *tx.Reject) {
	source = s.filled(source)
	if rej := s.MayRead(source); rej != nil {
		return nil, rej
	}
	source, rej := s.Readable(source)
	if rej != nil {
		return nil, rej
	}
	rows, rej := s.answer(source)
	if rej != nil {
		return nil, rej
	}
	s.warnOfFailedRows(source)
	return rows, nil
}

// Eval evaluates expressions over no columns.
func (s *State) Eval(list []expr.Expr) ([]value.Datum, *tx.Reject) {
	return table.EvalAll(list, nil, s.Env())
}

// Readable returns a query that can run here, or refuses one over a view that is not live.
func (s *State) Readable(p plan.Node) (plan.Node, *tx.Reject) {
	if rej := s.Planning(func(m *cost.Meter) {
		if whole := s.unfilled(m, p); whole != p {
			m.PayCompile(whole)
			p = whole
		}
	}); rej != nil {
		return nil, rej
	}
	if rej := s.refuseStale(p); rej != nil {
		return nil, rej
	}
	visited := int64(0)
	rej := entries.NotLive(p, s.Catalog(), func(id uint32) (catalog.Status, bool) {
		visited++
		return s.status(id)
	})
	if s.X.Rules.CompleteViews {
		s.Budget.Take(visited / statusesPerUnit)
	}
	return p, rej
}

// statusesPerUnit is how many views below a query one unit of work checks for failed rows.
const statusesPerUnit = 4

// status is that of a relation as a query of the body finds it.
func (s *State) status(id uint32) (catalog.Status, bool) {
	if r := s.relations[id]; r != nil && r.Def.Kind != catalog.View {
		return catalog.Status{State: catalog.Live}, true
	}
	st := s.X.Status[id]
	if st == nil {
		return catalog.Status{State: catalog.Backfilling}, false
	}
	return *st, true
}

// warnOfFailedRows adds to Warnings the views below a plan that have left out rows.
func (s *State) warnOfFailedRows(p plan.Node) {
	for _, n := range entries.FailedRows(plan.Inputs(p), s.Catalog(), s.status) {
		if !slices.Contains(s.Warnings, n) {
			s.Warnings = append(slices.Clip(s.Warnings), n)
		}
	}
}
