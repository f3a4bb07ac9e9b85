package writeset

import (
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/cost"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/template"
	"weir/stream/value"
)

// Loaded is a row program with the registers of one execution. The zero value is none.
type Loaded struct {
	program   *template.Program
	registers []value.Datum
}

// HasPrograms reports whether statements are compiled to row programs.
func (s *State) HasPrograms() bool { return s.X.Rules.Supports(feature.RowPrograms) }

// Load makes a program, which may be nil, the one that runs, and returns its statement. It returns
// nil if the statement must be filled instead. A nested statement must restore s.Loaded afterwards.
func (s *State) Load(p *template.Program, values []value.Datum, env fn.Env) sql.Statement {
	if p == nil {
		return nil
	}
	registers, work, ok := p.Load(values, env)
	if s.Budget.Charge(work, 0); !ok {
		return nil
	}
	s.Loaded = Loaded{p, registers}
	return p.Statement
}

// runs reports whether a statement is that of the loaded program.
func (s *State) runs(stmt sql.Statement) bool {
	return s.Loaded.program != nil && s.Loaded.program.Statement == stmt
}

// WithoutRegisters returns a statement in the form that circuits need.
func (s *State) WithoutRegisters(stmt sql.Statement) (_ sql.Statement, rej *tx.Reject) {
	if !s.runs(stmt) {
		return stmt, nil
	}
	env := s.Env()
	rej = s.Planning(func(m *cost.Meter) {
		stmt, _ = template.Fill(stmt, env.Registers, env, m, func(n plan.Node) plan.Node { return n })
		if q, ok := stmt.(*sql.Select); ok {
			m.PayCompile(q.Plan)
		}
	})
	return stmt, rej
}

// selectLoaded evaluates the query of the loaded program.
func (s *State) selectLoaded(q *sql.Select) ([][]value.Datum, *tx.Reject) {
	var buffer [4]plan.Reading // mayRead changes its argument
	if rej := s.mayRead(append(buffer[:0], s.Loaded.program.Readings...)); rej != nil {
		return nil, rej
	}
	s.guardReadings(q.Plan)
	if rows, ok := s.answerPoint(q.Plan); ok {
		return rows, nil
	}
	filled, rej := s.WithoutRegisters(q)
	if rej != nil {
		return nil, rej
	}
	return s.Answer(filled.(*sql.Select).Plan)
}
