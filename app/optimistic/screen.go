package optimistic

import (
	"bytes"

	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

// Screening is the result of Screen.
type Screening struct {
	// Refusal is set if a block would let the transaction bypass a right, or if that is unknown.
	Refusal *tx.Reject
	// Defines is set if the transaction may change what later statements mean.
	Defines bool
	Work    int64
}

// Screen binds the statements of a transaction as a session's local run does, which refuses those
// that validators would let see hidden rows or rebuild another owner's view. It runs only as much
// as it takes to know the catalog of each statement, so usually nothing. It leaves other failures
// to block execution, and changes no state.
func Screen(snap *replicated.Snapshot, body *tx.Tx) (out Screening, err error) {
	defer replicated.Recover(&err)
	h := body.Header
	t, err := Begin(FromSnapshot(snap), body.Signer(), h.GetRole(), int64(h.GetBegan()),
		h.GetRepeatable(), nil)
	if err != nil {
		return out, err
	}
	t.SetSubject(h.GetSubject())
	s := &screener{Txn: t}
	out.Refusal = s.screen(h.GetOperations())
	out.Defines, out.Work = s.defines, int64(t.Work())
	return out, nil
}

type screener struct {
	*Txn
	defines bool
	skipped []sql.Statement // have not been run, since no definition has followed them yet
}

func (s *screener) screen(ops []*weirv1.Operation) (rej *tx.Reject) {
	defer func() {
		if invariant.Contain(recover()) != nil {
			rej = tx.Rejectf(tx.CodeInternal, "internal error in the statement")
		}
	}()
	for i, op := range ops {
		st := op.GetStatement()
		if st == nil {
			continue
		}
		stmt, rej := s.bind(st.GetSql(), st.GetPath())
		if job, ok := stmt.(*sql.Attach); ok && rej == nil && job.Statement != "" {
			_, rej = s.bind(job.Statement, st.GetPath())
		}
		if rej == nil && stmt != nil {
			rej = s.follow(stmt, st, i == len(ops)-1)
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

// bind returns neither a statement nor a rejection for a text that a block cannot bind either.
func (s *screener) bind(text string, path []string) (sql.Statement, *tx.Reject) {
	stmt, rej := s.s.Bind(text, path)
	switch {
	case s.s.Budget.Gone():
		return nil, dml.WorkExceeded()
	case rej == nil:
		return stmt, nil
	case sql.IsBarrierHint(rej.Hint), tx.ShownError(rej) == nil: // the latter may be due to a limit
		return nil, rej
	}
	return nil, nil
}

// follow gives the statements after stmt the catalog that they will have in a block.
func (s *screener) follow(stmt sql.Statement, op *weirv1.Statement, last bool) *tx.Reject {
	switch st := stmt.(type) {
	case *sql.Select, *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge, *sql.SetConstraints:
		s.skipped = append(s.skipped, stmt)
		return nil
	case *sql.Attach:
		if st.Step > 0 { // it is alone in its transaction
			return nil
		}
	case *sql.Savepoint:
		if !s.defines { // there is no definition to undo, but one may follow
			s.skipped = append(s.skipped, stmt)
			return nil
		}
	}
	view, _ := stmt.(*sql.CreateView)
	if s.defines = true; last && (view == nil || !view.Retained || !view.Replaces) {
		return nil
	}
	for _, earlier := range s.skipped { // a definition may depend on the rows
		_, _ = s.attempt(earlier)
	}
	s.skipped = nil
	res, rej := s.attempt(stmt)
	mayCatch := s.repeatable && len(op.GetShown()) > 0
	switch {
	case rej != nil && rej.Hint == ddl.HintForeignView:
		return rej
	case last, rej != nil && mayCatch && bytes.Equal(op.GetShown(), tx.ShownError(rej)):
		return nil
	case rej == nil && mayCatch && !bytes.Equal(op.GetShown(), res.Digest):
		return tx.ShownDiffers() // a block may catch an error of it, and go on without it
	}
	return rej // if it succeeded in a block, the statements after it would not have been screened
}

// attempt runs a statement, and undoes it if it fails.
func (s *screener) attempt(stmt sql.Statement) (*Result, *tx.Reject) {
	m := s.s.Mark()
	res, rej := s.run(stmt, nil)
	if rej != nil {
		s.s.Undo(m)
	}
	return res, rej
}
