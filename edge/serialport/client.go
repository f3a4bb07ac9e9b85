package serialport

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"weir/edge/record"
)

const (
	// MaxBuffered is the maximum number of unread bytes buffered for a client.
	MaxBuffered = 256 << 10
	// MaxPacket is the maximum size of a packet in bytes.
	MaxPacket = 32 << 10
	// By default, a packet ends after a silence of packetChars character times, clamped to the range
	// from minQuiet to maxQuiet.
	packetChars        = 2
	minQuiet, maxQuiet = time.Millisecond, 20 * time.Millisecond
	// If only sources use a line, it sleeps between reads so that bytes accumulate in the driver. The
	// delay is at most maxReadDelay and at most readDelayChars character times.
	maxReadDelay, readDelayChars = 30 * time.Millisecond, 1024
	minBufferSize                = 4096
)

// Immediate is the value of Options.Quiet that delivers bytes as soon as they arrive.
const Immediate = time.Duration(-1)

// Options specifies how the device's output is divided into packets for a client.
type Options struct {
	// Quiet is the silence that ends a packet. Zero means two character times, clamped to between 1
	// and 20 ms.
	Quiet   time.Duration
	MaxSize int // maximum packet size in bytes; 0 means MaxPacket
	// End is a byte that terminates a packet, if HasEnd is set.
	End    byte
	HasEnd bool
	// OwnResponses omits the responses to other clients' requests. It applies only to the Turns
	// policy.
	OwnResponses bool
	// Source marks a client that produces records. It receives gaps, and when its buffer overflows it
	// loses bytes instead of being disconnected.
	Source bool
}

// Packet is a chunk of the device's output, or a gap.
type Packet struct {
	Data []byte
	At   time.Time // arrival time of the first byte
	// Quiet reports that a silence followed the packet. Such a packet may be empty.
	Quiet bool
	Gap   *record.Gap
	// Discontinuity reports that bytes are missing at exactly this point. A gap without it reports
	// receive errors at some earlier point.
	Discontinuity bool
}

// Client is one user of a line. One goroutine may read from it while another writes.
type Client struct {
	name string
	line *Line
	opt  Options
	wake chan struct{} // signalled when Next should re-examine the buffer
	done chan struct{}

	// The remaining fields are guarded by the line's mutex.
	buf                  []byte // bytes returned in a packet are never overwritten
	searched             int    // length of the prefix of buf known not to contain End
	first, last          time.Time
	boundaries           []boundary
	timerArmed           bool // Next has a timer running and need not be woken
	silencePending       bool // a silence has yet to be reported
	full                 bool
	pressure             pressure
	lost                 int
	lostSince            time.Time
	err                  error
	changedMode, inBreak bool // the client changed the mode; it is asserting a break
}

// boundary is a gap or a silence at an offset in a source's buffer.
type boundary struct {
	at            int
	gap           *record.Gap // nil for a silence
	discontinuity bool
	next          time.Time // arrival time of the byte after it
}

// Join adds a client to the line.
func (l *Line) Join(name string, opt Options) *Client {
	opt.MaxSize = cmp.Or(opt.MaxSize, MaxPacket)
	c := &Client{
		name: name, line: l, opt: opt,
		wake: make(chan struct{}, 1), done: make(chan struct{}),
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.clients = append(l.clients, c)
	l.updateReadDelay()
	return c
}

// updateReadDelay recomputes the delay between reads. It is zero if any client needs low latency.
func (l *Line) updateReadDelay() {
	l.readDelay = min(maxReadDelay, readDelayChars*l.mode.Char())
	if l.cfg.RecordFirst {
		l.readDelay = 0
	}
	for _, c := range l.clients {
		if !c.opt.Source {
			l.readDelay = 0
		} else if c.opt.Quiet > 0 { // the delay must not be mistaken for device silence
			l.readDelay = min(l.readDelay, c.opt.Quiet/4)
		}
	}
}

// Name returns the name that identifies the client in logs and recordings.
func (c *Client) Name() string { return c.name }

// Done returns a channel that is closed when the client is closed or disconnected.
func (c *Client) Done() <-chan struct{} { return c.done }

// Close removes the client from the line, and reverts its changes to the mode and any break.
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
	l.updateReadDelay()
	if l.turn.holder == c && l.turn.busy && l.port != nil {
		_ = l.port.SetWriteDeadline(time.Now()) // interrupt a write that is blocked on the device
	}
	l.wake()
	if c.changedMode || c.inBreak {
		go l.restore(c)
	}
}

// dropSlowClients disconnects the clients whose buffers have overflowed.
func (l *Line) dropSlowClients() {
	for i := 0; i < len(l.clients); i++ {
		if c := l.clients[i]; c.full {
			// Logging must not block the line either.
			go l.cfg.Log("%s has left %d bytes unread and was disconnected", c.name, len(c.buf))
			l.status.CutOff++
			l.remove(c, ErrClosed)
			i--
		}
	}
}

