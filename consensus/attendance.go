package consensus

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

// Attendance tracks the most recent signature of each validator. It is safe for concurrent use.
type Attendance struct {
	started time.Time

	mu         sync.Mutex
	height     int64             // of the last block, or 0 if there is none
	blockTime  time.Time         // block time of the last block
	arrived    time.Time         // local time of its arrival; blockTime if it predates startup
	validators []validatorRecord // the validator set of the last block's predecessor
	highest    int64             // highest peer height, sampled around the last block
	sampled    time.Time         // when highest was sampled

	executing bool      // whether the next block is being executed
	expected  time.Time // when the last sleep of the network ended, or will end

	searchMu    sync.Mutex
	beforeStart map[string]signedAt // signatures from before startup, by address; nil until loaded

	view *nodeView // nil until Attach
}

// signedAt is the height of a signed block and the approximate time of the signature.
type signedAt struct {
	height int64
	at     time.Time
}

// validatorRecord is a validator's participation as recorded in the commits of blocks.
type validatorRecord struct {
	address []byte
	power   int64
	joined  signedAt // the first block at which this node saw it in the validator set
	voted   signedAt // the last height at which it precommitted, possibly nil
	signed  signedAt
}

// newAttendance returns the Attendance for a node that is about to start.
func newAttendance() *Attendance {
	now := time.Now()
	return &Attendance{started: now, arrived: now}
}

// Watch wraps app so that the Attendance observes its blocks. If took is not nil, it is called with
// the execution time of each block, except for blocks that are replayed at startup.
func (b *Attendance) Watch(app abci.Application, took func(time.Duration)) abci.Application {
	return &attendanceApp{app, b, took}
}

type attendanceApp struct {
	abci.Application
	attendance *Attendance
	took       func(time.Duration)
}

// FinalizeBlock implements abci.Application.
func (w *attendanceApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	begun := w.attendance.begin()
	res, err := w.Application.FinalizeBlock(ctx, r)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	if fresh := w.attendance.record(r, now); fresh && w.took != nil {
		w.took(now.Sub(begun))
	}
	return res, nil
}

// expect notes that no block is missed before a time.
func (b *Attendance) expect(at time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expected = at
}

func (b *Attendance) begin() time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.executing = true
	return time.Now()
}

// sampleEvery is the minimum interval between samples of the peers' heights during block execution.
const sampleEvery = time.Second

// record stores the votes for the previous block, which the request carries as its last commit. It
// reports whether the block is new, as opposed to replayed at startup.
func (b *Attendance) record(r *abci.RequestFinalizeBlock, now time.Time) (fresh bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.executing = false
	b.height, b.blockTime, b.arrived = r.Height, r.Time, now
	switch {
	case b.view == nil: // the block is being replayed at startup
		b.arrived = r.Time
	case now.Sub(b.sampled) >= sampleEvery:
		b.highest, b.sampled = highest(b.view.peers()), now
	}
	votes, at := r.DecidedLastCommit.Votes, signedAt{r.Height - 1, r.Time}
	if !b.sameValidators(votes) {
		b.setValidators(votes, at)
	}
	for i, v := range votes {
		m := &b.validators[i]
		m.power = v.Validator.Power
		if v.BlockIdFlag != cmtproto.BlockIDFlagAbsent {
			m.voted = at
		}
		if v.BlockIdFlag == cmtproto.BlockIDFlagCommit {
			m.signed = at
		}
	}
	return b.view != nil
}

// sameValidators reports whether votes lists the same validators as the previous commit, in the
// same order.
func (b *Attendance) sameValidators(votes []abci.VoteInfo) bool {
	return slices.EqualFunc(votes, b.validators, func(v abci.VoteInfo, m validatorRecord) bool {
		return bytes.Equal(v.Validator.Address, m.address)
	})
}

// setValidators switches to a new validator set, keeping the records of the validators that remain.
func (b *Attendance) setValidators(votes []abci.VoteInfo, now signedAt) {
	former := make(map[string]validatorRecord, len(b.validators))
	for _, m := range b.validators {
		former[string(m.address)] = m
	}
	b.validators = make([]validatorRecord, len(votes))
	for i, v := range votes {
		m, ok := former[string(v.Validator.Address)]
		if !ok {
			m = validatorRecord{address: bytes.Clone(v.Validator.Address), joined: now}
		}
		b.validators[i] = m
	}
}
