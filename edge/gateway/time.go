package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"weir/edge/spool"
)

const (
	// clockEvery is how often the clock is looked at, and clockSoon while it is not known to be
	// right.
	clockEvery = time.Minute
	clockSoon  = time.Second
	// clockApart is how far the clock may be from that of a network's node, which says seconds.
	clockApart = 3 * time.Second
)

// keepTime says when the clock is right. Many machines have a clock that is right though their
// system does not say so, such as containers: where a node of a network has the same time, that
// counts too.
func (g *Gateway) keepTime(ctx context.Context) {
	patience := time.After(time.Duration(g.Settings.ClockWait))
	for open, told := true, false; ; {
		wait, err := clockSoon, g.rightTime(ctx)
		if err != nil && open && !told && ctx.Err() == nil {
			g.Log("rows wait, at most %v, since neither the system nor a node says that the clock is "+
				"right: %v", time.Duration(g.Settings.ClockWait), err)
			told = true
		}
		if err == nil {
			wait = clockEvery
			if err := g.clock.Right(); err != nil {
				g.Log("%v", err)
			}
			if open {
				close(g.clockReady)
				open = false
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		case <-patience:
			if open {
				g.Log("the clock is not known to be right after %v: rows go on with clock_ok = false",
					time.Duration(g.Settings.ClockWait))
				close(g.clockReady)
				open = false
			}
		}
	}
}

// rightTime says why the clock is not known to be right, nil if it is.
func (g *Gateway) rightTime(ctx context.Context) (err error) {
	if spool.Synchronised() {
		return nil
	}
	for network, c := range g.clients {
		soon, cancel := context.WithTimeout(ctx, clockApart) // one network may be dead
		at, wrong := c.Clock(soon)
		cancel()
		if wrong == nil && time.Since(at).Abs() < clockApart {
			return nil
		}
		if wrong == nil {
			wrong = fmt.Errorf("network %q says that it is %s", network, at.UTC().Format(time.RFC3339))
		}
		err = wrong
	}
	return cmp.Or(err, errors.New("the system does not follow a time server"))
}
