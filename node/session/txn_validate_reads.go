package session

import (
	"context"
	"regexp"
	"slices"

	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Validators check the reads of a serializable transaction, those after a lock, and a query whose
// locking clause the node cannot turn into row locks, so that a conflict fails COMMIT.
// modeOptimistic sends such reads by itself, and this file sends those of the other modes.

// lockingClause may also match inside a string, which costs only a needless validation.
var lockingClause = regexp.MustCompile(`(?i)\bFOR\s+(?:NO\s+)?(?:KEY\s+)?(?:UPDATE|SHARE)\b`)

// mustValidate reports whether validators must check what a statement reads.
func (s *session) mustValidate(stmt sql.Statement, text string) bool {
	if !s.inOptimisticTxn() || s.readsPast {
		return false
	}
	q, ok := stmt.(*sql.Select)
	return s.vars.Isolation() == serializable || s.txn.locked && readsRows(stmt) ||
		ok && (q.Keys == nil || plan.Draws(q.Plan)) && hasLockingClause(text)
}

// validateReads buffers queries that cover the reads of a statement: the statement itself if
// validators can execute it, and otherwise all rows of its relations.
func (p *prepared) validateReads(ctx context.Context, b *bound, args []value.Datum) error {
	s := p.s
	if !s.mustValidate(b.stmt, p.raw.Text) || s.willNeverWrite() {
		p.rememberRead(b, args)
		return nil
	}
	if hasLockingClause(p.raw.Text) {
		s.txn.noteRowLock()
	}
	inputs := inputsToValidate(b.stmt)
	if _, ok := b.stmt.(*sql.Select); ok && len(inputs) > 0 {
		if _, err := p.write(ctx, (*session).writeOptimistic, b, args, discardAllWriter{}); err == nil {
			return nil
		}
		s.txn.caught = nil // the client does not see this error
	}
	cat := b.state.Catalog()
	for _, id := range inputs {
		raws, err := plancache.Parse("TABLE "+sql.Written(cat, cat.ByID(id)), s.Private)
		if err != nil {
			return err
		}
		raws[0].Settings, raws[0].Custom = p.raw.Settings, p.raw.Custom
		all, err := s.bind(ctx, &raws[0], sql.Options{})
		var text string
		if err == nil {
			text, err = sql.WithCustomSettings(raws[0].Text, all.stmt.Common().Custom)
		}
		if err == nil {
			_, err = s.runInTxn(ctx, bufferedStatement{Text: text}, all.stmt, discardAllWriter{})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// willNeverWrite reports whether a snapshot is all that the transaction needs.
func (s *session) willNeverWrite() bool {
	return s.vars[transactionReadOnly] == "on" && s.txn.Buffer.Empty() && len(s.txn.savepoints) == 0
}

// inputsToValidate returns the relations that only the node reads for a statement. A past height
// cannot change, and SKIP LOCKED asks for an incomplete result, of which the rows are validated.
func inputsToValidate(stmt sql.Statement) []uint32 {
	if st, ok := stmt.(*sql.Insert); ok && st.Kind == catalog.Stream && st.Rows == nil {
		return plan.Inputs(st.Source)
	}
	q := queryOf(stmt)
	if q == nil || q.AsOf != nil || q.Keys != nil && !plan.Draws(q.Plan) &&
		slices.ContainsFunc(q.Lock, func(l statement.Locking) bool { return l.Wait == sql.SkipLocked }) {
		return nil
	}
	return plan.Inputs(q.Plan)
}
