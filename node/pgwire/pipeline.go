package pgwire

import "context"

// Bounds of what waits for the end of its message.
const (
	waitingCalls = 4096
	waitingBytes = 4 << 20 // of parameters
)

// waiting is a call of a message that changes rows. All of a message become one transaction at its
// end, so its answer is not known before.
type waiting struct {
	call      Call
	columns   []Column
	formats   []int16
	described bool // the answer begins with a description of its rows

	at   int    // where in the output the answer belongs
	next []byte // what stands there behind it, up to the next such place
}

// wait lets the call of a portal wait for the Sync, if it may be one of several that become one
// transaction. Nothing is sent to the client meanwhile.
func (c *conn) wait(p *portal, limit int) bool {
	s := p.statement
	if limit > 0 && s.columns != nil || !c.joins([]Statement{s.parsed}) {
		return false
	}
	p.finished, c.out.held = true, true
	c.waits = append(c.waits, &waiting{
		call: Call{s.prepared, p.args}, columns: s.columns, formats: p.formats, at: len(c.out.buf),
	})
	c.waitsBytes += p.bytes
	return true
}

// settle runs what waits and puts the answers where they belong.
func (c *conn) settle() error {
	all, out := c.waits, c.out.buf
	c.forget()
	if len(all) == 0 {
		return nil
	}
	end := len(out)
	for i := len(all) - 1; i >= 0; i-- {
		all[i].next = append([]byte(nil), out[all[i].at:end]...)
		end = all[i].at
	}
	return c.together(all)
}

// forget drops what waits, with the output behind the first.
func (c *conn) forget() {
	if len(c.waits) > 0 {
		c.out.buf = c.out.buf[:c.waits[0].at]
	}
	c.waits, c.waitsBytes, c.out.held = nil, 0, false
}

// together runs calls as one transaction and answers them.
func (c *conn) together(all []*waiting) error {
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
		err = c.answer(ctx, all[i], &answers[i])
	}
	return err
}

// answer sends what a call has given, and what stands behind it.
func (c *conn) answer(ctx context.Context, w *waiting, a *Answer) error {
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
