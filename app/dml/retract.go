package dml

import (
	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/sql"
)

// retract executes DELETE on a stream with corrections. Only the stream's owner may do so.
func (r *run) retract(stream *replicated.Relation, st *sql.Delete, keep, visible bool) (
	*Change, *tx.Reject,
) {
	s := r.s
	if rej := s.MayOwn(stream.Def); rej != nil {
		return nil, rej
	}
	found, rej := s.AnswerAll(st.Source)
	if rej != nil {
		return nil, rej
	}
	c := r.open(s.Relation(s.Catalog().CorrectionsOf(stream.Def).ID), st.Returning, keep, visible)
	var marks []int64
	if committed := s.X.Relations[st.Target]; committed != nil { // a new stream has no rows yet
		marks = s.Base.Watermarks()[committed.Marked]
	}
	return c, c.w.Retract(stream.Def, found.Rows, s.Stamp(), marks, c.returned)
}
