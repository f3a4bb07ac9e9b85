package serialport

import (
	"fmt"
	"slices"
	"time"
)

const (
	// responseTimeout is how long a device has to begin its response.
	responseTimeout = time.Second
	// Some devices never pause, so a turn ends after maxResponseChars character times or maxTurn,
	// whichever is longer.
	maxResponseChars = 4096
	maxTurn          = 10 * time.Second
	gapChars         = 3.5
	// minRequestPause is the silence that devices require between a response and the next request,
	// however fast the line is.
	minRequestPause = 1750 * time.Microsecond
	// driverBuffer is the maximum number of unsent characters that a driver buffers.
	driverBuffer = 4096
)

// turn is the state of write arbitration: which client holds the line, and which clients are
// waiting for it.
type turn struct {
	holder   *Client // may already be closed
	busy     bool    // holder is writing to or configuring the port
	began    time.Time
	written  time.Time // estimated time at which the request is fully transmitted
	answered bool
	last     time.Time // arrival time of the last byte of the response
	queue    []*waiter
	changed  chan struct{} // closed to make the waiters re-examine the state
}

// waiter is an entry in the FIFO queue for the line. A client may have several entries.
type waiter struct{ client *Client }

// noteResponse records that the device sent bytes, and returns the client whose request they
// answer, or nil.
func (l *Line) noteResponse(at time.Time) *Client {
	if l.turn.holder == nil || l.timeUntilFree(at) == 0 {
		return nil
	}
	if !l.turn.answered {
		l.wake() // the turn may now end sooner
	}
	l.turn.answered, l.turn.last = true, at
	return l.turn.holder
}

func (l *Line) wake() {
	close(l.turn.changed)
	l.turn.changed = make(chan struct{})
}

// gap returns the silence that ends a response.
func (l *Line) gap() time.Duration {
	if l.cfg.Gap > 0 {
		return l.cfg.Gap
	}
	return max(minResponseGap, time.Duration(gapChars*float64(l.mode.Char())))
}

// timeUntilFree returns the time until another client may write. It is negative while the holder is
// busy, because the time is then unknown.
func (l *Line) timeUntilFree(now time.Time) time.Duration {
	t := &l.turn
	switch {
	case t.busy:
		return -1
	case l.cfg.Write != Turns:
		return 0
	case t.holder == nil: // released right after the last byte of the response
		pause := max(minRequestPause, time.Duration(gapChars*float64(l.mode.Char())))
		return max(0, t.last.Add(pause).Sub(now))
	case !t.answered:
		return max(0, t.written.Add(responseTimeout).Sub(now))
	}
	end := t.last
	if t.written.After(end) {
		end = t.written
	}
	end = end.Add(l.gap())
	last := t.written.Add(max(maxTurn, maxResponseChars*l.mode.Char()))
	if end.After(last) {
		end = last
	}
	return max(0, end.Sub(now))
}

// continuesRequest reports whether a write by c belongs to the request that c has begun.
func (l *Line) continuesRequest(c *Client, now time.Time) bool {
	t := &l.turn
	if t.holder != c || t.busy || l.cfg.Write != Turns {
		return false
	}
	return !t.answered || now.Sub(t.written) < l.gap() && now.Sub(t.began) < responseTimeout
}

// mayWrite reports whether the write policy allows c to write.
func (l *Line) mayWrite(c *Client) bool {
	switch l.cfg.Write {
	case ReadOnly:
		return false
	case First:
		i := slices.IndexFunc(l.clients, func(c *Client) bool { return !c.opt.Source })
		return i >= 0 && l.clients[i] == c
	}
	return true
}

// begin waits until c may write, and returns the port. more reports whether c is continuing a turn
// that it already held.
func (l *Line) begin(c *Client) (_ Port, more bool, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	self := &waiter{c}
	l.turn.queue = append(l.turn.queue, self)
	defer func() {
		l.turn.queue = slices.DeleteFunc(l.turn.queue, func(p *waiter) bool { return p == self })
		l.wake()
	}()
	for {
		now := time.Now()
		left := l.timeUntilFree(now)
		continues := l.continuesRequest(c, now)
		switch {
		case c.err != nil:
			return nil, false, c.err
		case !l.mayWrite(c):
			return nil, false, ErrReadOnly
		case l.port == nil:
			return nil, false, ErrDisconnected
		case continues || left == 0 && l.turn.queue[0] == self:
			if !continues {
				l.turn.began, l.turn.written = now, now
			}
			l.turn.holder, l.turn.busy, l.turn.answered = c, true, false
			return l.port, continues, nil
		}
		l.await(c, left)
	}
}

// await unlocks the line until the arbitration state changes, left elapses or c is closed.
func (l *Line) await(c *Client, left time.Duration) {
	changed := l.turn.changed
	l.mu.Unlock()
	defer l.mu.Lock()
	var late <-chan time.Time
	if left > 0 {
		late = time.After(left)
	}
	select {
	case <-changed:
	case <-late:
	case <-c.done:
	}
}

// end finishes an operation that begin started, once the driver has accepted its sent bytes.
func (l *Line) end(c *Client, port Port, sent int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, char := time.Now(), l.mode.Char()
	if l.turn.written.Before(now) {
		l.turn.written = now
	}
	l.turn.written = l.turn.written.Add(time.Duration(sent) * char)
	if latest := now.Add(driverBuffer * char); l.turn.written.After(latest) {
		l.turn.written = latest
	}
	l.turn.busy = false
	if c.err != nil {
		_ = port.SetWriteDeadline(time.Time{})
	}
	l.wake()
}

// Write waits for the client's turn, and sends a request or a part of one. It returns once the
// driver has accepted the bytes. If the port is disconnected, it fails immediately, because
// delivering a stale command later could be harmful.
func (c *Client) Write(data []byte) (int, error) {
	port, _, err := c.line.begin(c)
	if err != nil {
		return 0, err
	}
	n, err := c.line.put(port, c.name, data)
	c.line.end(c, port, n)
	return n, err
}

// put records data and then writes it to the port.
func (l *Line) put(port Port, client string, data []byte) (int, error) {
	if l.recorder != nil {
		if err := l.recorder.recordOutput(client, data); err != nil {
			return 0, err
		}
	}
	n, err := port.Write(data)
	l.mu.Lock()
	l.status.Sent += int64(n)
	l.mu.Unlock()
	if err != nil { // the read will fail too, which reopens the port
		err = fmt.Errorf("%w: %w", ErrDisconnected, err)
	}
	return n, err
}

// Release ends the client's turn without waiting for silence. A client calls it when it knows that
// the response is complete.
func (c *Client) Release() {
	l := c.line
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.turn.holder == c && !l.turn.busy {
		l.turn.holder = nil
		l.wake()
	}
}
