package readindex

import (
	"time"

	"github.com/cometbft/cometbft/crypto"

	"weir/consensus/remotesigner"
)

const (
	// maxQueued is the number of requests that wait for a remote signer. Others are repeated by their
	// senders.
	maxQueued = 64
	// A signer without SignRawBytes may hang up when asked, which costs votes. After maxFailures in a
	// row, it is left alone for failurePause.
	maxFailures  = 3
	failurePause = 10 * time.Minute
)

// NewRemote returns a reactor whose validator's key is in a remote signer.
func NewRemote(
	chainID string, key crypto.PubKey, signer *remotesigner.Listener, chain Chain,
) *Reactor {
	r := newReactor(chainID, key, chain)
	r.remote, r.queued = signer, make(chan queuedRequest, maxQueued)
	return r
}

type queuedRequest struct {
	nonce   nonce
	deliver func(vote)
}

// enqueue hands a request to answerQueued, so that no peer's connection waits for the signer.
func (r *Reactor) enqueue(n nonce, deliver func(vote)) {
	select {
	case r.queued <- queuedRequest{n, deliver}:
	default:
	}
}

// answerQueued signs one answer at a time, so that consensus never waits behind more than one.
func (r *Reactor) answerQueued() {
	failures, paused := 0, time.Time{}
	var failed *remotesigner.Session
	for {
		var q queuedRequest
		select {
		case q = <-r.queued:
		case <-r.Quit():
			return
		}
		s, height := r.remoteHeight()
		if s == nil || time.Since(paused) < failurePause {
			continue
		}
		v := vote{nonce: q.nonce, height: height, key: r.public.Bytes()}
		var err error
		switch v.signature, err = s.SignRaw(v.signBytes(r.chainID)); {
		case err == nil:
			failures = 0
			q.deliver(v)
		case s != failed: // each connection counts once
			r.Logger.Error("the remote signer does not confirm linearizable reads", "cause", err)
			if failed, failures = s, failures+1; failures >= maxFailures {
				paused = time.Now()
			}
		}
	}
}

// remoteHeight returns the signer and the height to answer with. After a failover, this node does
// not know what another has precommitted until the signer has signed a vote for it. Until then, the
// session is nil.
func (r *Reactor) remoteHeight() (*remotesigner.Session, int64) {
	s, err := r.remote.Session()
	if err != nil || s.FirstVoted() == 0 {
		return nil, 0
	}
	return s, max(r.ownHeight(), s.FirstVoted())
}
