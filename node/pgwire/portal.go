package pgwire

import (
	"context"
	"iter"
	"strconv"
	"strings"
	"time"

	"weir/stream/value"
)

// portal is a statement with its parameters, ready to run or suspended.
type portal struct {
	name      string
	statement *statement
	args      []value.Datum
	formats   []int16
	bytes     int // of the parameters

	cancel   context.CancelFunc // not nil once started
	writer   *resultWriter
	resume   func() (struct{}, bool) // nil unless it runs as a coroutine
	stop     func()
	running  bool // the statement is executing, and may close its own portal
	divided  bool // it has been suspended
	finished bool
	tag      string
	err      error

	cursor Cursor // not nil: it was declared in SQL
	began  time.Time
	hold   bool // such a one outlives its transaction, if that is committed
	lasts  bool // and it was

	number int // among the portals that its connection has ever had, from 1
}

// unstarted reports whether a portal from a Bind message has a statement that has not run yet.
func (p *portal) unstarted() bool {
	return p.cancel == nil && !p.finished && p.statement.prepared != nil
}

// start prepares the first run.
func (p *portal) start(c *conn) {
	if p.cancel != nil {
		return
	}
	var ctx context.Context
	ctx, p.cancel = context.WithCancel(c.ctx)
	p.writer = c.newWriter(ctx, p.statement.columns, p.formats)
	p.writer.holdLimit = c.server.config.Limits.HeldBytes
	for _, other := range c.portals {
		if other.writer != nil {
			p.writer.heldElsewhere += len(other.writer.held)
		}
	}
}

// prefetch runs an unstarted query up to its first row, which it holds. That fixes the state that
// the query reads. An error waits for the next run.
func (p *portal) prefetch() {
	p.writer.hold, p.writer.limit = true, 1
	p.resume, p.stop = iter.Pull(p.coroutine)
	p.resume()
	p.writer.hold = false
}

// run sends the next limit rows, or all if limit is 0. As in PostgreSQL, a portal that has reached
// the limit is suspended even if it has no further row.
func (p *portal) run(limit int) (suspended bool) {
	w := p.writer
	w.limit, w.sent = limit, 0
	switch {
	case p.divided || p.resume != nil:
		if p.err == nil && w.resumed != nil {
			if err := w.resumed(); err != nil {
				p.close()
				p.err = err
			}
		}
	case limit == 0:
		p.execute()
	case strategyOf(p.statement.prepared) == RunToCompletion:
		w.hold = true
		p.execute()
		w.hold, w.sent = false, 0
	default:
		p.resume, p.stop = iter.Pull(p.coroutine)
	}
	if p.err == nil {
		p.err = w.sendHeld()
	}
	if p.err == nil && !w.full() && p.resume != nil {
		p.resume()
	}
	if p.err == nil && w.full() {
		p.divided = true
		return true
	}
	if p.divided {
		p.tag = withCount(p.tag, w.sent)
	}
	p.finished, w.held = true, nil
	p.cancel()
	return false
}

// withCount replaces the row count of a command tag, if it has one. PostgreSQL counts the rows of
// one Execute message, and not those of the portal.
func withCount(tag string, rows int) string {
	if command := strings.TrimRight(tag, "0123456789"); command != tag {
		return command + strconv.Itoa(rows)
	}
	return tag
}

// coroutine runs the statement; each yield is a suspension.
func (p *portal) coroutine(yield func(struct{}) bool) {
	closed := false
	p.writer.pause = func() bool {
		p.running = false
		closed = closed || !yield(struct{}{})
		p.running = true
		return !closed
	}
	p.execute()
}

func (p *portal) execute() {
	p.running = true
	defer func() { p.running = false }()
	p.tag, p.err = p.statement.prepared.Execute(p.writer.ctx, p.args, p.writer)
	if p.err == nil {
		p.err = p.writer.endCopy()
	}
}

// close ends a suspended statement: its RowWriter fails and Execute returns. Nobody sees that
// error, so it has no effect on the transaction.
func (p *portal) close() {
	if p.running { // COMMIT, for example, closes all portals and must still finish
		return
	}
	if p.cursor != nil {
		p.cursor.Close()
	}
	if p.cancel != nil {
		p.cancel()
	}
	if p.stop != nil {
		p.stop()
	}
}

// prefetchQueries starts the queries that are bound but have not run, before next executes. A query
// reads the state as of its Bind message, so it must not see what later statements write.
func (c *conn) prefetchQueries(next Prepared) error {
	if len(c.portals) == 0 || strategyOf(next) == OneSelect || endsTxn(next) ||
		c.txStatus() == TxFailed {
		return nil
	}
	for _, p := range c.portals {
		if !p.unstarted() || strategyOf(p.statement.prepared) != OneSelect {
			continue
		}
		if err := c.runDeferredInTxn(); err != nil { // they were executed before the Bind
			return err
		}
		p.start(c)
		c.cancelable(p.cancel, p.prefetch)
	}
	return nil
}
