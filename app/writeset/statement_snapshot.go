package writeset

import (
	"weir/app/replicated"
	"weir/ledger"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/value"
)

// A statement with subqueries, in WITH or in RETURNING, evaluates all of them on the rows as of its
// start, as in PostgreSQL.

// statementSnapshot is the state as of the start of a statement.
type statementSnapshot struct {
	marks []int // of the overlays that existed then
	past  map[ledger.Unit]*past
	given map[int][][]value.Datum // results of its parts, by number; see plan.Given
	once  map[int][][]value.Datum // results of its volatile subqueries; see plan.Once
}

// past is a read-only view of an overlay as of an earlier mark.
type past struct {
	rows *replicated.Overlay // holds previous values, on top of the live overlay
	upto int                 // position in the live overlay up to which rows compensates
}

// PinSnapshot makes queries see the current state, ignoring later writes, until release is called.
func (s *State) PinSnapshot() (release func()) {
	before := s.pinned
	s.pinned = newStatementSnapshot(s.Mark().overlays, map[ledger.Unit]*past{})
	return func() { s.pinned = before }
}

// Give supplies the rows for a plan.Given node.
func (s *State) Give(number int, rows [][]value.Datum) { s.pinned.given[number] = rows }

// filled returns p with the rows of the parts that have run.
func (s *State) filled(p plan.Node) plan.Node {
	if s.pinned == nil {
		return p
	}
	return plan.Fill(p, func(number int) [][]value.Datum { return s.pinned.given[number] })
}

// seen returns a reader for a unit as queries see it.
func (r rows) seen(u ledger.Unit) state.Reader {
	s := r.s
	u = s.pass(u)
	o := s.overlays[u]
	if o == nil {
		return r.base(u)
	}
	if s.pinned == nil {
		return o
	}
	return s.pastOf(u, o).rows
}

func (s *State) pastOf(u ledger.Unit, o *replicated.Overlay) *past {
	p := s.pinned.past[u]
	if p == nil {
		p = &past{rows: replicated.NewOverlay(o)}
		for i, at := range s.order {
			if at == o && i < len(s.pinned.marks) {
				p.upto = s.pinned.marks[i]
			}
		}
		s.pinned.past[u] = p
	}
	p.upto = o.Restore(p.rows, p.upto)
	return p
}

// Touched reports whether a table row has been written since PinSnapshot.
func (s *State) Touched(relation uint32, key []byte) bool {
	u := s.pass(s.RowsOf(relation))
	o := s.overlays[u]
	return s.pinned != nil && o != nil && s.pastOf(u, o).rows.Wrote(key)
}
