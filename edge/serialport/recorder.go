package serialport

import (
	"context"
	"fmt"
	"sync"
	"time"

	"weir/edge/record"
	"weir/internal/backoff"
)

const (
	// MaxRecord is how many bytes a record of a line has at most.
	MaxRecord = 4096
	// MaxUnrecorded is how many bytes wait for the recorder at most.
	MaxUnrecorded = 1 << 20
	// recordGap ends a record. It is longer than a line leaves bytes with the driver.
	recordGap = 50 * time.Millisecond
	// recordRest is how long a record may wait for more at most, where no client waits for it: to look
	// after each pause would cost more than all else.
	recordRest = 250 * time.Millisecond
)

// recorder makes records of every byte, both ways: one for all that came from the same side without
// a pause.
type recorder struct {
	line *Line
	wake chan struct{}

	pressure pressure // under the line's mutex

	mu        sync.Mutex
	queue     []*passed
	size      int
	lost      int
	lostSince time.Time
	pacing    bool
}

// passed are bytes that have passed, or a gap.
type passed struct {
	first, last time.Time
	client      string
	toDevice    bool
	data        []byte
	gap         *record.Gap
}

func (p *passed) record() record.Record {
	return record.Record{
		At: p.first, Client: p.client, ToDevice: p.toDevice, Body: p.data, Gap: p.gap,
	}
}

func newRecorder(l *Line) *recorder { return &recorder{line: l, wake: make(chan struct{}, 1)} }

// quiet is the pause that ends a record. The line's mutex is held.
func (r *recorder) quiet() time.Duration {
	if r.line.cfg.RecordFirst { // clients are waiting
		return min(max(packetChars*r.line.mode.Char(), leastQuiet), mostQuiet)
	}
	return max(recordGap, r.line.gap())
}

// add never waits. The line's mutex is held.
func (r *recorder) add(at time.Time, client string, toDevice bool, data []byte) {
	quiet := r.quiet()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.size+len(data) > MaxUnrecorded {
		if r.lost == 0 {
			r.lostSince = at
		}
		r.lost += len(data)
		return
	}
	r.size += len(data)
	for len(data) > 0 {
		var p *passed
		if n := len(r.queue); n > 0 {
			p = r.queue[n-1]
		}
		if p == nil || p.gap != nil || p.client != client || p.toDevice != toDevice ||
			len(p.data) == MaxRecord || at.Sub(p.last) >= quiet {
			p = &passed{first: at, client: client, toDevice: toDevice}
			r.queue = append(r.queue, p)
		}
		n := min(len(data), MaxRecord-len(p.data))
		p.data, p.last, data = append(p.data, data[:n]...), at, data[n:]
	}
	if !r.pacing || len(r.queue) > 1 {
		r.stir()
	}
}

func (r *recorder) stir() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// missing notes that bytes are missing. The line's mutex is held.
func (r *recorder) missing(g record.Gap) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.queue); n > 0 && r.queue[n-1].gap != nil && r.queue[n-1].gap.Cause == g.Cause {
		r.queue[n-1].gap.Until = g.Until // the disk may be away for days
		return
	}
	r.queue = append(r.queue, &passed{first: g.Until, gap: &g})
	r.stir()
}

// sending hears what a client sends before the device gets it.
func (r *recorder) sending(client string, data []byte) error {
	if !r.line.cfg.RecordFirst {
		r.line.mu.Lock()
		defer r.line.mu.Unlock()
		r.add(time.Now(), client, true, data)
		return nil
	}
	for at := time.Now(); len(data) > 0; {
		n := min(len(data), MaxRecord)
		err := r.line.cfg.Record.Add(
			record.Record{At: at, Client: client, ToDevice: true, Body: data[:n]})
		if err != nil {
			return err
		}
		data = data[n:]
	}
	return r.line.cfg.Record.Sync()
}

// run writes records until ctx ends, and then what is left.
func (r *recorder) run(ctx context.Context) {
	for {
		p, err := r.next(ctx)
		if p == nil && err != nil {
			return
		}
		r.keep(ctx, p)
	}
}

// next waits for bytes that nothing is added to any more. When ctx has ended, it returns what is
// left, and then nil.
func (r *recorder) next(ctx context.Context) (*passed, error) {
	for {
		r.line.mu.Lock()
		quiet := r.quiet()
		r.line.mu.Unlock()
		p, wait := r.take(quiet, ctx.Err() != nil)
		r.line.mu.Lock()
		r.line.relieved(&r.pressure, r.waiting(), MaxUnrecorded)
		r.line.mu.Unlock()
		if p != nil || ctx.Err() != nil {
			return p, ctx.Err()
		}
		var late <-chan time.Time
		if wait > 0 {
			late = time.After(wait)
		}
		select {
		case <-r.wake:
		case <-late:
		case <-ctx.Done():
		}
	}
}

func (r *recorder) waiting() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.size
}

func (r *recorder) take(quiet time.Duration, ended bool) (*passed, time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pacing = false
	if len(r.queue) == 0 {
		return nil, 0
	}
	p := r.queue[0]
	left := quiet - time.Since(p.last)
	if len(r.queue) == 1 && len(p.data) < MaxRecord && left > 0 && !ended {
		if r.pacing = true; !r.line.cfg.RecordFirst {
			left = recordRest
		}
		return nil, left
	}
	r.queue = r.queue[1:]
	r.size -= len(p.data)
	return p, 0
}

// keep gives a record to who keeps it, and then to the clients if they wait for that.
func (r *recorder) keep(ctx context.Context, p *passed) {
	l := r.line
	wait, added := backoff.New(), false
	for {
		var err error
		if !added {
			err = l.cfg.Record.Add(p.record())
			added = err == nil
		}
		if err == nil && l.cfg.RecordFirst {
			err = l.cfg.Record.Sync()
		}
		if err == nil {
			break
		}
		if !l.cfg.RecordFirst { // who keeps records notes what it had no room for
			l.mu.Lock()
			l.status.Unrecorded += int64(len(p.data))
			l.mu.Unlock()
			return
		}
		if wait.Wait(ctx) != nil {
			return
		}
	}
	r.noteLost()
	if l.cfg.RecordFirst && p.gap == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.hand(p.last, p.data)
	}
}

// noteLost writes down that the recorder could not follow.
func (r *recorder) noteLost() {
	r.mu.Lock()
	lost, since := r.lost, r.lostSince
	r.lost = 0
	r.mu.Unlock()
	if lost == 0 {
		return
	}
	r.line.mu.Lock()
	r.line.status.Unrecorded += int64(lost)
	r.line.mu.Unlock()
	cause := fmt.Sprintf("%d bytes came faster than they could be kept", lost)
	_ = r.line.cfg.Record.Add(record.Record{
		At: since, Gap: &record.Gap{Since: since, Until: time.Now(), Cause: cause},
	})
}
