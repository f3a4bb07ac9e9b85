package session

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strings"

	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/sql"
)

// control executes the statements that affect only the session: transaction control, SET, SHOW and
// DISCARD.
func (s *session) control(ctx context.Context, stmt sql.Statement, out pgwire.RowWriter) (
	string, error,
) {
	switch st := stmt.(type) {
	case *sql.Begin:
		defer func() { s.statementSet = s.statementSet || st.StatementSet && s.status != 0 }()
		return s.begin(ctx, st, out)
	case *sql.Commit:
		end := func() (string, error) { return s.commit(ctx, out) }
		return s.endAndChain(ctx, st.Chain, st.Tag(), out, end)
	case *sql.Rollback:
		end := func() (string, error) { return s.rollback(out) }
		return s.endAndChain(ctx, st.Chain, st.Tag(), out, end)
	case *sql.Savepoint:
		return stmt.Tag(), s.savepoint(ctx, st)
	case *sql.Set:
		_, err := s.Assign(st)
		return stmt.Tag(), err
	case *sql.Show:
		if strings.ToLower(st.Name) == erasuresName {
			return "SHOW", s.showErasures(ctx, out)
		}
		return "SHOW", s.show(ctx, st, out)
	case *sql.Discard:
		return stmt.Tag(), s.discard(st.What)
	case *sql.Release:
		if st.OutsideBlock && s.status == pgwire.TxBlock && !s.implicit {
			return "", &pgwire.Error{
				SQLState: "25001", Message: st.What + " cannot run inside a transaction block",
			}
		}
		if st.What == sql.RefreshTag && !s.implicit && !s.txn.Buffer.Empty() {
			return "", &pgwire.Error{
				SQLState: "25001", Message: "cannot refresh a view after writes of the same transaction",
				Hint: "Views are updated when the transaction commits.",
			}
		}
	case *sql.Deallocate, *sql.CreateSchema: // nothing to do
	default:
		return "", &pgwire.Error{
			SQLState: "0A000", Message: stmt.Tag() + " is not supported",
			Hint: "Run it in a session of a node, outside routines and scripts.",
		}
	}
	return stmt.Tag(), nil
}

// discard executes the session's part of DISCARD.
func (s *session) discard(what string) error {
	all := what == "ALL"
	if all && s.status != 0 && !s.implicit {
		return &pgwire.Error{
			SQLState: "25001", Message: "DISCARD ALL cannot run inside a transaction block",
		}
	}
	if all || what == "TEMP" {
		if err := s.discardTemporaries(); err != nil {
			return err
		}
	}
	if all || what == "SEQUENCES" {
		s.lastValues = nil
	}
	if !all {
		return nil
	}
	role := &sql.Set{Name: roleSetting, Reset: true}
	_, err := s.Assign(&sql.Set{Name: "all", Reset: true, Also: role})
	return err
}

func (s *session) begin(ctx context.Context, st *sql.Begin, out pgwire.RowWriter) (string, error) {
	if s.implicit && s.status == pgwire.TxBlock {
		s.implicit = false // the implicit transaction becomes an explicit one
		return st.Tag(), s.setModes(st)
	}
	if s.status != 0 {
		err := out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "25001",
			Message: "there is already a transaction in progress",
		})
		return st.Tag(), cmp.Or(err, s.setModes(st))
	}
	state, err := s.localState(ctx)
	if err != nil {
		return "", err
	}
	if _, s.optimistic = asOptimistic(state); !s.optimistic {
		// without optimistic concurrency, the snapshot is taken at BEGIN
		if err := s.checkFreshness(ctx); err != nil {
			return "", err
		}
		if state, err = s.newest(ctx); err != nil {
			return "", err
		}
		s.asOf = state
	}
	s.status, s.txn.Buffer.Limits = pgwire.TxBlock, state.TxLimits()
	return st.Tag(), s.setModes(st)
}

// noTransaction is the warning for COMMIT or ROLLBACK outside an explicit transaction.
var noTransaction = &pgwire.Error{
	Severity: "WARNING", SQLState: "25P01", Message: "there is no transaction in progress",
}

// endAndChain ends a transaction with end. For AND CHAIN it then begins another with the same
// modes.
func (s *session) endAndChain(
	ctx context.Context, chain bool, what string, out pgwire.RowWriter, end func() (string, error),
) (string, error) {
	if chain && s.status == 0 {
		return "", &pgwire.Error{
			SQLState: "25P01", Message: what + " AND CHAIN can only be used in transaction blocks",
		}
	}
	if s.implicit {
		if err := out.Notice(noTransaction); err != nil {
			return "", err
		}
	}
	next := sql.Begin{ReadOnly: s.vars[transactionReadOnly], Isolation: s.vars[transactionIsolation]}
	next.Deferrable = s.vars[transactionDeferrable]
	tag, err := end()
	s.client.EndTransaction(tag == "COMMIT")
	if chain && err == nil {
		_, err = s.begin(ctx, &next, out)
	}
	return tag, err
}

