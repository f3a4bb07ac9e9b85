package consensus

import (
	"bytes"
	"context"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

// Book has the last signature of each validator. Its methods may be called concurrently.
type Book struct {
	started time.Time

	mu      sync.Mutex
	height  int64     // of the last block, 0: there is none yet
	made    time.Time // the time of that block
	came    time.Time // when it came by this node's clock; if that was before the start, made
	lately  []mark    // those who were to sign the block before
	highest int64     // block of a peer, as of about the last block
	sampled time.Time // when that was looked up

	executing bool // the next block

	search sync.Mutex
	before map[string]sign // signatures before the start, by address; nil: nobody has looked yet

	chain *chain // nil until the node runs
}

// sign is a signature: the height of its block, and about when it was made.
type sign struct {
	height int64
	at     time.Time
}

// mark is a validator as blocks know it.
type mark struct {
	address []byte
	power   int64
	joined  sign // the first block that it was to sign, as far as this node has seen
	voted   sign // the last one for which it has voted, maybe for no block
	signed  sign
}

// newAttendance returns a Book of a node that is about to start.
func newAttendance() *Book {
	now := time.Now()
	return &Book{started: now, came: now}
}

// Watch returns the application with a Book that sees its blocks. took, if set, is told how long
// each of them took to execute, but for those from before the start.
func (b *Book) Watch(app abci.Application, took func(time.Duration)) abci.Application {
	return &watched{app, b, took}
}

type watched struct {
	abci.Application
	book *Book
	took func(time.Duration)
}

// FinalizeBlock implements abci.Application.
func (w *watched) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	begun := w.book.begin()
	res, err := w.Application.FinalizeBlock(ctx, r)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	if fresh := w.book.note(r, now); fresh && w.took != nil {
		w.took(now.Sub(begun))
	}
	return res, nil
}

func (b *Book) begin() time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.executing = true
	return time.Now()
}

// sampleEvery bounds how often peers are asked for their heights while blocks come.
const sampleEvery = time.Second

// note takes the votes for the block before, as a block records them. It reports whether the block
// came since the start.
func (b *Book) note(r *abci.RequestFinalizeBlock, now time.Time) (fresh bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.executing = false
	b.height, b.made, b.came = r.Height, r.Time, now
	switch {
	case b.chain == nil: // a block from before the start is executed again
		b.came = r.Time
	case now.Sub(b.sampled) >= sampleEvery:
		b.highest, b.sampled = highest(b.chain.peers()), now
	}
	votes, it := r.DecidedLastCommit.Votes, sign{r.Height - 1, r.Time}
	if !b.same(votes) {
		b.seat(votes, it)
	}
	for i, v := range votes {
		m := &b.lately[i]
		m.power = v.Validator.Power
		if v.BlockIdFlag != cmtproto.BlockIDFlagAbsent {
			m.voted = it
		}
		if v.BlockIdFlag == cmtproto.BlockIDFlagCommit {
			m.signed = it
		}
	}
	return b.chain != nil
}

// same reports whether the votes are of the validators of the block before, in their order.
func (b *Book) same(votes []abci.VoteInfo) bool {
	if len(votes) != len(b.lately) {
		return false
	}
	for i, v := range votes {
		if !bytes.Equal(v.Validator.Address, b.lately[i].address) {
			return false
		}
	}
	return true
}

// seat takes over another set of validators.
func (b *Book) seat(votes []abci.VoteInfo, now sign) {
	former := make(map[string]mark, len(b.lately))
	for _, m := range b.lately {
		former[string(m.address)] = m
	}
	b.lately = make([]mark, len(votes))
	for i, v := range votes {
		m, ok := former[string(v.Validator.Address)]
		if !ok {
			m = mark{address: bytes.Clone(v.Validator.Address), joined: now}
		}
		b.lately[i] = m
	}
}
