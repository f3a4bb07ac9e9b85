package serialport

import (
	"fmt"
	"slices"
	"time"
)

const (
	// answerWait is how long a device has to begin its answer.
	answerWait = time.Second
	// An answer without a pause has so many characters, or takes so long, at most: some devices never
	// pause.
	longestAnswer = 4096
	longestTurn   = 10 * time.Second
	gapChars      = 3.5
	// leastPause is how long devices want it to be quiet between an answer and the next request,
	// however fast the line is.
	leastPause = 1750 * time.Microsecond
	// driverBuffer is how many characters a driver has at most that are not sent.
	driverBuffer = 4096
)

// turn is who writes to a line, and until when nobody else does.
type turn struct {
	holder   *Client // may have left
	busy     bool    // holder is writing, or is setting the port
	began    time.Time
	written  time.Time // when the last byte of the request is on the wire, as it seems
	answered bool
	last     time.Time // when the last byte of the answer came
	queue    []*place
	changed  chan struct{} // closed when those in the queue have to look again
}

// place is where a client waits that wants to write. One may have several.
type place struct{ client *Client }

// heard notes when the device has sent something, and returns whom it answers, nil for nobody.
func (l *Line) heard(at time.Time) *Client {
	if l.turn.holder == nil || l.free(at) == 0 {
		return nil
	}
	if !l.turn.answered {
		l.wake() // the turn ends sooner
	}
	l.turn.answered, l.turn.last = true, at
	return l.turn.holder
}

func (l *Line) wake() {
	close(l.turn.changed)
	l.turn.changed = make(chan struct{})
}

// gap is how long nothing comes after an answer.
func (l *Line) gap() time.Duration {
	if l.cfg.Gap > 0 {
		return l.cfg.Gap
	}
	return max(leastGap, time.Duration(gapChars*float64(l.mode.Char())))
}

// free says how long the turn goes on for others, below 0 if that is for its holder to say.
func (l *Line) free(now time.Time) time.Duration {
	t := &l.turn
	switch {
	case t.busy:
		return -1
	case l.cfg.Write != Turns:
		return 0
	case t.holder == nil: // it was released with the last character of the answer
		pause := max(leastPause, time.Duration(gapChars*float64(l.mode.Char())))
		return max(0, t.last.Add(pause).Sub(now))
	case !t.answered:
		return max(0, t.written.Add(answerWait).Sub(now))
	}
	end := t.last
	if t.written.After(end) {
		end = t.written
	}
	end = end.Add(l.gap())
	last := t.written.Add(max(longestTurn, longestAnswer*l.mode.Char()))
	if end.After(last) {
		end = last
	}
	return max(0, end.Sub(now))
}

// goesOn says whether what a client writes belongs to the request that it has begun.
func (l *Line) goesOn(c *Client, now time.Time) bool {
	t := &l.turn
	if t.holder != c || t.busy || l.cfg.Write != Turns {
		return false
	}
	return !t.answered || now.Sub(t.written) < l.gap() && now.Sub(t.began) < answerWait
}

// may says whether a client is one of those who write.
func (l *Line) may(c *Client) bool {
	switch l.cfg.Write {
	case Nobody:
		return false
	case First:
		i := slices.IndexFunc(l.clients, func(c *Client) bool { return !c.opt.Source })
		return i >= 0 && l.clients[i] == c
	}
	return true
}

// begin waits until a client may write, and gives it the port. It says whether this goes on with
// the turn that the client has.
func (l *Line) begin(c *Client) (_ Port, more bool, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := &place{c}
	l.turn.queue = append(l.turn.queue, own)
	defer func() {
		l.turn.queue = slices.DeleteFunc(l.turn.queue, func(p *place) bool { return p == own })
		l.wake()
	}()
	for {
		now := time.Now()
		left := l.free(now)
		goesOn := l.goesOn(c, now)
		switch {
		case c.err != nil:
			return nil, false, c.err
		case !l.may(c):
			return nil, false, ErrListens
		case l.port == nil:
			return nil, false, ErrAbsent
		case goesOn || left == 0 && l.turn.queue[0] == own:
			if !goesOn {
				l.turn.began, l.turn.written = now, now
			}
			l.turn.holder, l.turn.busy, l.turn.answered = c, true, false
			return l.port, goesOn, nil
		}
		l.await(c, left)
	}
}

// await lets go of the line until something has changed.
func (l *Line) await(c *Client, left time.Duration) {
	changed := l.turn.changed
	l.mu.Unlock()
	defer l.mu.Lock()
	var late <-chan time.Time
	if left > 0 {
		timer := time.NewTimer(left)
		defer timer.Stop()
		late = timer.C
	}
	select {
	case <-changed:
	case <-late:
	case <-c.done:
	}
}

// end is called when bytes are with the driver.
func (l *Line) end(c *Client, port Port, sent int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, char := time.Now(), l.mode.Char()
	if l.turn.written.Before(now) {
		l.turn.written = now
	}
	l.turn.written = l.turn.written.Add(time.Duration(sent) * char)
	if most := now.Add(driverBuffer * char); l.turn.written.After(most) {
		l.turn.written = most
	}
	l.turn.busy = false
	if c.err != nil {
		_ = port.SetWriteDeadline(time.Time{})
	}
	l.wake()
}

// Write sends a request, or more of it, when it is the client's turn. It returns when the driver
// has it, and at once if the port is not there: what was meant for a device then may harm it later.
func (c *Client) Write(data []byte) (int, error) {
	port, _, err := c.line.begin(c)
	if err != nil {
		return 0, err
	}
	n, err := c.line.put(port, c.name, data)
	c.line.end(c, port, n)
	return n, err
}

// put writes to the port what the recorder has heard of.
func (l *Line) put(port Port, client string, data []byte) (int, error) {
	if l.recorder != nil {
		if err := l.recorder.sending(client, data); err != nil {
			return 0, err
		}
	}
	n, err := port.Write(data)
	l.mu.Lock()
	l.status.Sent += int64(n)
	l.mu.Unlock()
	if err != nil { // reading fails too, and has it opened anew
		err = fmt.Errorf("%w: %w", ErrAbsent, err)
	}
	return n, err
}

// Release ends a client's turn before the line has been quiet for long: it knows that it has the
// whole answer.
func (c *Client) Release() {
	l := c.line
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.turn.holder == c && !l.turn.busy {
		l.turn.holder = nil
		l.wake()
	}
}
