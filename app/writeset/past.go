package writeset

import (
	"weir/app/replicated"
	"weir/ledger"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/value"
)

// A statement with queries of its own, in WITH or in RETURNING, answers all of them over the rows
// that it has found.

// held is how things stood when a statement began.
type held struct {
	marks []int // of the overlays that there were
	past  map[ledger.Unit]*past
	given map[int][][]value.Datum // rows of its parts, by their numbers: see plan.Given
	once  map[int][][]value.Datum // rows of its volatile subqueries: see plan.Once
}

// past is an overlay as it was, for reading.
type past struct {
	rows *replicated.Overlay // stands on the one that is written to
	upto int                 // writes of that which rows has taken back
}

// Hold lets queries see things as they are now, until release.
func (s *State) Hold() (release func()) {
	before := s.held
	s.held = &held{
		marks: s.Mark().overlays, past: map[ledger.Unit]*past{},
		given: map[int][][]value.Datum{}, once: map[int][][]value.Datum{},
	}
	return func() { s.held = before }
}

// Give has rows in the place of a plan.Given.
func (s *State) Give(number int, rows [][]value.Datum) { s.held.given[number] = rows }

// filled is a plan with the rows of the parts that have run.
func (s *State) filled(p plan.Node) plan.Node {
	if s.held == nil {
		return p
	}
	return plan.Fill(p, func(number int) [][]value.Datum { return s.held.given[number] })
}

// seen reads a unit as queries see it.
func (s *State) seen(u ledger.Unit) state.Reader {
	o := s.overlays[u]
	if o == nil {
		return s.reader(u)
	}
	if s.held == nil {
		return o
	}
	return s.pastOf(u, o).rows
}

func (s *State) pastOf(u ledger.Unit, o *replicated.Overlay) *past {
	p := s.held.past[u]
	if p == nil {
		p = &past{rows: replicated.NewOverlay(o)}
		for i, at := range s.order {
			if at == o && i < len(s.held.marks) {
				p.upto = s.held.marks[i]
			}
		}
		s.held.past[u] = p
	}
	p.upto = o.Restore(p.rows, p.upto)
	return p
}

// Touched reports whether a row of a table has changed since queries see the rows as they were.
func (s *State) Touched(relation uint32, key []byte) bool {
	u := s.RowsOf(relation)
	o := s.overlays[u]
	return s.held != nil && o != nil && s.pastOf(u, o).rows.Wrote(key)
}