// setModes applies the access mode and the isolation level that BEGIN specifies.
func (s *session) setModes(st *sql.Begin) error {
	return s.varScope().SetModes(st.ReadOnly, st.Isolation, st.Deferrable)
}

// commit sends everything that the transaction has buffered as one atomic write. An aborted
// transaction is rolled back instead.
func (s *session) commit(ctx context.Context, out pgwire.RowWriter) (tag string, err error) {
	later, err := s.takeNewRows()
	if err == nil {
		err = s.endSeries(ctx, out)
	}
	if err == nil && later != nil && s.txn.Buffer.Limits.Rules.Supports(feature.NewStreamRows) {
		later, err = nil, s.insertNewRows(ctx, later, out)
	}
	if err == nil {
		err = s.loadLargeBatches(ctx, out)
	}
	if err != nil {
		_, _ = s.rollback(discardWriter{})
		return "", err
	}
	setvals := s.setvals
	switch tag, err = s.commitBuffer(ctx, out); {
	case tag == "ROLLBACK" || rolledBack(err):
		return tag, cmp.Or(err, s.keepSetvals(setvals, out))
	case err == nil && later != nil:
		return tag, s.commitNewRows(ctx, later, out)
	}
	return tag, err
}

// rolledBack reports whether a commit has failed, and is certain to have had no effect.
func rolledBack(err error) bool {
	e, ok := errors.AsType[*pgwire.Error](ClientError(err))
	return ok && e.SQLState != "08007"
}

// commitBuffer ends the transaction, and sends its buffer unless it was aborted.
func (s *session) commitBuffer(ctx context.Context, out pgwire.RowWriter) (_ string, err error) {
	failed, empty, idle := s.status == pgwire.TxFailed, s.txn.Buffer.Empty(), s.status == 0
	defer func() {
		s.txn.Release()
		s.activity.endTxn(err == nil && !failed)
		s.resources.End(err == nil && !failed, err == nil && !failed && !empty)
	}()
	var w Write
	keepTemporaries := func() {}
	if !failed && !empty {
		if s.txn.Local == nil || !s.txn.needsSteps() { // a staged job conflicts with any later write
			defer s.txn.PassLocks()()
		}
		if w, err = s.commitWrite(ctx); err == nil {
			s.txnID = 0 // the write now owns the ID, so resetTxn must not release it
		}
	}
	if !failed && err == nil {
		keepTemporaries, err = s.txn.PrepareTemporaries(ctx)
	}
	undo, noticed, mayGrow := s.rollbackVars, s.noticed, s.txn.Buffer.MayGrow
	defer func() {
		if err != nil || failed {
			s.undoSettings(undo)
		}
	}()
	s.resetTxn()
	switch {
	case err != nil:
		return "", err
	case idle:
		return "COMMIT", out.Notice(noTransaction)
	case failed:
		return "ROLLBACK", nil
	case empty:
		keepTemporaries()
		return "COMMIT", nil
	}
	done, err := s.sendCommit(ctx, w, mayGrow)
	if err != nil {
		return "", err
	}
	keepTemporaries()
	return "COMMIT", sendNotices(newNotices(done.Notices, noticed), out)
}

func (s *session) rollback(out pgwire.RowWriter) (string, error) {
	idle, undo, setvals := s.status == 0, s.rollbackVars, s.setvals
	s.resetTxn()
	s.undoSettings(undo)
	s.txn.Release()
	s.activity.endTxn(false)
	s.resources.End(false, false)
	if idle {
		return "ROLLBACK", out.Notice(noTransaction)
	}
	return "ROLLBACK", s.keepSetvals(setvals, out)
}

func (s *session) resetTxn() {
	maps.Copy(s.vars, s.outerVars)
	clear(s.outerVars)
	s.rollbackVars = nil
	s.txn.Reset()
	s.status, s.asOf, s.optimistic, s.implicit = 0, nil, false, false
	s.readsPast, s.sealedRead = false, nil
	s.statementSet, s.setvals, s.noticed = false, nil, nil
	s.releaseTxnID()
	s.resetModes()
}

// undoSettings restores the settings after a transaction that did not commit.
func (s *session) undoSettings(before Vars) {
	s.vars.restore(before)
	s.resetModes()
}

// resetModes sets the modes of the next transaction to the session's defaults.
func (s *session) resetModes() {
	s.vars[transactionReadOnly] = s.vars[defaultReadOnly]
	s.vars[transactionIsolation] = s.vars[defaultIsolation]
	s.vars[transactionDeferrable] = s.vars[defaultDeferrable]
}
