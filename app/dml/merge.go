package dml

import (
	"weir/app/tx"
	"weir/stream/sql"
	"weir/stream/value"
)

// merge executes MERGE. As in PostgreSQL, it needs the privilege of every action, even of one that
// applies to no row.
func (r *run) merge(st *sql.Merge) (*Change, *tx.Reject) {
	s := r.s
	for _, a := range st.Actions {
		if a.Do == 0 {
			continue
		}
		if _, rej := s.Target(st.Target, a.Do); rej != nil {
			return nil, rej
		}
	}
	if rej := s.MayReadAll(st.Target); rej != nil {
		return nil, rej
	}
	guard := r.guardTarget(st.Target)
	var rows [][]value.Datum
	var rej *tx.Reject
	if r.slice != nil {
		rows = r.slice.rows
	} else if rows, rej = s.Answer(st.Source); rej != nil {
		return nil, rej
	}
	c := r.open(s.Relation(st.Target), nil, false, false)
	return c, c.w.Merge(rows, st.Actions, func() *tx.Reject {
		if rej := guard(len(rows), true); rej != nil {
			return rej
		}
		events, named := mergeEvents(st)
		return r.begin(c, st.Target, events, named)
	})
}
