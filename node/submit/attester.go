package submit

import (
	"context"
	"errors"
	"sync"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/node/session"
	"weir/node/writepath"
)

// AttestationWait is how long a request for an attested answer waits for its block.
const AttestationWait = 20 * time.Second

// ErrAttestationRate means that a reader has exceeded Attester.PerMinute.
var ErrAttestationRate = errors.New("too many requests for attested answers")

// Attester signs the requests of readers for attested answers. They bypass the admission of writes,
// and so take no place from one.
type Attester struct {
	Gateway   *Gateway
	PerMinute int // the number of requests that each reader can make

	mu     sync.Mutex
	ends   time.Time // of the minute that is being counted
	counts map[Reader]int
}

// Reader is a role, or one of its customers.
type Reader struct{ Role, Subject string }

// Attest has validators execute a query, and returns the result with its Attested. Its other errors
// are those of Gateway.Write.
func (a *Attester) Attest(ctx context.Context, r Reader, query string, path []string) (
	app.TxResult, error,
) {
	g := a.Gateway
	if g.gatewayNumber() < 0 {
		return app.TxResult{}, tx.Rejectf(tx.CodeKeyNotInRole, "the node is not registered")
	}
	if !a.allow(r, time.Now()) {
		return app.TxResult{}, ErrAttestationRate
	}
	w := &write{Request: writepath.NewRequest[app.TxResult](session.Write{
		Role: r.Role, Subject: r.Subject, Wait: AttestationWait,
		Statements: []string{tx.AttestationMarker + query}, Paths: [][]string{path},
	})}
	w.work = min(bindingWork, g.sub.app.Snapshot().TxLimits().Work/2)
	go g.sendAlone(w)
	return w.Await(ctx, g.ctx.Done())
}

// Submit is Attest for a request that its reader has signed. The signature must be valid.
func (a *Attester) Submit(ctx context.Context, t *tx.Tx) (app.TxResult, error) {
	sub := a.Gateway.sub
	// Otherwise a stranger could use up the limit of a role.
	if _, err := auth.CheckBody(sub.app.Snapshot().Reader(units.KindAuth), t); err != nil {
		return app.TxResult{}, err
	}
	if !a.allow(Reader{t.Header.GetRole(), ""}, time.Now()) { // its signer chooses the subject
		return app.TxResult{}, ErrAttestationRate
	}
	r, err := sub.Submit(ctx, t.Raw)
	switch {
	case err != nil:
	case r.Rejected != nil:
		err = r.Rejected
	case r.Attested == nil || r.Attested.Document == nil:
		err = tx.Rejectf(tx.CodeNonceUsed, "the request has been answered before: sign a new one")
	}
	return r, err
}

// allow counts a request, unless its reader has reached the limit.
func (a *Attester) allow(r Reader, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !now.Before(a.ends) {
		a.ends, a.counts = now.Add(time.Minute), map[Reader]int{}
	}
	a.counts[r]++
	return a.counts[r] <= a.PerMinute
}
