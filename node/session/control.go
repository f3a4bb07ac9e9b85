package session

import (
	"context"
	"maps"
	"strings"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// control runs what only concerns the session: blocks, variables, forgetting.
func (s *session) control(ctx context.Context, stmt sql.Statement, out pgwire.RowWriter) (
	string, error,
) {
	switch st := stmt.(type) {
	case *sql.Begin:
		return s.begin(ctx, st, out)
	case *sql.Commit:
		end := func() (string, error) { return s.commit(ctx, out) }
		return s.chained(ctx, st.Chain, st.Tag(), out, end)
	case *sql.Rollback:
		end := func() (string, error) { return s.rollback(out) }
		return s.chained(ctx, st.Chain, st.Tag(), out, end)
	case *sql.Savepoint:
		return stmt.Tag(), s.savepoint(st)
	case *sql.Set:
		_, err := s.changing().Assign(st)
		return stmt.Tag(), err
	case *sql.Show:
		if strings.ToLower(st.Name) == erasuresName {
			return "SHOW", s.erasures(ctx, out)
		}
		return "SHOW", s.show(ctx, st, out)
	case *sql.Discard:
		if st.What == "ALL" || st.What == "TEMP" {
			s.block.Forget()
		}
		if st.What == "ALL" && s.status == 0 {
			s.restore(s.initial)
		}
	case *sql.Release:
		if st.What == sql.RefreshTag && !s.implicit && !s.block.Queue.Empty() {
			return "", &pgwire.Error{
				SQLState: "25001", Message: "cannot refresh a view after writes of the same transaction",
				Hint: "Views get the rows of a transaction when it commits.",
			}
		}
	case *sql.Deallocate, *sql.CreateSchema: // nothing is to be done
	default:
		return "", &pgwire.Error{SQLState: "0A000", Message: stmt.Tag() + " is not supported"}
	}
	return stmt.Tag(), nil
}

func (s *session) begin(ctx context.Context, st *sql.Begin, out pgwire.RowWriter) (string, error) {
	if s.implicit && s.status == pgwire.TxBlock {
		s.implicit = false // the block goes on behind its message
		return st.Tag(), s.setModes(st)
	}
	if s.status != 0 {
		return st.Tag(), out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "25001",
			Message: "there is already a transaction in progress",
		})
	}
	state, err := s.localState(ctx)
	if err != nil {
		return "", err
	}
	if _, s.ahead = over(state); !s.ahead { // the block reads as of its BEGIN
		if err := s.refresh(ctx); err != nil {
			return "", err
		}
		if state, err = s.newest(ctx); err != nil {
			return "", err
		}
		s.asOf = state
	}
	s.status, s.block.Queue.Limits = pgwire.TxBlock, state.TxLimits()
	return st.Tag(), s.setModes(st)
}

// chained ends a block and begins the next one, if that is asked for.
func (s *session) chained(
	ctx context.Context, chain bool, what string, out pgwire.RowWriter, end func() (string, error),
) (string, error) {
	if chain && s.status == 0 {
		return "", &pgwire.Error{
			SQLState: "25P01", Message: what + " AND CHAIN can only be used in transaction blocks",
		}
	}
	next := sql.Begin{ReadOnly: s.vars[ReadOnly], Isolation: s.vars[Isolation]}
	tag, err := end()
	if chain && err == nil {
		_, err = s.begin(ctx, &next, out)
	}
	return tag, err
}

// setModes sets what BEGIN says of the block.
func (s *session) setModes(st *sql.Begin) error {
	return s.place().Modes(st.ReadOnly, st.Isolation)
}

// commit sends what the block has buffered as one transaction, all or nothing.
func (s *session) commit(ctx context.Context, out pgwire.RowWriter) (_ string, err error) {
	failed, empty, idle := s.status == pgwire.TxFailed, s.block.Queue.Empty(), s.status == 0
	defer func() {
		s.block.LetGo()
		s.own.End(err == nil && !failed, err == nil && !failed && !empty)
	}()
	var w Write
	keep := func() {}
	if !failed && !empty {
		if w, err = s.body(ctx); err == nil {
			s.number = 0 // which is sent, not forgotten
		}
	}
	if !failed && err == nil {
		keep, err = s.block.Left(ctx)
	}
	undo := s.undo
	defer func() {
		if err != nil || failed {
			s.undoSettings(undo)
		}
	}()
	s.endBlock()
	switch {
	case err != nil:
		return "", err
	case idle:
		return "COMMIT", out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "25P01", Message: "there is no transaction in progress",
		})
	case failed:
		return "ROLLBACK", nil
	case empty:
		keep()
		return "COMMIT", nil
	}
	done, err := s.send(ctx, w)
	if err != nil {
		return "", err
	}
	keep()
	return "COMMIT", tell(done.Notices, out)
}

func (s *session) rollback(out pgwire.RowWriter) (string, error) {
	idle, undo := s.status == 0, s.undo
	s.endBlock()
	s.undoSettings(undo)
	s.block.LetGo()
	s.own.End(false, false)
	if idle {
		return "ROLLBACK", out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "25P01", Message: "there is no transaction in progress",
		})
	}
	return "ROLLBACK", nil
}

func (s *session) endBlock() {
	maps.Copy(s.vars, s.outside)
	clear(s.outside)
	s.undo = nil
	s.block.Reset()
	s.status, s.asOf, s.ahead, s.implicit, s.inserted = 0, nil, false, false, nil
	s.forgetNumber()
	s.defaultModes()
}

// undoSettings takes back what a block that did not commit has set.
func (s *session) undoSettings(before vars) {
	s.restore(before)
	s.defaultModes()
}

// defaultModes gives the next transaction the modes of the session.
func (s *session) defaultModes() {
	s.vars[ReadOnly] = s.vars[defaultReadOnly]
	s.vars[Isolation] = s.vars[defaultIsolation]
}
