package relay

import (
	"bytes"
	"maps"
	"slices"
	"time"

	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/p2p"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

type voteKey struct {
	height           int64
	round, validator int32
	kind             cmtproto.SignedMsgType
}

// recordVote notes a vote that has not been verified yet.
func (r *Reactor) recordVote(v *cmtproto.Vote, sender p2p.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if v.ValidatorIndex < 0 || v.ValidatorIndex >= types.MaxVotesCount || v.Height > r.height+1 {
		return
	}
	key := voteKey{v.Height, v.Round, v.ValidatorIndex, v.Type}
	if r.senders[key] == "" && len(r.senders) < types.MaxVotesCount {
		r.senders[key] = sender
	}
	if v.Type == cmtproto.PrecommitType {
		r.heard[v.ValidatorIndex] = time.Now()
	}
}

// pushVote broadcasts a vote that consensus has logged and accepted.
func (r *Reactor) pushVote(v *types.Vote) {
	r.mu.Lock()
	sender := r.senders[voteKey{v.Height, v.Round, v.ValidatorIndex, v.Type}]
	r.mu.Unlock()
	if bytes.Equal(v.ValidatorAddress, r.conf.Address) {
		sender = ""
	} else if sender == "" { // replayed from the log
		return
	}
	r.broadcast(newMessage(kindVote, v.Height, v.Round, marshal(v.ToProto())), sender)
}

func (r *Reactor) recordStep(at *cstypes.RoundState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch at.Step {
	case cstypes.RoundStepNewHeight:
		maps.DeleteFunc(r.senders, func(k voteKey, _ p2p.ID) bool { return k.height < at.Height-1 })
	case cstypes.RoundStepPrevote:
		r.delays.began = time.Now()
	case cstypes.RoundStepCommit:
		r.delays.end(time.Now())
	}
}

// LastPrecommit returns when a precommit last arrived in the name of the validator with an index,
// even if it came too late to count. It is only a hint, since late votes are not verified.
func (r *Reactor) LastPrecommit(validator int) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.heard[int32(validator)]
}

// RoundTrip returns the median time from this node's prevote to the decision of recent blocks, or 0
// if there are too few. That is one round trip to a quorum, including its disk writes.
func (r *Reactor) RoundTrip() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.delays.median()
}

// delayWindow holds the most recent measurements of a delay.
type delayWindow struct {
	began   time.Time // zero if no measurement is running
	samples [15]time.Duration
	count   int
}

func (w *delayWindow) end(now time.Time) {
	if !w.began.IsZero() {
		w.samples[w.count%len(w.samples)] = now.Sub(w.began)
		w.count, w.began = w.count+1, time.Time{}
	}
}

func (w *delayWindow) median() time.Duration {
	if w.count < 3 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(w.samples[:min(w.count, len(w.samples))]))
	return sorted[len(sorted)/2]
}
