package session

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

var _ pgwire.ImplicitTxnSession = (*session)(nil)

// BeginImplicit implements pgwire.ImplicitTxnSession.
func (s *session) BeginImplicit(ctx context.Context) bool {
	if s.status != 0 {
		return false
	}
	state, err := s.newest(ctx)
	if err != nil {
		return false
	}
	if _, ok := asOptimistic(state); !ok {
		return false
	}
	s.status, s.optimistic, s.implicit = pgwire.TxBlock, true, true
	s.txn.Buffer.Limits = state.TxLimits()
	return true
}

// EndImplicit implements pgwire.ImplicitTxnSession.
func (s *session) EndImplicit(ctx context.Context, failed bool) error {
	if !s.implicit {
		return nil
	}
	var err error
	if failed = failed || s.status == pgwire.TxFailed; failed {
		_, err = s.rollback(discardWriter{})
	} else {
		_, err = s.commit(ctx, discardWriter{})
	}
	s.client.EndTransaction(!failed && err == nil)
	return ClientError(err)
}

// mayCommitFirst reports whether a query has failed only because it needs the writes of its
// implicit transaction to be committed, and those are complete: nothing that follows can write, or
// roll them back.
func (p *prepared) mayCommitFirst(ctx context.Context, refused error) bool {
	e, ok := errors.AsType[*pgwire.Error](ClientError(refused))
	rest, known := p.s.client.Following()
	if !ok || e.Hint != sql.OwnWritesHint || !p.s.implicit || !known || !p.onlyReads() {
		return false
	}
	for _, next := range rest {
		if w, ok := next.(interface{ Unwrap() pgwire.Statement }); ok {
			next = w.Unwrap()
		}
		parsed, ok := next.(*parsedStatement)
		if !ok {
			return false
		}
		later, err := parsed.prepare(ctx, nil)
		if err != nil {
			return false
		}
		if _, ends := later.stmt.(*sql.Commit); ends || !later.onlyReads() {
			return ends
		}
	}
	return true
}

// onlyReads reports whether a statement leaves nothing for a commit.
func (p *prepared) onlyReads() bool {
	switch p.stmt.(type) {
	case *sql.Set, *sql.Show:
		return true
	}
	q := queryOf(p.stmt)
	return q != nil && q.Command == "" && !q.Sets && len(q.Parts) == 0 &&
		(p.cat != nil || !plan.Draws(q.Plan)) // as pg_notify does
}

// commitAndContinue commits the implicit transaction and begins another for the rest of the
// message.
func (s *session) commitAndContinue(ctx context.Context) error {
	vars, outer := maps.Clone(s.vars), maps.Clone(s.outerVars)
	if _, err := s.commit(ctx, discardWriter{}); err != nil {
		return err
	}
	s.client.Committed()
	if s.BeginImplicit(ctx) { // SET LOCAL lasts until the end of the message
		s.vars.restore(vars)
		s.outerVars = outer
	}
	return nil
}

// executeEach executes calls one by one and collects their results, up to the first that fails.
func (s *session) executeEach(ctx context.Context, calls []pgwire.Call) ([]pgwire.Answer, error) {
	out := make([]pgwire.Answer, len(calls))
	for i, c := range calls {
		var err error
		if out[i].Tag, err = c.Prepared.Execute(ctx, c.Args, &resultCollector{&out[i]}); err != nil {
			return out[:i], afterNotices(err, out[i].Notices)
		}
	}
	return out, nil
}

// resultCollector is a row writer that stores a statement's rows and notices.
type resultCollector struct{ *pgwire.Answer }

// Row implements pgwire.RowWriter.
func (c *resultCollector) Row(row []value.Datum) error {
	c.Rows = append(c.Rows, slices.Clone(row))
	return nil
}

// Batch implements pgwire.RowWriter.
func (c *resultCollector) Batch(b *batch.Batch) error {
	for i := range b.Len {
		c.Rows = append(c.Rows, b.Row(i))
	}
	return nil
}

// Notice implements pgwire.RowWriter.
func (c *resultCollector) Notice(n *pgwire.Error) error {
	c.Notices = append(c.Notices, n)
	return nil
}

// withinTxn calls run in the open transaction, or else in an implicit one if that is possible.
func (s *session) withinTxn(ctx context.Context, run func() (string, error)) (string, error) {
	if !s.BeginImplicit(ctx) {
		return run()
	}
	tag, err := run()
	return tag, cmp.Or(err, s.EndImplicit(ctx, err != nil))
}
