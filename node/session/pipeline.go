package session

import (
	"context"
	"errors"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

var _ pgwire.Joiner = (*session)(nil)

// Joins implements pgwire.Joiner. Outside a transaction, the INSERT, UPDATE and DELETE statements
// of one message are sent together as one transaction.
func (s *session) Joins(one pgwire.Statement) bool {
	t, ok := one.(*parsedStatement)
	return ok && s.status == 0 && changesRows(t.raw)
}

// changesRows reports whether a statement is an INSERT, UPDATE, DELETE or MERGE. It does not bind
// the statement, which may depend on earlier DDL in the same message.
func changesRows(raw *plancache.Raw) bool {
	word := firstWord(raw)
	return word == "INSERT" || word == "UPDATE" || word == "DELETE" || word == "MERGE"
}

func firstWord(raw *plancache.Raw) string {
	word, _, _ := strings.Cut(raw.Canonical, " ")
	return strings.ToUpper(word)
}

// Together implements pgwire.Joiner. It sends the calls as one transaction, and their results
// are those that validators computed. If the calls need a local run, they use an implicit
// transaction instead.
func (s *session) Together(ctx context.Context, calls []pgwire.Call) (
	_ []pgwire.Answer, err error,
) {
	ctx, cancel := s.vars.WithStatementTimeout(ctx)
	defer cancel()
	ctx, leave, err := s.admitInserts(ctx, calls)
	if err != nil {
		return nil, ClientError(err)
	}
	defer func() { leave(err == nil) }()
	rowsLocked := s.RowLocks.Any() // a call may have to wait for a row lock
	if s.status != 0 || len(calls) == 1 &&
		(rowsLocked || s.mayNeedLocalRun(calls[0])) {
		return s.executeEach(ctx, calls)
	}
	if rowsLocked || s.RunWritesLocally || s.txn.HasTemporaries() {
		if answers, ok, err := s.togetherInTxn(ctx, calls); ok {
			return answers, err
		}
	}
	answers, needsRun, err := s.sendTogether(ctx, calls)
	if _, full := s.bulkSender(); !needsRun || !full && len(calls) == 1 {
		return answers, err
	}
	if len(calls) == 1 { // only Execute spreads or narrows a statement
		return s.executeEach(ctx, calls)
	}
	if again, ok, err := s.togetherInTxn(ctx, calls); ok {
		return again, err
	}
	return answers, err
}

// togetherInTxn executes the calls in an implicit transaction. ok is false if none can be opened.
func (s *session) togetherInTxn(ctx context.Context, calls []pgwire.Call) (
	answers []pgwire.Answer, ok bool, err error,
) {
	var commitResult pgwire.Answer
	ok, err = s.runImplicitTxn(ctx, func() (err error) {
		answers, err = s.executeEach(ctx, calls)
		return err
	}, &resultCollector{&commitResult})
	if ok && err == nil {
		answers[0].Notices = append(answers[0].Notices, commitResult.Notices...)
	} else if len(answers) == len(calls) { // the commit has failed
		answers = nil
	}
	return answers, ok, pipelineError(err)
}

// sendTogether sends the calls without a local run. needsRun means that they had no effect,
// because they are too large for one block, depend on each other or have to wait for a lock.
func (s *session) sendTogether(ctx context.Context, calls []pgwire.Call) (
	_ []pgwire.Answer, needsRun bool, err error,
) {
	defer s.trackStatement(calls[0].Prepared.(*prepared).raw.Text, true)(&err)
	m := &pipelineBatch{s: s, alone: len(calls) == 1}
	for i := 0; i < len(calls) && err == nil; i++ {
		err = m.add(ctx, calls[i])
	}
	if errors.Is(err, errNeedsRun) || errors.Is(err, errTxnTooLarge) {
		return nil, true, err
	}
	if err == nil {
		err = m.send(ctx)
	}
	needsRun = dml.TooLarge(tx.AsReject(err)) || tx.NeedsLocalRun(err)
	if err = pipelineError(err); err != nil {
		return s.answersBefore(ctx, calls, err), needsRun, err
	}
	return m.answers, false, nil
}

// errNeedsRun means that validators cannot run the calls of a pipeline in their order.
var errNeedsRun = &pgwire.Error{
	SQLState: "25001", Message: "these statements cannot run as one transaction here",
	Hint: "Send them separately.",
}

// pipelineError is ClientError for calls that have no row writer for the notices of a rejection.
func pipelineError(err error) error {
	if rej := tx.AsReject(err); rej != nil {
		return afterNotices(ClientError(err), Notices(rej.Notices))
	}
	return ClientError(err)
}

// afterNotices returns err with the notices that the failed call has raised.
func afterNotices(err error, notices []*pgwire.Error) error {
	if len(notices) == 0 {
		return err
	}
	return &pgwire.NoticedError{Notices: notices, Err: err}
}

// answersBefore returns the answers of the calls that precede the one that caused a rejection, so
// that the client can tell which one it was. Validators report no results of a rejected
// transaction, so the calls are run locally and rolled back. It returns nil if they do not fail in
// the same way.
func (s *session) answersBefore(
	ctx context.Context, calls []pgwire.Call, err error,
) []pgwire.Answer {
	// The classes 2x and 42 are errors of a statement or its data, rather than of the node.
	rejection, ok := errors.AsType[*pgwire.Error](err)
	if !ok || len(calls) < 2 || rejection.SQLState[0] != '2' && rejection.SQLState[:2] != "42" ||
		!s.BeginImplicit(ctx) {
		return nil
	}
	answers, err := s.executeEach(ctx, calls)
	_, _ = s.rollback(discardWriter{})
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != rejection.SQLState {
		return nil
	}
	return answers
}

// mayNeedLocalRun reports whether an INSERT may need more than execution by validators: cached
// sequence values, evaluation of its query on this node, or a bulk load.
func (s *session) mayNeedLocalRun(c pgwire.Call) bool {
	p := c.Prepared.(*prepared)
	st, ok := p.stmt.(*sql.Insert)
	return ok && st.Kind == catalog.Table && (st.Rows == nil || s.Sequences.Covers(st) ||
		insertBytes(p.raw.Text, c.Args) >= minBulkSeriesBytes)
}

// pipelineBatch collects the calls of a pipeline for one transaction.
type pipelineBatch struct {
	s       *session
	alone   bool // it has one call, which is not coalesced
	buffer  txnBuffer
	stmts   []sql.Statement
	rows    []int64 // the row count of each statement, if it is known in advance
	at      []int   // each statement's index in buffer.Statements, or -1 for a stream insert
	reads   bool    // a statement may read a stream or a view
	answers []pgwire.Answer
}

// add adds a call. Stream rows are computed now and sent before all statements, so a call that
// depends on the order fails with errNeedsRun.
func (m *pipelineBatch) add(ctx context.Context, c pgwire.Call) error {
	p := c.Prepared.(*prepared)
	rebind := p.rebind
	if m.alone {
		rebind = p.rebindToSend
	}
	b, err := rebind(ctx, c.Args)
	if err != nil {
		return err
	}
	st, inserts := b.stmt.(*sql.Insert)
	misses := mayMissWrites(b)
	if len(m.stmts) > 0 && misses || m.reads && inserts && st.Kind == catalog.Stream {
		return errNeedsRun
	}
	m.reads = m.reads || misses || b.stmt.Common().Routines
	if err := m.s.checkWritable(b.stmt); err != nil {
		return err
	}
	if err := m.s.checkUpgraded(b.state, b.stmt, p.raw.Text); err != nil {
		return err
	}
	if err := checkSealedTarget(b.state, b.stmt); err != nil {
		return err
	}
	if m.buffer.Limits.Operations == 0 {
		m.buffer.Limits = b.state.TxLimits()
	}
	return m.put(ctx, b, p, c.Args)
}

// mayMissWrites reports whether a statement could miss the effects of earlier statements in
// the same transaction. Writes to tables are visible immediately, but streams and views change only
// at commit. The query of an INSERT into a stream is evaluated before the transaction is sent, so
// it sees none of its writes.
func mayMissWrites(b *bound) bool {
	var p plan.Node
	early := false
	switch st := b.stmt.(type) {
	case *sql.Insert:
		p, early = st.Source, st.Kind == catalog.Stream
	case *sql.Merge:
		p = st.Source
	case *sql.Update:
		p = sql.Changed(b.state.Catalog().ByID(st.Target), st)
	case *sql.Delete:
		p = sql.Changed(b.state.Catalog().ByID(st.Target), st)
	}
	return p != nil && slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool {
		return early || b.state.Catalog().ByID(id).Kind != catalog.Table
	})
}

