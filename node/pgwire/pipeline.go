package pgwire

import (
	"context"
	"errors"
	"slices"
)

// Limits on the calls that may be deferred until Sync.
const (
	maxDeferredCalls = 4096
	maxDeferredBytes = 4 << 20 // total size of their parameters

	// maxHeldBack limits the output and the replaced statements that are kept for them. A statement
	// counts as its text plus statementBytes.
	maxHeldBack    = 64 << 20
	statementBytes = 4 << 10
)

// deferredCall is the execution of a write in a pipeline. All writes up to the next Sync become one
// transaction, so the result is not known until then.
type deferredCall struct {
	call      Call
	portal    *portal // nil for a statement of a Query message
	columns   []Column
	formats   []int16
	described bool // the result starts with a RowDescription

	at   int    // offset in the output buffer at which the result belongs
	next []byte // the output that follows the result, up to the next deferred call

	// replaced lists the prepared statements that Parse and Close have changed since the call, with
	// their former values. If the call fails, those messages should have been skipped.
	replaced []namedStatement
}

type namedStatement struct {
	name string
	*statement
}

// setStatement sets the prepared statement of a name, or removes it if s is nil.
func (c *conn) setStatement(name string, s *statement) {
	if n, old := len(c.waits), c.statements[name]; n > 0 && s != old {
		c.waits[n-1].replaced = append(c.waits[n-1].replaced, namedStatement{name, old})
		if old != nil {
			c.replacedBytes += statementBytes + len(name) + len(old.text)
		}
	}
	c.putStatement(name, s)
}

// skipAfter undoes the Parse and Close messages that followed the first of some deferred calls.
func (c *conn) skipAfter(calls []*deferredCall) {
	for _, w := range slices.Backward(calls) {
		for _, r := range slices.Backward(w.replaced) {
			c.setStatement(r.name, r.statement)
		}
	}
}

// deferCall defers the execution of a portal until Sync, if it can be combined with others into one
// transaction. It reports whether it did. No output is sent to the client in the meantime.
func (c *conn) deferCall(p *portal, limit int) bool {
	s := p.statement
	if limit > 0 || !c.joins([]Statement{s.parsed}) || c.commitsAfterRows(s.prepared) {
		return false
	}
	p.finished, c.out.held = true, true
	c.waits = append(c.waits, &deferredCall{
		call: Call{s.prepared, p.args}, portal: p, columns: s.columns, formats: p.formats,
		at: len(c.out.buf),
	})
	c.waitsBytes += p.bytes
	return true
}

// runDeferred runs the deferred calls and inserts their results at the right positions in the
// output.
func (c *conn) runDeferred() error {
	out := c.out.buf
	all := c.takeDeferred()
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

// discardDeferred drops the deferred calls, as if the first of them had failed.
func (c *conn) discardDeferred() { c.skipAfter(c.takeDeferred()) }

// takeDeferred removes and returns the deferred calls, and drops all output after the first.
func (c *conn) takeDeferred() []*deferredCall {
	all := c.waits
	if len(all) > 0 {
		c.out.buf = c.out.buf[:all[0].at]
	}
	c.waits, c.waitsBytes, c.replacedBytes, c.out.held = nil, 0, 0, false
	return all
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
	c.skipAfter(all[len(answers):])
	for i := range answers {
		if err := c.sendResult(all[i], &answers[i]); err != nil {
			return err
		}
	}
	if e, ok := errors.AsType[*NoticedError](err); ok {
		out := c.newWriter(c.ctx, nil, nil)
		for _, n := range e.Notices {
			if err := out.Notice(n); err != nil {
				return err
			}
		}
		return e.Err
	}
	return err
}

// NoticedError is an error of Joiner.Together, with the notices that precede it.
type NoticedError struct {
	Notices []*Error
	Err     error
}

func (e *NoticedError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *NoticedError) Unwrap() error { return e.Err }

// sendResult sends the result of a deferred call, followed by the output that was buffered after
// it.
func (c *conn) sendResult(w *deferredCall, a *Answer) error {
	if w.portal != nil {
		w.portal.tag = a.Tag
	}
	out := c.newWriter(c.ctx, w.columns, w.formats)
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
	if err := c.complete(a.Tag); err != nil {
		return err
	}
	c.out.buf = append(c.out.buf, w.next...)
	return nil
}
