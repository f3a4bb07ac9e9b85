package memory

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"

	"weir/node/pgwire"
)

const (
	// The runtime is sampled every sampleEvery, and before any growth of at least sampleGrowth.
	sampleEvery  = 2 * time.Millisecond
	sampleGrowth = 4 << 20
	// minCulprit is the least memory for which requests are blamed. Cancelling them for less would
	// not help a node whose blocks or views have outgrown its limit.
	minCulprit = 64 << 20
	// stopWait is how long requests pause for a cancelled one, which may be waiting for its client.
	stopWait = time.Second
)

var errCancelled = &pgwire.Error{
	SQLState: "53200",
	Message:  "the node is near its memory limit, and has cancelled its largest query",
	Hint:     "Try again later, ask for fewer rows, or raise queries_mib in the node's weir.toml.",
}

// pressure is the state of the last resort.
type pressure struct {
	nextSample atomic.Int64 // as a duration since epoch
	live       atomic.Int64 // the live heap at the last sample
	// pending is the sum over all accounts. Without it, several requests could be promised the same
	// free memory.
	pending atomic.Int64

	choosing sync.Mutex // held while garbage is collected and a victim is chosen
	victim   *Account   // the request that was cancelled last
	deadline time.Time  // until which others wait for it

	sample func() usage // replaces the runtime in tests
}

var epoch = time.Now()

// usage is a sample of the Go runtime, in bytes.
type usage struct{ mapped, live, limit int64 }

func sampleRuntime() usage {
	s := [...]metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/gc/gomemlimit:bytes"},
	}
	metrics.Read(s[:])
	n := func(i int) int64 { return int64(s[i].Value.Uint64()) }
	return usage{mapped: n(0) - n(1), live: n(2), limit: n(3)}
}

// headroom returns how many bytes the process may still take, and its limit.
func (p *Pool) headroom() (free, limit int64) {
	sample := p.sample
	if sample == nil {
		sample = sampleRuntime
	}
	u := sample()
	if p.live.Store(u.live); p.Ceiling != nil {
		u.limit = min(u.limit, p.Ceiling())
	}
	limit = u.limit - u.limit/32 // for what is allocated between samples
	return limit - u.mapped - p.pending.Load(), limit
}

// relieve returns once the process can take growth more bytes or nothing more can be done about it,
// or with an error if the caller's request is the one to cancel.
func (p *Pool) relieve(ctx context.Context, a *Account, growth int64) error {
	if p.All == 0 || growth < sampleGrowth &&
		(a.stopped == nil || int64(time.Since(epoch)) < p.nextSample.Load()) {
		return nil
	}
	for growth = max(growth, 0); ; {
		victim, deadline := p.chooseVictim(a, growth)
		if a.cancelled.Load() {
			return errCancelled
		}
		if victim == nil {
			p.nextSample.Store(int64(time.Since(epoch) + sampleEvery))
			return nil
		}
		select {
		case <-victim.stopped:
		case <-time.After(time.Until(deadline)):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// settle records that the runtime now shows what the request has allocated.
func (a *Account) settle() {
	if a.pending.Load() != 0 {
		a.pool.pending.Add(-a.pending.Swap(0))
	}
}

// chooseVictim returns the cancelled request to wait for, or nil if there is no need or no use.
func (p *Pool) chooseVictim(a *Account, growth int64) (victim *Account, deadline time.Time) {
	p.choosing.Lock()
	defer p.choosing.Unlock()
	defer func() {
		if victim == nil && a.stopped != nil {
			p.pending.Add(growth - a.pending.Swap(growth))
		}
	}()
	if free, _ := p.headroom(); growth <= free {
		return nil, time.Time{}
	}
	if p.victim != nil && time.Now().Before(p.deadline) {
		select {
		case <-p.victim.stopped:
		default:
			return p.victim, p.deadline
		}
	}
	if p.largest() == nil {
		return nil, time.Time{}
	}
	debug.FreeOSMemory()
	// With less than an eighth free, the next collection would follow at once.
	if free, limit := p.headroom(); growth <= free-limit/8 {
		return nil, time.Time{}
	}
	if p.victim, p.deadline = p.largest(), time.Now().Add(stopWait); p.victim != nil {
		p.victim.cancelled.Store(true)
	}
	return p.victim, p.deadline
}

// largest returns the running request that holds the most memory. If their accounts are too small
// to explain the pressure, it returns the oldest one, provided that the heap has grown under it.
func (p *Pool) largest() *Account {
	p.mu.Lock()
	defer p.mu.Unlock()
	var largest, oldest *Account
	total, enough := int64(0), max(minCulprit, p.All/8)
	for _, a := range p.running {
		if a.cancelled.Load() {
			continue
		}
		if total += a.held.Load(); largest == nil || a.held.Load() > largest.held.Load() {
			largest = a
		}
		if oldest == nil && p.live.Load()-a.liveAtStart >= enough {
			oldest = a
		}
	}
	if total >= enough {
		return largest
	}
	return oldest
}
