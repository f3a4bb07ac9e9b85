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
	// clockCheckInterval is the interval between checks of the clock. clockRetryInterval applies
	// instead while the clock is not known to be correct.
	clockCheckInterval = time.Minute
	clockRetryInterval = time.Second
	// maxClockSkew is how far the clock may differ from that of a node, which reports its time in
	// whole seconds.
	maxClockSkew = 3 * time.Second
)

// watchClock checks the clock periodically, and closes g.clockReady once it is known to be correct
// or clock_wait has expired. Agreement with a node's clock counts as correct, because many systems,
// such as containers, have the right time without reporting that they are synchronised.
func (g *Gateway) watchClock(ctx context.Context) {
	expired := time.After(time.Duration(g.Settings.ClockWait))
	for holding, logged := true, false; ; {
		wait, err := clockRetryInterval, g.checkClock(ctx)
		if err != nil && holding && !logged && ctx.Err() == nil {
			g.Log("holding rows back for up to %v, because neither the system nor a node confirms that "+
				"the clock is correct: %v", time.Duration(g.Settings.ClockWait), err)
			logged = true
		}
		if err == nil {
			wait = clockCheckInterval
			if err := g.clock.Confirm(); err != nil {
				g.Log("%v", err)
			}
			if holding {
				close(g.clockReady)
				holding = false
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		case <-expired:
			if holding {
				g.Log("the clock is still unconfirmed after %v: submitting rows with clock_ok = false",
					time.Duration(g.Settings.ClockWait))
				close(g.clockReady)
				holding = false
			}
		}
	}
}

// checkClock returns nil if the clock is known to be correct, and otherwise the reason why it is
// not.
func (g *Gateway) checkClock(ctx context.Context) (err error) {
	if spool.Synchronised() {
		return nil
	}
	for network, c := range g.clients {
		checkCtx, cancel := context.WithTimeout(ctx, maxClockSkew) // one network may be unreachable
		at, clockErr := c.Clock(checkCtx)
		cancel()
		if clockErr == nil && time.Since(at).Abs() < maxClockSkew {
			return nil
		}
		err = cmp.Or(clockErr,
			fmt.Errorf("network %q reports the time %s", network, at.UTC().Format(time.RFC3339)))
	}
	return cmp.Or(err, errors.New("the system is not synchronised with a time server"))
}
