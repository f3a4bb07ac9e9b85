package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	cmtdb "github.com/cometbft/cometbft-db"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// ErrNoBlock means that this node has no block at a height: pruned, or not yet made.
var ErrNoBlock = errors.New("consensus: this node does not have the block")

// ErrJoinedLater is the ErrNoBlock of a node that has started from a snapshot.
var ErrJoinedLater = fmt.Errorf("%w, since it joined later", ErrNoBlock)

// Transition is a change of the validator set, for ever kept outside of CometBFT's stores, which
// are pruned: the last block before, which names the next set and is signed by the old one, and
// the first after, with the new set.
type Transition struct{ Before, First *types.LightBlock }

// Store keeps the transitions of a chain, which proofs follow from genesis to a header of today,
// and the hashes of its headers.
//
//	r             -> heights u64 u64: blocks whose sets were compared, from and to;
//	                 hash of the set of the last
//	t | height    -> length u32, light block before, light block at the height
//	g, h, n       -> hashes of headers: see hashes.go
type Store struct {
	blocks *blocks.BlockStore
	states sm.Store

	mu       sync.Mutex
	db       cmtdb.DB
	from, to int64 // 0: none yet
	last     []byte
	hashes   span
}

const (
	trustRange      = 'r'
	trustTransition = 't'
)

// Open opens the store beside CometBFT's.
func Open(db cmtdb.DB, b *blocks.BlockStore, states sm.Store) (*Store, error) {
	t := &Store{db: db, blocks: b, states: states}
	if err := t.openHashes(); err != nil {
		return nil, err
	}
	r, err := db.Get([]byte{trustRange})
	if err != nil {
		return nil, fmt.Errorf("consensus: transitions: %w", err)
	}
	if len(r) == 0 {
		return t, nil
	}
	if len(r) < 16 {
		return nil, errors.New("consensus: transitions: the store is damaged")
	}
	t.from = int64(binary.BigEndian.Uint64(r))
	t.to, t.last = int64(binary.BigEndian.Uint64(r[8:])), r[16:]
	return t, nil
}

func transitionKey(h int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{trustTransition}, uint64(h))
}

// Advance compares the sets of the blocks up to a height, which must be stored, with those before,
// and keeps what changes. It is durable when it returns.
func (t *Store) Advance(to int64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.storeHashes(to); err != nil || to <= t.to {
		return err
	}
	batch := t.db.NewBatch()
	defer batch.Close()
	from, at, last := t.from, t.to, t.last
	if base := t.blocks.Base(); at < base-1 || at == 0 {
		from, at, last = base, base-1, nil // the first, or a gap that cannot be filled
	}
	for h := at + 1; h <= to; h++ {
		meta := t.blocks.LoadBlockMeta(h)
		if meta == nil {
			return fmt.Errorf("%w: height %d", ErrNoBlock, h)
		}
		now := meta.Header.ValidatorsHash
		if last != nil && !bytes.Equal(now, last) {
			b, err := t.encode(h)
			if err != nil {
				return err
			}
			if err := batch.Set(transitionKey(h), b); err != nil {
				return fmt.Errorf("consensus: transitions: %w", err)
			}
		}
		last = now
	}
	return t.commit(batch, from, to, last)
}

// commit writes a batch durably, together with the range of heights that the store then covers and
// the hash of the validator set at its end.
func (t *Store) commit(batch cmtdb.Batch, from, to int64, last []byte) error {
	r := binary.BigEndian.AppendUint64(nil, uint64(from))
	err := batch.Set([]byte{trustRange}, append(binary.BigEndian.AppendUint64(r, uint64(to)), last...))
	if err == nil {
		err = batch.WriteSync()
	}
	if err != nil {
		return fmt.Errorf("consensus: transitions: %w", err)
	}
	t.from, t.to, t.last = from, to, last
	return nil
}

// encode reads a transition from CometBFT's stores.
func (t *Store) encode(h int64) ([]byte, error) {
	var parts [2][]byte
	for i, height := range []int64{h - 1, h} {
		lb, err := LightBlock(t.blocks, t.states, height)
		if err != nil {
			return nil, err
		}
		p, err := lb.ToProto()
		if err == nil {
			parts[i], err = p.Marshal()
		}
		if err != nil {
			return nil, fmt.Errorf("consensus: light block %d: %w", height, err)
		}
	}
	b := binary.BigEndian.AppendUint32(nil, uint32(len(parts[0])))
	return append(append(b, parts[0]...), parts[1]...), nil
}

// DecodeTransition reads a transition as it is kept.
func DecodeTransition(b []byte) (t Transition, err error) {
	if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) {
		return t, errors.New("consensus: transitions: the store is damaged")
	}
	n := 4 + int(binary.BigEndian.Uint32(b))
	for _, part := range []struct {
		b  []byte
		to **types.LightBlock
	}{{b[4:n], &t.Before}, {b[n:], &t.First}} {
		var p cmtproto.LightBlock
		if err = p.Unmarshal(part.b); err == nil {
			*part.to, err = types.LightBlockFromProto(&p)
		}
		if err != nil {
			return t, fmt.Errorf("consensus: transitions: the store is damaged: %w", err)
		}
	}
	return t, nil
}

// List returns the transitions at the heights in (from, to], ascending.
//
// Errors: ErrJoinedLater or ErrNoBlock when this node has not seen all of these heights.
func (t *Store) List(from, to int64) (all []Transition, err error) {
	if err := t.Advance(to); err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if from < t.from {
		return nil, fmt.Errorf("%w: it knows the validators only from height %d on", ErrJoinedLater,
			t.from)
	}
	it, err := t.db.Iterator(transitionKey(from+1), transitionKey(to+1))
	if err != nil {
		return nil, fmt.Errorf("consensus: transitions: %w", err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ; it.Valid(); it.Next() {
		one, err := DecodeTransition(it.Value())
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, it.Error()
}

// At returns the transition at a height, nil if none is noted.
func (t *Store) At(height int64) (*Transition, error) {
	b, err := t.db.Get(transitionKey(height))
	if err != nil || len(b) == 0 {
		return nil, err
	}
	one, err := DecodeTransition(b)
	return &one, err
}

// Close closes the store.
func (t *Store) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.db.Close()
}

// LightBlock returns the header at a height, the commit that signs it and its validators. At the
// tip the commit is the one that this node has seen.
//
// Errors: ErrNoBlock.
func LightBlock(b *blocks.BlockStore, states sm.Store, h int64) (*types.LightBlock, error) {
	meta, commit := b.LoadBlockMeta(h), b.LoadBlockCommit(h)
	if commit == nil {
		commit = b.LoadSeenCommit(h)
	}
	if meta == nil || commit == nil {
		return nil, fmt.Errorf("%w: height %d", ErrNoBlock, h)
	}
	vals, err := states.LoadValidators(h)
	if err != nil {
		return nil, fmt.Errorf("consensus: validators of height %d: %w", h, err)
	}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: &meta.Header, Commit: commit},
		ValidatorSet: vals,
	}, nil
}
