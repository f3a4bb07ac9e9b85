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
	// MaxRecord is the maximum size of one record of recorded traffic, in bytes.
	MaxRecord = 4096
	// MaxUnrecorded is the maximum number of bytes queued in the recorder.
	MaxUnrecorded = 1 << 20
	// recordGap is the silence that ends a record. It must exceed maxReadDelay.
	recordGap = 50 * time.Millisecond
	// recordFlushDelay is how long the recorder sleeps while a record may still grow, unless clients
	// are waiting for it. Waking after every possible silence would dominate the CPU cost.
	recordFlushDelay = 250 * time.Millisecond
)

// recorder turns the traffic of a line into records. Each record holds bytes that one sender sent
// without a pause.
type recorder struct {
	line *Line
	wake chan struct{}

	pressure pressure // guarded by the line's mutex

	mu         sync.Mutex
	queue      []*chunk
	size       int
	lost       int
	lostSince  time.Time
	timerArmed bool
}

// chunk is a queued run of bytes from one sender, or a gap.
type chunk struct {
	first, last time.Time
	client      string
	toDevice    bool
	data        []byte
	gap         *record.Gap
}

func (p *chunk) record() record.Record {
	return record.Record{
		At: p.first, Client: p.client, ToDevice: p.toDevice, Body: p.data, Gap: p.gap,
	}
}

// quiet returns the silence that ends a record. The line's mutex must be held.
func (r *recorder) quiet() time.Duration {
	if r.line.cfg.RecordFirst { // clients are waiting for the bytes
		return min(max(packetChars*r.line.mode.Char(), minQuiet), maxQuiet)
	}
	return max(recordGap, r.line.gap())
}

// add queues bytes, or counts them as lost if the queue is full. It never blocks. The line's mutex
// must be held.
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
		var p *chunk
		if n := len(r.queue); n > 0 {
			p = r.queue[n-1]
		}
		if p == nil || p.gap != nil || p.client != client || p.toDevice != toDevice ||
			len(p.data) == MaxRecord || at.Sub(p.last) >= quiet {
			p = &chunk{first: at, client: client, toDevice: toDevice}
			r.queue = append(r.queue, p)
		}
		n := min(len(data), MaxRecord-len(p.data))
		p.data, p.last, data = append(p.data, data[:n]...), at, data[n:]
	}
	if !r.timerArmed || len(r.queue) > 1 {
		notify(r.wake)
	}
}

// addGap queues a gap. The line's mutex must be held.
func (r *recorder) addGap(g record.Gap) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.queue); n > 0 && r.queue[n-1].gap != nil && r.queue[n-1].gap.Cause == g.Cause {
		r.queue[n-1].gap.Until = g.Until // merge gaps, since the disk may be unavailable for days
		return
	}
	r.queue = append(r.queue, &chunk{first: g.Until, gap: &g})
	notify(r.wake)
}

// recordOutput records bytes before they are written to the device. With RecordFirst, it waits
// until they are durable.
func (r *recorder) recordOutput(client string, data []byte) error {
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

// run stores records until ctx is done, and then drains the queue.
func (r *recorder) run(ctx context.Context) {
	for {
		p, err := r.next(ctx)
		if p == nil && err != nil {
			return
		}
		r.store(ctx, p)
	}
}

// next waits for a chunk that can no longer grow. Once ctx is done, it returns the remaining chunks
// and then nil.
func (r *recorder) next(ctx context.Context) (*chunk, error) {
	for {
		r.line.mu.Lock()
		quiet := r.quiet()
		r.line.mu.Unlock()
		p, wait := r.take(quiet, ctx.Err() != nil)
		r.line.mu.Lock()
		r.line.signalSpace(&r.pressure, r.queuedBytes(), MaxUnrecorded)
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

func (r *recorder) queuedBytes() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.size
}

func (r *recorder) take(quiet time.Duration, ended bool) (*chunk, time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.timerArmed = false
	if len(r.queue) == 0 {
		return nil, 0
	}
	p := r.queue[0]
	left := quiet - time.Since(p.last)
	if len(r.queue) == 1 && len(p.data) < MaxRecord && left > 0 && !ended {
		if r.timerArmed = true; !r.line.cfg.RecordFirst {
			left = recordFlushDelay
		}
		return nil, left
	}
	r.queue = r.queue[1:]
	r.size -= len(p.data)
	return p, 0
}

// store passes a chunk to the RecordStore. With RecordFirst, it retries until the chunk is durable
// and then forwards it to the clients.
func (r *recorder) store(ctx context.Context, p *chunk) {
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
		if !l.cfg.RecordFirst { // the store records a gap for what it drops
			l.mu.Lock()
			l.status.Unrecorded += int64(len(p.data))
			l.mu.Unlock()
			return
		}
		if wait.Wait(ctx) != nil {
			return
		}
	}
	r.recordOverflow()
	if l.cfg.RecordFirst && p.gap == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.broadcast(p.last, p.data)
		l.durable += int64(len(p.data))
		for _, c := range l.clients {
			notify(c.wake)
		}
	}
}

// recordOverflow records a gap for the bytes that did not fit in the queue.
func (r *recorder) recordOverflow() {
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