// push appends received bytes to the client's buffer. It never blocks.
func (c *Client) push(at time.Time, data []byte) {
	if len(c.buf)+len(data) > MaxBuffered {
		if !c.opt.Source {
			c.full = true
			return
		}
		if c.lost == 0 {
			c.lostSince = at
		}
		c.lost, c.last = c.lost+len(data), at
		c.line.status.Lost += int64(len(data))
		return
	}
	if c.opt.Source {
		c.reportLoss()
		c.markArrival(at)
	}
	if len(c.buf) == 0 {
		c.first = at
	}
	if need := len(c.buf) + len(data); need > cap(c.buf) {
		c.buf = append(make([]byte, 0, max(minBufferSize, 2*need)), c.buf...)
	}
	c.buf, c.last = append(c.buf, data...), at
	if !c.timerArmed || len(c.buf) >= c.opt.MaxSize || c.opt.HasEnd {
		notify(c.wake)
	}
}

// reportLoss adds a gap for the bytes that did not fit in the buffer.
func (c *Client) reportLoss() {
	if c.lost > 0 {
		c.gap(record.Gap{Since: c.lostSince, Until: c.last, Cause: "the gateway was too busy"}, true)
		c.lost = 0
	}
}

// markArrival keeps the silence before the next byte, which a busy source would otherwise miss.
func (c *Client) markArrival(at time.Time) {
	broken := false
	for i := len(c.boundaries) - 1; i >= 0 && c.boundaries[i].at == len(c.buf); i-- {
		c.boundaries[i].next = at
		broken = broken || c.boundaries[i].discontinuity
	}
	quiet := c.quiet()
	if quiet > 0 && at.Sub(c.last) >= quiet && !broken && (len(c.buf) > 0 || c.silencePending) {
		c.boundaries = append(c.boundaries, boundary{at: len(c.buf), next: at})
	}
}

func (c *Client) gap(g record.Gap, discontinuity bool) {
	c.boundaries = append(c.boundaries,
		boundary{at: len(c.buf), gap: &g, discontinuity: discontinuity})
	notify(c.wake)
}

func (c *Client) quiet() time.Duration {
	if c.opt.Quiet != 0 {
		return c.opt.Quiet
	}
	return min(max(packetChars*c.line.mode.Char(), minQuiet), maxQuiet)
}

// Next waits for the next packet. The packet's bytes remain valid indefinitely.
func (c *Client) Next(ctx context.Context) (Packet, error) {
	var timer *time.Timer
	for {
		c.line.mu.Lock()
		p, wait, ok := c.packet(time.Now())
		err, received := c.err, c.line.status.Received
		c.timerArmed = wait > 0
		c.line.mu.Unlock()
		switch {
		case err != nil:
			return Packet{}, err
		case ok && c.opt.Source && c.line.recordsFirst():
			return p, c.awaitDurable(ctx, received)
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

// awaitDurable waits until the first n bytes from the device have been recorded.
func (c *Client) awaitDurable(ctx context.Context, n int64) error {
	for {
		c.line.mu.Lock()
		durable, err := c.line.durable, c.err
		c.line.mu.Unlock()
		if durable >= n || err != nil {
			return err
		}
		select {
		case <-c.wake:
		case <-c.done:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// packet returns the next packet if one is ready. Otherwise wait is the time until one may be, or 0
// if that depends on new input.
func (c *Client) packet(now time.Time) (p Packet, wait time.Duration, ok bool) {
	quiet, all := c.quiet(), len(c.buf)
	c.reportLoss()
	if len(c.boundaries) > 0 {
		b := c.boundaries[0]
		if all = b.at; all == 0 {
			p = Packet{At: now, Gap: b.gap, Quiet: b.gap == nil, Discontinuity: b.discontinuity}
			c.boundaries, c.first = c.boundaries[1:], b.next
			return p, 0, true
		}
	}
	silent := now.Sub(c.last) >= quiet && len(c.boundaries) == 0
	if all == 0 {
		if !c.silencePending || silent {
			p = Packet{At: now, Quiet: true}
			ok, c.silencePending = c.silencePending, false
			return p, 0, ok
		}
		return p, quiet - now.Sub(c.last), false
	}
	n := min(all, c.opt.MaxSize)
	ended := n == c.opt.MaxSize || len(c.boundaries) > 0 || quiet < 0
	if c.opt.HasEnd {
		if i := bytes.IndexByte(c.buf[c.searched:n], c.opt.End); i >= 0 {
			n, ended = c.searched+i+1, true
		} else {
			c.searched = n
		}
	}
	if !ended && !silent {
		return p, quiet - now.Sub(c.last), false
	}
	p = Packet{Data: c.buf[:n:n], At: c.first, Quiet: silent && n == all && quiet > 0}
	c.silencePending = c.opt.Source && quiet > 0 && !p.Quiet
	c.buf, c.searched, c.first = c.buf[n:], 0, c.last
	c.line.signalSpace(&c.pressure, len(c.buf), MaxBuffered)
	for i := range c.boundaries {
		c.boundaries[i].at -= n
	}
	return p, 0, true
}