func (m *pipelineBatch) put(ctx context.Context, b *bound, p *prepared, args []value.Datum) error {
	rows, at := int64(0), len(m.buffer.Statements)
	if st, ok := b.stmt.(*sql.Insert); ok && st.Kind == catalog.Stream {
		given, err := m.s.insertRows(ctx, b.state, st)
		if err != nil {
			return err
		}
		if rows, at = int64(len(given)), -1; rows > 0 {
			r, err := m.s.streamRows(b.state, st, given)
			if err != nil {
				return err
			}
			if err := m.buffer.AddRows(r); err != nil {
				return err
			}
		}
	} else {
		text, err := m.s.validatorText(p, b, args)
		if err != nil {
			return err
		}
		insert := m.s.simpleInsertOf(b)
		err = m.buffer.Add(bufferedStatement{
			Text: text, Path: b.validatorPath, Insert: insert, LastValues: m.s.lastValuesFor(b.stmt),
			Role: m.s.assumedRole(),
		})
		if err != nil {
			return err
		}
		if insert != nil {
			rows = insert.N
		}
	}
	m.stmts, m.rows, m.at = append(m.stmts, b.stmt), append(m.rows, rows), append(m.at, at)
	return nil
}

// send sends the buffered calls as one transaction and records their results.
func (m *pipelineBatch) send(ctx context.Context) error {
	done := &Outcome{}
	list, indexes := m.buffer.Coalesce()
	if len(m.buffer.Rows)+len(list) > 0 {
		w, err := newWrite(m.buffer.Rows, list), error(nil)
		w.Autocommit = len(w.Rows) == 0 && len(list) == 1
		w.Routines = slices.ContainsFunc(m.stmts,
			func(st sql.Statement) bool { return st.Common().Routines })
		if done, err = m.s.send(ctx, w); err != nil {
			return err
		}
		m.s.client.Committed()
	}
	for i, stmt := range m.stmts {
		a := pgwire.Answer{}
		n := m.rows[i]
		if at := m.at[i]; at >= 0 && indexes[at] >= 0 {
			op := len(m.buffer.Rows) + indexes[at]
			n = done.Changed[op]
			var err error
			if a.Rows, err = done.returned(op, (&prepared{stmt: stmt}).Columns(), nil); err != nil {
				return err
			}
		}
		if i == 0 {
			a.Notices = append(a.Notices, done.Notices...)
		}
		a.Tag = commandTag(stmt, n)
		m.answers = append(m.answers, a)
	}
	return nil
}
