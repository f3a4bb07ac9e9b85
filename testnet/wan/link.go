package wan

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"time"
)

// Link describes the path between two nodes. The zero value is a perfect link.
type Link struct {
	RoundTrip time.Duration `json:"round_trip_ns,omitempty"`
	Mbits     float64       `json:"mbit_per_second,omitempty"` // in each direction; 0: no limit
	Loss      float64       `json:"loss_percent,omitempty"`
}

// Limits of a Link.
const (
	MaxRoundTrip = 2 * time.Second
	MinMbits     = 1
	MaxLoss      = 50
)

// Check validates the link.
func (l Link) Check() error {
	switch {
	case l.RoundTrip < 0 || l.RoundTrip > MaxRoundTrip:
		return fmt.Errorf("the round trip is %v, but must be 0 to %v", l.RoundTrip, MaxRoundTrip)
	case l.Mbits != 0 && !(l.Mbits >= MinMbits) || math.IsInf(l.Mbits, 0):
		return fmt.Errorf("the bandwidth is %g Mbit/s, but must be at least %d, or 0 for no limit",
			l.Mbits, MinMbits)
	case !(l.Loss >= 0 && l.Loss <= MaxLoss):
		return fmt.Errorf("the loss is %g%%, but must be 0 to %d", l.Loss, MaxLoss)
	}
	return nil
}

// Serve forwards each connection of ln to target over the link, until ln is closed.
func (l Link) Serve(ln net.Listener, target string) { NewProxy(l).Serve(ln, target) }

// Proxy is a link that can be changed or cut while it is in use.
type Proxy struct {
	link atomic.Pointer[Link]
	cut  atomic.Bool
}

// NewProxy returns a proxy that starts as the given link.
func NewProxy(l Link) *Proxy {
	p := &Proxy{}
	p.Set(l, false)
	return p
}

// Set changes the link. While it is cut, connections stay open but nothing arrives.
func (p *Proxy) Set(l Link, cut bool) {
	p.link.Store(&l)
	p.cut.Store(cut)
}

// Serve is like Link.Serve.
func (p *Proxy) Serve(ln net.Listener, target string) {
	for {
		in, err := ln.Accept()
		if err != nil {
			return
		}
		out, err := net.Dial("tcp", target)
		if err != nil {
			in.Close()
			continue
		}
		go p.forward(in, out)
		go p.forward(out, in)
	}
}

const (
	packetBytes = 1448
	chunkBytes  = 64 << 10
	maxChunks   = 4096 // in transit
	// queueTime is the depth of the queue before the bottleneck. Beyond it, the sender is blocked.
	queueTime = 50 * time.Millisecond
)

// wire is one direction of a link.
type wire struct {
	Link
	busyUntil time.Time
}

// send returns the time at which n bytes arrive that are sent now. luck is uniform in [0, 1).
func (w *wire) send(now time.Time, n int, luck float64) time.Time {
	if w.busyUntil.Before(now) {
		w.busyUntil = now
	}
	if w.Mbits > 0 {
		w.busyUntil = w.busyUntil.Add(time.Duration(float64(n) * 8000 / w.Mbits))
	}
	delay, packets := w.RoundTrip/2, (n+packetBytes-1)/packetBytes
	if luck >= math.Pow(1-w.Loss/100, float64(packets)) {
		delay += w.RoundTrip
	}
	return w.busyUntil.Add(delay)
}

// forward copies until from ends, and closes to when the last bytes have arrived.
func (p *Proxy) forward(from, to net.Conn) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	transit := make(chan chunk, maxChunks)
	defer close(transit)
	go func() {
		defer to.Close()
		for c := range transit {
			time.Sleep(time.Until(c.due))
			for p.cut.Load() {
				time.Sleep(queueTime)
			}
			if _, err := to.Write(c.data); err != nil {
				from.Close()
			}
		}
	}()
	w, buf := wire{}, make([]byte, chunkBytes)
	for {
		n, err := from.Read(buf)
		if err != nil {
			return
		}
		w.Link = *p.link.Load()
		transit <- chunk{bytes.Clone(buf[:n]), w.send(time.Now(), n, rand.Float64())}
		time.Sleep(time.Until(w.busyUntil) - queueTime)
	}
}
