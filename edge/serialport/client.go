package serialport

import (
	"bytes"
	"context"
	"slices"
	"time"

	"weir/edge/record"
)

const (
	// MaxWaiting is how many bytes wait for a client at most.
	MaxWaiting = 256 << 10
	// MaxPacket is how many bytes a client gets at once at most.
	MaxPacket = 32 << 10
	// A packet ends when nothing has come for two characters, within these bounds.
	packetChars           = 2
	leastQuiet, mostQuiet = time.Millisecond, 20 * time.Millisecond
	// A line that nobody else uses leaves bytes with the driver for so long, or so many characters.
	sourceRest, restChars = 30 * time.Millisecond, 1024
	newBuffer             = 4096
)

// AtOnce is Options.Quiet of a client that gets bytes as they come.
const AtOnce = time.Duration(-1)

// Options say how a client gets what the device sends.
type Options struct {
	// Quiet is how long nothing has to come before a packet is given; 0 means two characters, from 1
	// to 20 ms.
	Quiet time.Duration
	Most  int // bytes of a packet; 0 means MaxPacket
	// End is the last character of packets.
	End    byte
	HasEnd bool
	// Own leaves out what answers others, if they take turns.
	Own bool
	// Source is for a program that makes records: it is told what is missing, and loses bytes where
	// others are cut off.
	Source bool
}

// Packet is what a device has sent, or a gap.
type Packet struct {
	Data []byte
	At   time.Time // when its first byte came
	// Quiet says that nothing followed for a while. Such a packet may be empty.
	Quiet bool
	Gap   *record.Gap
	// Torn says that bytes are missing at this place. Else they came badly a while ago.
	Torn bool
}

// Client is one of those who use a line. One goroutine may read and one write.
type Client struct {
	name string
	line *Line
	opt  Options
	wake chan struct{} // has one if there is something to look at
	done chan struct{}

	// Under the line's mutex:
	buf         []byte // never written again where it was given
	searched    int    // bytes of buf that have no End
	first, last time.Time
	gaps        []gapAt
	pacing      bool // Next looks again by itself
	owes        bool // nobody was told yet that it is quiet
	full        bool
	pressure    pressure
	lost        int
	lostSince   time.Time
	err         error
	set, broke  bool // it has changed the mode, and holds the line in a break
}

// gapAt is a gap behind so many bytes of a buffer.
type gapAt struct {
	at   int
	gap  record.Gap
	torn bool
}

// Join adds a client.
func (l *Line) Join(name string, opt Options) *Client {
	if opt.Most == 0 {
		opt.Most = MaxPacket
	}
	c := &Client{
		name: name, line: l, opt: opt,
		wake: make(chan struct{}, 1), done: make(chan struct{}),
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.clients = append(l.clients, c)
	l.setRest()
	return c
}

// setRest finds out whether somebody is in a hurry.
func (l *Line) setRest() {
	l.rest = min(sourceRest, restChars*l.mode.Char())
	if l.cfg.RecordFirst {
		l.rest = 0
	}
	for _, c := range l.clients {
		if !c.opt.Source {
			l.rest = 0
		} else if c.opt.Quiet > 0 { // or its own pauses would look like those of the device
			l.rest = min(l.rest, c.opt.Quiet/4)
		}
	}
}

// Name is who a client is, for logs and records.
func (c *Client) Name() string { return c.name }

// Done is closed when the client has left or was cut off.
func (c *Client) Done() <-chan struct{} { return c.done }

// Close leaves the line. What the client has changed on the port is as before.
func (c *Client) Close() {
	l := c.line
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remove(c, ErrClosed)
}

func (l *Line) remove(c *Client, cause error) {
	if c.err != nil {
		return
	}
	c.err = cause
	close(c.done)
	l.clients = slices.DeleteFunc(l.clients, func(o *Client) bool { return o == c })
	l.setRest()
	if l.turn.holder == c && l.turn.busy && l.port != nil {
		_ = l.port.SetWriteDeadline(time.Now()) // it waits for a device that takes nothing
	}
	l.wake()
	if c.set || c.broke {
		go l.restore(c)
	}
}

// leaveOut removes those who did not read.
func (l *Line) leaveOut() {
	for i := 0; i < len(l.clients); i++ {
		if c := l.clients[i]; c.full {
			// The line does not wait for the log either.
			go l.cfg.Log("%s has left %d bytes unread and was cut off", c.name, len(c.buf))
			l.status.CutOff++
			l.remove(c, ErrClosed)
			i--
		}
	}
}

// push gives a client bytes. It never waits.
func (c *Client) push(at time.Time, data []byte) {
	if len(c.buf)+len(data) > MaxWaiting {
		if !c.opt.Source {
			c.full = true
			return
		}
		if c.lost == 0 {
			c.lostSince = at
		}
		c.lost += len(data)
		c.line.status.Lost += int64(len(data))
		return
	}
	if c.lost > 0 {
		c.gap(record.Gap{Since: c.lostSince, Until: at, Cause: "the gateway was too busy"}, true)
		c.lost = 0
	}
	if len(c.buf) == 0 {
		c.first = at
	}
	if need := len(c.buf) + len(data); need > cap(c.buf) {
		c.buf = append(make([]byte, 0, max(newBuffer, 2*need)), c.buf...)
	}
	c.buf, c.last = append(c.buf, data...), at
	if !c.pacing || len(c.buf) >= c.opt.Most || c.opt.HasEnd {
		c.stir()
	}
}

func (c *Client) gap(g record.Gap, torn bool) {
	c.gaps = append(c.gaps, gapAt{len(c.buf), g, torn})
	c.stir()
}

func (c *Client) stir() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *Client) quiet() time.Duration {
	if c.opt.Quiet != 0 {
		return c.opt.Quiet
	}
	return min(max(packetChars*c.line.mode.Char(), leastQuiet), mostQuiet)
}

