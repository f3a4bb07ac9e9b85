package backoff

import (
	"context"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// Backoff holds the delay for one sequence of retries.
type Backoff struct{ backoff.ExponentialBackOff }

// New returns the delays for requests to a server. The jitter spreads out clients that were refused
// together.
func New() *Backoff {
	b := Between(20*time.Millisecond, time.Second)
	b.RandomizationFactor = 0.5
	return b
}

// Between returns delays that double from first up to limit, without jitter.
func Between(first, limit time.Duration) *Backoff {
	return &Backoff{
		backoff.ExponentialBackOff{InitialInterval: first, MaxInterval: limit, Multiplier: 2},
	}
}

// Wait sleeps for the next delay. It returns ctx.Err() if ctx is done first.
func (b *Backoff) Wait(ctx context.Context) error {
	select {
	case <-time.After(b.NextBackOff()):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
