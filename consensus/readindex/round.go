package readindex

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/cometbft/cometbft/types"

	"weir/internal/backoff"
)

// A request that gets no quorum is repeated after firstRetry, with exponential backoff up to
// maxRetry.
const (
	firstRetry = 250 * time.Millisecond
	maxRetry   = time.Second
)

// rounds batches callers of Confirm. One round runs at a time. Callers that arrive during a round
// share the next one, because the running round's nonce predates their calls.
type rounds struct {
	roundMu sync.Mutex
	next    *round // nil if no caller is waiting for another round
	running bool
}

type round struct {
	waiters   int           // guarded by roundMu
	abandoned chan struct{} // closed when the last waiter has left
	confirmed chan struct{}
}

// Confirm returns once the application has committed every block that was decided before the call.
// Without a quorum it waits until ctx ends, and returns the cause.
func (r *Reactor) Confirm(ctx context.Context) error {
	rd := r.join()
	defer r.leave(rd)
	select {
	case <-rd.confirmed:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (r *Reactor) join() *round {
	r.roundMu.Lock()
	defer r.roundMu.Unlock()
	if r.next == nil {
		r.next = &round{abandoned: make(chan struct{}), confirmed: make(chan struct{})}
	}
	r.next.waiters++
	if !r.running {
		r.running = true
		go r.runRounds()
	}
	return r.next
}

func (r *Reactor) leave(rd *round) {
	r.roundMu.Lock()
	defer r.roundMu.Unlock()
	if rd.waiters--; rd.waiters > 0 {
		return
	}
	close(rd.abandoned)
	if r.next == rd {
		r.next = nil
	}
}

func (r *Reactor) runRounds() {
	for {
		r.roundMu.Lock()
		rd := r.next
		r.next, r.running = nil, rd != nil
		r.roundMu.Unlock()
		if rd == nil {
			return
		}
		if began := time.Now(); r.run(rd) {
			r.noteCurrent(began)
			close(rd.confirmed)
		}
	}
}

// run repeats the request until the state is confirmed or all waiters have left, and reports
// whether it was confirmed.
func (r *Reactor) run(rd *round) bool {
	var n nonce
	_, _ = rand.Read(n[:roundBytes]) // it never fails
	t := tally{chainID: r.chainID, round: [roundBytes]byte(n[:]), heights: map[string]int64{}}
	retry, delays := time.NewTimer(0), backoff.Between(firstRetry, maxRetry)
	defer retry.Stop()
	for attempt, stale := uint32(0), true; ; {
		committed, moved := r.committed()
		if stale || committed > t.height {
			t.load(r.chain, committed)
			stale = t.validators == nil
		}
		if t.confirmed() {
			return true
		}
		select {
		case <-retry.C:
			// A peer that could predict a retry would send it first, and make it a duplicate.
			_, _ = rand.Read(n[roundBytes:])
			r.request(n, min(attempt, 1)*maxHops, &t)
			retry.Reset(delays.NextBackOff())
			attempt++
		case v := <-r.votes:
			t.add(v)
		case <-moved:
		case <-rd.abandoned:
			return false
		case <-r.Quit():
			return false
		}
	}
}

// request broadcasts a request and counts this node's own vote.
func (r *Reactor) request(n nonce, hops uint32, t *tally) {
	r.remember(n, "")
	r.broadcast(n, hops, "")
	if r.remote == nil {
		t.count(r.public.Address(), r.ownHeight())
	} else if s, height := r.remoteHeight(); s != nil {
		t.count(r.public.Address(), height)
	}
}

// tally counts the votes of a round.
type tally struct {
	chainID    string
	round      [roundBytes]byte
	height     int64               // committed by the application
	validators *types.ValidatorSet // of height+1; nil if not yet known
	heights    map[string]int64    // the lowest answer of each validator, by address
}

func (t *tally) load(chain Chain, committed int64) {
	stored, next, err := chain.Stored()
	t.height, t.validators = max(stored, committed), nil
	if err == nil && t.height-stored < int64(len(next)) {
		t.validators = next[t.height-stored]
	}
}

// add counts v if it is a validator's correctly signed vote for this round.
func (t *tally) add(v vote) {
	address := v.key.Address()
	if [roundBytes]byte(v.nonce[:]) == t.round && t.validators != nil &&
		t.validators.HasAddress(address) && v.verify(t.chainID) {
		t.count(address, v.height)
	}
}

func (t *tally) count(address []byte, height int64) {
	if old, ok := t.heights[string(address)]; !ok || height < old {
		t.heights[string(address)] = height
	}
}

func (t *tally) confirmed() bool {
	if t.validators.IsNilOrEmpty() {
		return false
	}
	power := int64(0)
	for _, v := range t.validators.Validators {
		if height, ok := t.heights[string(v.Address)]; ok && height <= t.height {
			power += v.VotingPower
		}
	}
	return 3*power > 2*t.validators.TotalVotingPower()
}
