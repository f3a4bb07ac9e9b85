package serialport

import "time"

const (
	// The line waits for a client that is full as long as half the buffer of a driver takes to fill,
	// and no longer than mostPatience. Virtual ports have no pace of their own and need that.
	driverHalf   = driverBuffer / 2
	mostPatience = 5 * time.Second
)

// pressure is how long something has been full that the line fills.
type pressure struct{ since time.Time }

// left says how long the line may wait for it.
func (p *pressure) left(size, room int, now time.Time, patience time.Duration) time.Duration {
	switch {
	case size <= room/2:
		p.since = time.Time{}
		return 0
	case p.since.IsZero() && size+readSize <= room:
		return 0
	case p.since.IsZero():
		p.since = now
	}
	return patience - now.Sub(p.since)
}

// relieve waits a little for those who are full, before more is read.
func (l *Line) relieve() {
	for {
		l.mu.Lock()
		now, left := time.Now(), time.Duration(0)
		patience := min(driverHalf*l.mode.Char(), mostPatience)
		for _, c := range l.clients {
			left = max(left, c.pressure.left(len(c.buf), MaxWaiting, now, patience))
		}
		if r := l.recorder; r != nil {
			more := r.pressure.left(r.waiting(), MaxUnrecorded, now, patience)
			if l.cfg.RecordFirst && !r.pressure.since.IsZero() {
				more = mostPatience // and again: nothing passes that is not recorded
			}
			left = max(left, more)
		}
		open := l.port != nil
		l.mu.Unlock()
		if left <= 0 || !open {
			return
		}
		timer := time.NewTimer(left)
		select {
		case <-l.relief:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// relieved is called when there is room again. The line's mutex is held.
func (l *Line) relieved(p *pressure, size, room int) {
	if p.since.IsZero() || size > room/2 {
		return
	}
	select {
	case l.relief <- struct{}{}:
	default:
	}
}
