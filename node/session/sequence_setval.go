package session

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/node/pgwire"
	"weir/stream/catalog"
)

// As in PostgreSQL, a rollback does not undo setval. Validators never see what a session rolls
// back, so the session calls setval again.

// Setval is the state of a sequence on which the open transaction has called setval.
type Setval struct {
	Sequence uint32
	Last     int64
	Called   bool
	Lent     bool // only a definer had the privilege
}

// text returns the call, or "" if the sequence is not in the catalog.
func (v Setval) text(cat *catalog.Catalog) string {
	def := cat.ByID(v.Sequence)
	if def == nil || def.Sequence == nil {
		return ""
	}
	return fmt.Sprintf("SELECT pg_catalog.setval(%s, '%d', %t)",
		sqlquote.Literal(qualifiedName(cat, def)), v.Last, v.Called)
}

// recordSetvals is called after each local run. It refuses a call that it could not repeat, if the
// client can roll that back.
func (s *session) recordSetvals() error {
	if s.txn.Local == nil {
		return nil
	}
	for _, v := range s.txn.Local.Setvals() {
		switch {
		case v.Lent && !s.implicit:
			return &pgwire.Error{
				SQLState: "0A000", Message: "in a transaction block, a routine cannot call setval for " +
					"a role that lacks UPDATE on the sequence",
				Hint: "Call the routine outside a transaction block, or grant the privilege.",
			}
		case s.setvals == nil:
			s.setvals = map[uint32]Setval{}
		}
		s.setvals[v.Sequence] = v
	}
	return nil
}

// repeatSetvals follows a rollback to a savepoint that had the given values.
func (s *session) repeatSetvals(ctx context.Context, before map[uint32]Setval) error {
	undone := maps.Clone(s.setvals)
	defer func(last []tx.Numbers) { s.lastValues = last }(s.lastValues)
	for _, id := range slices.Sorted(maps.Keys(undone)) {
		if undone[id] == before[id] {
			continue
		}
		state, err := s.newest(ctx)
		if err != nil {
			return err
		}
		if text := undone[id].text(state.Catalog()); text != "" {
			if err := s.runText(ctx, text, discardAllWriter{}); err != nil {
				return err
			}
		}
	}
	return nil
}

// keepSetvals follows the rollback of a transaction. That cannot fail, so it only warns if the
// network cannot be reached.
func (s *session) keepSetvals(undone map[uint32]Setval, out pgwire.RowWriter) error {
	if len(undone) == 0 {
		return nil
	}
	defer func(last []tx.Numbers) { s.lastValues = last }(s.lastValues)
	ctx := context.Background() // the statement may have been cancelled
	state, err := s.Latest(ctx)
	w := Write{IgnoreCounts: true}
	for _, id := range slices.Sorted(maps.Keys(undone)) {
		if v := undone[id]; err == nil && v.text(state.Catalog()) != "" {
			w.Statements = append(w.Statements, v.text(state.Catalog()))
		}
	}
	if len(w.Statements) > 0 {
		_, err = s.send(ctx, w)
	}
	if err == nil {
		return nil
	}
	return out.Notice(&pgwire.Error{
		Severity: "WARNING", SQLState: "01000", Message: "the rollback has also undone setval",
		Detail: ClientError(err).Error(), Hint: "Call it again.",
	})
}
