package serialport

import "time"

const (
	// When a client's buffer is full, the line pauses reading for as long as the driver's buffer takes
	// to fill halfway, but at most maxGracePeriod. Virtual ports need this, because no baud rate
	// limits their speed.
	driverHalf     = driverBuffer / 2
	maxGracePeriod = 5 * time.Second
)

// pressure records since when a buffer that the line fills has been full. It is reset once the
// buffer is half empty.
type pressure struct{ since time.Time }

// left returns the remaining grace period for a buffer that holds size of capacity bytes.
func (p *pressure) left(size, capacity int, now time.Time, grace time.Duration) time.Duration {
	switch {
	case size <= capacity/2:
		p.since = time.Time{}
		return 0
	case p.since.IsZero() && size+readSize <= capacity:
		return 0
	case p.since.IsZero():
		p.since = now
	}
	return grace - now.Sub(p.since)
}

// awaitSpace applies backpressure. Before the next read, it waits a bounded time for full buffers
// to drain.
func (l *Line) awaitSpace() {
	for {
		l.mu.Lock()
		now, left := time.Now(), time.Duration(0)
		grace := min(driverHalf*l.mode.Char(), maxGracePeriod)
		for _, c := range l.clients {
			left = max(left, c.pressure.left(len(c.buf), MaxBuffered, now, grace))
			if c.opt.Source && l.recordsFirst() && !c.pressure.since.IsZero() {
				left = maxGracePeriod // it is waiting for the recorder
			}
		}
		if r := l.recorder; r != nil {
			more := r.pressure.left(r.queuedBytes(), MaxUnrecorded, now, grace)
			if l.cfg.RecordFirst && !r.pressure.since.IsZero() {
				more = maxGracePeriod // renewed on each iteration: no byte may pass unrecorded
			}
			left = max(left, more)
		}
		open := l.port != nil
		l.mu.Unlock()
		if left <= 0 || !open {
			return
		}
		select {
		case <-l.drained:
		case <-time.After(left):
		}
	}
}

// signalSpace wakes awaitSpace if a full buffer is half empty again. The line's mutex must be held.
func (l *Line) signalSpace(p *pressure, size, capacity int) {
	if p.since.IsZero() || size > capacity/2 {
		return
	}
	notify(l.drained)
}

// notify wakes the receiver of a channel with a buffer of one, unless it is already due to wake.
func notify(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
