package pgwire

import "context"

// Limits on the calls that may be deferred until Sync.
const (
	maxDeferredCalls = 4096
	maxDeferredBytes = 4 << 20 // total size of their parameters
)

// deferredCall is the execution of a write in a pipeline. All writes up to the next Sync become one
// transaction, so the result is not known until then.
type deferredCall struct {
	call      Call
	columns   []Column
	formats   []int16
	described bool // the result starts with a RowDescription

	at   int    // offset in the output buffer at which the result belongs
	next []byte // the output that follows the result, up to the next deferred call
}

// deferCall defers the execution of a portal until Sync, if it can be combined with others into one
// transaction. It reports whether it did. No output is sent to the client in the meantime.
func (c *conn) deferCall(p *portal, limit int) bool {
	s := p.statement
	if limit > 0 && s.columns != nil || !c.joins([]Statement{s.parsed}) {
		return false
	}
	p.finished, c.out.held = true, true
	c.waits = append(c.waits, &deferredCall{
		call: Call{s.prepared, p.args}, columns: s.columns, formats: p.formats, at: len(c.out.buf),
	})
	c.waitsBytes += p.bytes
	return true
}

// runDeferred runs the deferred calls and inserts their results at the right positions in the
// output.
func (c *conn) runDeferred() error {
	all, out := c.waits, c.out.buf
	c.discardDeferred()
	if len(all) == 0 {
		return nil
	}
	end := len(out)
	for i := len(all) - 1; i >= 0; i-- {
		all[i].next = append([]byte(nil), out[all[i].at:end]...)
		end = all[i].at
	}
	return c.runAtomically(all)
}

// runDeferredInTxn is runDeferred for results that are needed before Sync, which alone commits.
func (c *conn) runDeferredInTxn() error {
	if len(c.waits) > 0 {
		c.beginImplicit()
	}
	return c.runDeferred()
}

// discardDeferred drops the deferred calls, and all output after the first of them.
func (c *conn) discardDeferred() {
	if len(c.waits) > 0 {
		c.out.buf = c.out.buf[:c.waits[0].at]
	}
	c.waits, c.waitsBytes, c.out.held = nil, 0, false
}

// runAtomically runs calls as one transaction and sends their results.
func (c *conn) runAtomically(all []*deferredCall) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	calls := make([]Call, len(all))
	for i, w := range all {
		calls[i] = w.call
	}
	var answers []Answer
	var err error
	c.cancelable(cancel, func() { answers, err = c.session.(Joiner).Together(ctx, calls) })
	for i := 0; i < len(answers) && err == nil; i++ {
		err = c.sendResult(ctx, all[i], &answers[i])
	}
	return err
}

// sendResult sends the result of a deferred call, followed by the output that was buffered after
// it.
func (c *conn) sendResult(ctx context.Context, w *deferredCall, a *Answer) error {
	out := &resultWriter{
		ctx: ctx, out: c.out, columns: w.columns, formats: w.formats, settings: c.settings(),
	}
	for _, n := range a.Notices {
		if err := out.Notice(n); err != nil {
			return err
		}
	}
	if w.described {
		if err := c.out.send(rowDescription(w.call.Prepared, w.columns, w.formats)); err != nil {
			return err
		}
	}
	for _, r := range a.Rows {
		if err := out.Row(r); err != nil {
			return err
		}
	}
	if err := c.complete(a.Tag, false); err != nil {
		return err
	}
	c.out.buf = append(c.out.buf, w.next...)
	return nil
}