// Next waits for the next packet. Its bytes stay as they are.
func (c *Client) Next(ctx context.Context) (Packet, error) {
	var timer *time.Timer
	for {
		c.line.mu.Lock()
		p, wait, ok := c.packet(time.Now())
		err := c.err
		c.pacing = wait > 0
		c.line.mu.Unlock()
		switch {
		case err != nil:
			return Packet{}, err
		case ok:
			return p, nil
		}
		var late <-chan time.Time
		if wait > 0 {
			if timer == nil {
				timer = time.NewTimer(wait)
				defer timer.Stop()
			} else {
				timer.Reset(wait)
			}
			late = timer.C
		}
		select {
		case <-c.wake:
		case <-late:
		case <-c.done:
		case <-ctx.Done():
			return Packet{}, ctx.Err()
		}
	}
}

// packet takes what is to be given now, or says how long that may take, 0 if nobody knows.
func (c *Client) packet(now time.Time) (p Packet, wait time.Duration, ok bool) {
	quiet, all := c.quiet(), len(c.buf)
	if len(c.gaps) > 0 {
		if all = c.gaps[0].at; all == 0 {
			p = Packet{At: now, Gap: &c.gaps[0].gap, Torn: c.gaps[0].torn}
			c.gaps = c.gaps[1:]
			return p, 0, true
		}
	}
	still := now.Sub(c.last) >= quiet && len(c.gaps) == 0
	if all == 0 {
		if !c.owes || still {
			p = Packet{At: now, Quiet: true}
			ok, c.owes = c.owes, false
			return p, 0, ok
		}
		return p, quiet - now.Sub(c.last), false
	}
	n := min(all, c.opt.Most)
	ended := n == c.opt.Most || len(c.gaps) > 0 || quiet < 0
	if c.opt.HasEnd {
		if i := bytes.IndexByte(c.buf[c.searched:n], c.opt.End); i >= 0 {
			n, ended = c.searched+i+1, true
		} else {
			c.searched = n
		}
	}
	if !ended && !still {
		return p, quiet - now.Sub(c.last), false
	}
	p = Packet{Data: c.buf[:n:n], At: c.first, Quiet: still && n == all && quiet > 0}
	c.owes = c.opt.Source && quiet > 0 && !p.Quiet
	c.buf, c.searched, c.first = c.buf[n:], 0, c.last
	c.line.relieved(&c.pressure, len(c.buf), MaxWaiting)
	for i := range c.gaps {
		c.gaps[i].at -= n
	}
	return p, 0, true
}
