package backoff

import (
	"context"
	"time"
)

// The pauses are doubled from the first to the last.
const (
	first = 20 * time.Millisecond
	last  = time.Second
)

// Pause paces the attempts of one caller.
type Pause struct{ next time.Duration }

// New begins with the shortest pause.
func New() *Pause { return &Pause{next: first} }

// Reset begins again with the shortest pause.
func (p *Pause) Reset() { p.next = first }

// Wait pauses, or returns ctx.Err() if ctx ends first.
func (p *Pause) Wait(ctx context.Context) error {
	t := time.NewTimer(p.next)
	defer t.Stop()
	p.next = min(2*p.next, last)
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
