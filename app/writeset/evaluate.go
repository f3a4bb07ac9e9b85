package writeset

import (
	"cmp"
	"errors"

	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// run evaluates a plan and returns all its rows, with the hidden columns last.
func (s *State) run(p plan.Node) (*engine.Rows, *tx.Reject) {
	if !s.chargeValues(p) {
		return nil, table.BudgetExceeded()
	}
	env := s.QueryEnv(p)
	env.MaxRows, env.Calls, env.Budget = cmp.Or(s.MaxRows, table.StatementRows), s.Calls, s.Budget
	env.Watch = s.Watch
	a, err := s.Engine().Answer(p, env)
	if err == nil && a.Fault != nil {
		err = a.Fault
	}
	if err != nil {
		return nil, statement.QueryRefused(err)
	}
	if s.Budget.Meters() && !s.Budget.Charge(0, a.RowsBytes()) {
		return nil, table.BudgetExceeded()
	}
	if s.Watch != nil {
		if err := s.Watch(a.Size() + a.RowsBytes()); err != nil {
			return nil, statement.QueryRefused(err)
		}
	}
	return a.Rows(), nil
}

// answer evaluates a plan that may call volatile functions.
func (s *State) answer(p plan.Node) (*engine.Rows, *tx.Reject) {
	h := engine.VolatileEvaluator{Env: s.Env(), Run: func(p plan.Node) (*engine.Rows, error) {
		rows, rej := s.run(p)
		if rej != nil {
			return nil, rej
		}
		return rows, nil
	}}
	if s.pinned != nil {
		h.Once = s.pinned.once
	}
	rows, err := h.Answer(p)
	if e, ok := errors.AsType[*value.Error](err); ok {
		return nil, tx.RejectError(e)
	}
	return rows, Refusal(err)
}

// chargeValues charges for compiling the constant relations of a plan, and reports whether the
// budget sufficed. The rows of volatile and data-modifying subqueries enter it after planning, once
// for each reference.
func (s *State) chargeValues(p plan.Node) bool {
	if !s.Budget.Meters() {
		return true
	}
	plan.Walk(p, func(n plan.Node) {
		if v, ok := n.(*plan.Values); ok && !s.Budget.Gone() {
			size := int64(len(v.Rows)) * batch.FixedBytes(plan.Types(v.Fields))
			for _, r := range v.Rows {
				size += int64(value.TextBytes(r))
			}
			s.Budget.Charge(0, 2*size)
		}
	})
	return !s.Budget.Gone()
}
