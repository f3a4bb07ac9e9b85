package light

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"weir/client/lightclient"
	"weir/node/pgwire"
)

// sessionNotices queues the notices for a session: one that states the basis of its results, and a
// warning for each invalid response that its statements receive.
type sessionNotices struct {
	mu        sync.Mutex
	basisSent bool
	pending   []*pgwire.Error
}

type noticesKey struct{}

// noticesOf returns the notices of the session to which ctx belongs. An HTTP query has no session.
// Its response already includes the height, so it receives only warnings.
func noticesOf(ctx context.Context) *sessionNotices {
	if v, ok := ctx.Value(noticesKey{}).(*sessionNotices); ok { // for one of several networks
		return v
	}
	if values := pgwire.Locals(ctx); values != nil {
		v, _ := values.LoadOrStore(noticesKey{}, &sessionNotices{})
		return v.(*sessionNotices)
	}
	return &sessionNotices{basisSent: true}
}

// warn queues a warning about an invalid response for the session's next result.
func (v *sessionNotices) warn(lie *lightclient.FaultyNode) {
	v.add(&pgwire.Error{
		Severity: "WARNING", SQLState: "01000", Message: lie.Error(),
		Detail: "The node is excluded for an hour. Its response is saved in " + lie.Kept + ".",
	})
}

func (v *sessionNotices) add(n *pgwire.Error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !slices.ContainsFunc(v.pending, func(o *pgwire.Error) bool { return o.Message == n.Message }) {
		// no duplicates: a changefeed may run for days before they are read
		v.pending = append(v.pending, n)
	}
}

// take returns and clears the pending notices.
func (v *sessionNotices) take(at *lightclient.Head) []*pgwire.Error {
	v.mu.Lock()
	defer v.mu.Unlock()
	out := v.pending
	v.pending = nil
	if !v.basisSent && at.Witnesses > 0 {
		v.basisSent = true
		witnesses := "1 witness"
		if at.Witnesses > 1 {
			witnesses = fmt.Sprint(at.Witnesses, " witnesses")
		}
		out = append(out, &pgwire.Error{
			Severity: "NOTICE", SQLState: "00000",
			Message: fmt.Sprintf("height %d, verified, %s", at.State(), witnesses),
		})
	}
	return out
}
