package ranges

import (
	"fmt"
	"net/http"
	"slices"

	"weir/app/link"
	"weir/app/logproof"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/client/api"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Rows are proven as they are stored. This file refuses the proofs in which they would have values
// that their receiver is not meant to get.

func forbidden(rej *tx.Reject) error {
	return &api.Error{
		Status: http.StatusForbidden, SQLState: rej.SQLState, Message: rej.Message, Hint: rej.Hint,
	}
}

// checkRemoved checks a request for stored rows against erasures and dropped columns.
func (c *check) checkRemoved(def *catalog.Relation) error {
	if err := c.App.CheckNotErased(def, c.v); err != nil {
		return &api.Error{Status: http.StatusNotFound, SQLState: "55000", Message: err.Error()}
	}
	return c.checkDropped(c.r, def, def.KeepsDropped())
}

// checkDropped is for a proof that contains values of dropped columns if keeps is set.
func (s *Server) checkDropped(r *http.Request, def *catalog.Relation, keeps bool) error {
	if keeps && !s.Owns(r.Context(), def) {
		return forbidden(replicated.DisclosesDropped(def))
	}
	return nil
}

// checkBatches is checkDropped for the batches of a stream, which may have been dropped itself.
func (p *prover) checkBatches(stream uint32, proven *logproof.Proof) (err error) {
	def := p.now.Catalog.ByID(stream)
	if def == nil {
		if def, err = link.Definition(p.v, stream); def == nil {
			return err
		}
	}
	return p.check.checkDropped(p.check.r, def,
		replicated.BatchesKeepDropped(def, proven.Leaves, proven.Payloads))
}

// checkLinked refuses a message with columns that its link does not import, unless they are public.
// It goes into the blocks of another network, so it makes no difference whose token asks for it.
func (s *Server) checkLinked(def *catalog.Relation, q *link.Request, m *link.Message) error {
	if m.Range == nil && m.Difference == nil && len(m.Payloads) == 0 {
		return nil
	}
	if def.Kind == catalog.Table && def.KeepsDropped() ||
		replicated.BatchesKeepDropped(def, m.Leaves, m.Payloads) {
		rej := replicated.DisclosesDropped(def)
		rej.Hint = "Link a materialized view of it."
		return forbidden(rej)
	}
	unused := def.HiddenKey()
	for _, c := range def.Columns {
		if !c.Hidden && q.Columns != nil && !slices.Contains(q.Columns, c.Name) {
			unused = c.Name
		}
	}
	now := s.App.Snapshot()
	if unused == "" || now.MayRead(now, "", &plan.Scan{Relation: def.ID}) == nil {
		return nil
	}
	rej := tx.RejectSQL("42501", fmt.Sprintf(
		"the link would carry the column %q of %q, which it does not import", unused, def.Name))
	rej.Hint = "Link a materialized view that has only the columns to import, its key among them."
	return forbidden(rej)
}
