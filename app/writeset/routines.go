package writeset

import (
	"slices"

	"weir/app/tx"
	"weir/ledger"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/fn/volatile"
	"weir/stream/sql"
	"weir/stream/value"
)

// Routines runs the routines and triggers of a statement. Package app/routine implements it, above
// the packages that call it.
type Routines interface {
	// Call implements fn.RoutineCaller.
	Call(id uint32, args []value.Datum, types []value.Type, result value.Type) (
		[]value.Datum, *value.Error,
	)
	// Applies evaluates the WHEN condition of a trigger.
	Applies(f *Firing) (bool, *tx.Reject)
	// Fire runs a trigger's function, and returns the row that it returns.
	Fire(f *Firing) (value.Datum, *tx.Reject)
	// Defer returns a function that fires a trigger later, as the current user.
	Defer(f *Firing) func() *tx.Reject
	// Reads counts the statements of volatile routines so far that have read a relation.
	Reads(relation uint32) int
	// Running reports whether the current statement is one of a routine.
	Running() bool
}

// Firing is one occasion on which a trigger fires.
type Firing struct {
	Table   *catalog.Relation
	Trigger *catalog.Trigger
	Event   catalog.Event
	// Old and New are records of type Row, or NULL.
	Row      value.Type
	Old, New value.Datum
	// Transition has the rows of the whole statement. It is nil unless the trigger names them.
	Transition *Transition
	// InAction is set if it fires within a referential action, which pg_trigger_depth counts.
	InAction bool
}

// Transition holds the rows that a statement has removed from a table and added to it, as the
// fields of its row type.
type Transition struct{ Old, New [][]value.Datum }

// Effect is what remains to be applied of a statement that a routine has executed. The effects of a
// transaction form a list, newest first, of which Undo drops the end.
type Effect struct {
	Prev *Effect
	// Value is set when the statement has succeeded. Package app/routine defines its types.
	Value any
}

// AddEffect appends an effect for a statement that is about to run, so that it precedes those of
// the statements that it causes.
func (s *State) AddEffect() *Effect {
	s.effects = &Effect{Prev: s.effects}
	return s.effects
}

// LastEffect returns the newest effect, or nil.
func (s *State) LastEffect() *Effect { return s.effects }

// TakeEffects removes all effects, and returns their values in order.
func (s *State) TakeEffects() (list []any) {
	for ; s.effects != nil; s.effects = s.effects.Prev {
		if s.effects.Value != nil {
			list = append(list, s.effects.Value)
		}
	}
	slices.Reverse(list)
	return list
}

// CallRoutine implements fn.RoutineCaller.
func (d draws) CallRoutine(id uint32, args []value.Datum, types []value.Type, result value.Type) (
	[]value.Datum, *value.Error,
) {
	if d.s.Routines == nil {
		return nil, volatile.ErrNoRoutines
	}
	return d.s.Routines.Call(id, args, types, result)
}

// Select evaluates a query, a CALL or a DO.
func (s *State) Select(q *sql.Select) ([][]value.Datum, *tx.Reject) {
	if q.Command != "" {
		result, rej := s.Eval(q.Plan.Scalars())
		if rej != nil || q.Columns == nil {
			return nil, rej
		}
		if result[0].IsNull() { // the last statement of a procedure in SQL has found no row
			return nil, tx.RejectSQL("P0002", "procedure returned null record")
		}
		return [][]value.Datum{value.RecordValues(result[0])}, nil
	}
	if s.runs(q) {
		return s.selectLoaded(q)
	}
	if q.CallsRoutines && s.pinned == nil { // it must not see what they write
		defer s.PinSnapshot()()
	}
	return s.Answer(q.Plan)
}

// Snapshot is what the queries of a statement see. The zero value stands for all writes so far.
type Snapshot struct{ pinned *statementSnapshot }

// Snapshot returns the snapshot of the current statement.
func (s *State) Snapshot() Snapshot { return Snapshot{s.pinned} }

// UseSnapshot makes a nested statement see a snapshot, until restore is called.
func (s *State) UseSnapshot(of Snapshot) (restore func()) {
	before := s.pinned
	if s.pinned = nil; of.pinned != nil {
		s.pinned = newStatementSnapshot(of.pinned.marks, of.pinned.past)
	}
	return func() { s.pinned = before }
}

func newStatementSnapshot(marks []int, seen map[ledger.Unit]*past) *statementSnapshot {
	return &statementSnapshot{
		marks: marks, past: seen, given: map[int][][]value.Datum{}, once: map[int][][]value.Datum{},
	}
}

// Subtransaction returns a function that rolls back to now, as an exception handler does. As in
// PostgreSQL, that keeps notices and the advances of sequences. Random values are not repeated.
func (s *State) Subtransaction() (rollback func()) {
	s.ChargeStatement()
	m := s.Mark()
	return func() {
		moved, was := s.AdvancedSequences(), s.TxState
		s.Budget.Charge(int64(len(moved)), 0)
		s.Undo(m)
		s.Randoms, s.Warnings, s.Sequences = was.Randoms, was.Warnings, was.Sequences
		s.Entered = was.Entered
		if s.restoreSequences(s.Catalog(), moved); !s.X.Rules.Has(legacy.RollbackUndoesSetval) {
			s.setvals = was.setvals
		}
	}
}
