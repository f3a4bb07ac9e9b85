package dml

import (
	"strings"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// retract executes DELETE on a stream with corrections.
func (r *run) retract(stream *replicated.Relation, st *sql.Delete, keep, visible bool) (
	*Change, *tx.Reject,
) {
	s := r.s
	onlyOwn, rej := r.mayRetract(stream.Def)
	if rej != nil {
		return nil, rej
	}
	if s.HasAppended(st.Target) {
		rej := tx.RejectSQL("0A000", txt.Sprintf("cannot delete from stream %q in a transaction that "+
			"has inserted into it, if a routine does either", stream.Def.Name))
		rej.Hint = sql.OwnRowsHint
		return nil, rej
	}
	found, rej := s.AnswerRetraction(st)
	if rej == nil && onlyOwn {
		rej = r.checkProduced(stream.Def, found.Rows)
	}
	if rej == nil {
		rej = r.checkNotErased(stream.Def, found.Rows)
	}
	if rej != nil {
		return nil, rej
	}
	c := r.open(s.Relation(s.Catalog().CorrectionsOf(stream.Def).ID), st.Returning, keep, visible)
	var marks []int64
	if committed := s.X.Relations[st.Target]; committed != nil { // a new stream has no rows yet
		marks = s.Base.WatermarksOf(committed.Marked)
	}
	return c, c.w.Retract(stream.Def, found.Rows, s.Stamp(), marks, c.returned)
}

// mayRetract rejects a signer that neither owns a stream nor has DELETE or RETRACT on it. The
// binder has applied the stream's policies to the source of the rows.
func (r *run) mayRetract(stream *catalog.Relation) (onlyOwn bool, rej *tx.Reject) {
	rej = r.s.MayOwn(stream)
	switch {
	case rej == nil:
		rej = r.s.MayChange(stream)
	case r.s.X.Rules.Has(legacy.StreamIgnoresDeleteGrant): // only the owner may
	default:
		_, rej = r.s.TargetUnderPolicies(stream.ID, sql.PrivDelete)
		if onlyOwn = rej != nil && r.s.X.Rules.Supports(feature.RetractPrivilege); onlyOwn {
			_, rej = r.s.TargetUnderPolicies(stream.ID, sql.PrivRetract)
		}
	}
	return onlyOwn, rej
}

// checkProduced rejects the retraction of rows that the signer's role has not produced. The name of
// a role has no slash, and is never used again.
func (r *run) checkProduced(stream *catalog.Relation, rows [][]value.Datum) *tx.Reject {
	if r.s.Subject != "" {
		rej := tx.RejectSQL("42501", "a customer cannot use the privilege RETRACT")
		rej.Detail = "A row records the role that produced it, which all its customers share."
		rej.Hint = "Grant DELETE, and restrict it with a policy on current_subject()."
		return rej
	}
	own := r.s.Member.Role + "/"
	for _, vals := range rows {
		if !strings.HasPrefix(vals[len(stream.Columns)+catalog.HiddenProducer].S, own) {
			rej := tx.RejectSQL("42501", txt.Sprintf("permission denied for %s: role %q can retract only "+
				"the rows that it has produced", stream.Name, r.s.Member.Role))
			rej.Hint = "Add the condition starts_with(weir_producer, current_user || '/')."
			return rej
		}
	}
	return nil
}

// checkNotErased rejects the retraction of rows that the transaction has erased, since their
// corrections would keep a copy of them.
func (r *run) checkNotErased(stream *catalog.Relation, rows [][]value.Datum) *tx.Reject {
	column := len(stream.Columns) + catalog.HiddenOffset
	for _, e := range r.s.ErasedFrom(stream.ID) {
		for _, vals := range rows {
			if offset := uint64(vals[column].I); e.Offset <= offset && offset < e.Last {
				rej := tx.RejectSQL("55000", "cannot retract a row that the transaction has erased")
				rej.Hint = "Run DELETE before ERASE."
				return rej
			}
		}
	}
	return nil
}
