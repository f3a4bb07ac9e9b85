package backoff

import (
	"context"
	"math/rand/v2"
	"time"
)

// The initial and the maximum delay.
const (
	initialDelay = 20 * time.Millisecond
	maxDelay     = time.Second
)

// Backoff holds the delay for one sequence of retries.
type Backoff struct{ next time.Duration }

// New returns a Backoff with the initial delay.
func New() *Backoff { return &Backoff{next: initialDelay} }

// Reset restores the initial delay.
func (p *Backoff) Reset() { p.next = initialDelay }

// Wait sleeps for the current delay, give or take a half, and doubles it. The jitter spreads out
// clients that were refused together. It returns ctx.Err() if ctx is done first.
func (p *Backoff) Wait(ctx context.Context) error {
	t := time.NewTimer(p.next/2 + rand.N(p.next+1))
	defer t.Stop()
	p.next = min(2*p.next, maxDelay)
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
