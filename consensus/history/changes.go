package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/types"
)

var errDamaged = errors.New("consensus: the stored validator set changes are damaged")

// Changes lists the validator set changes that a node knows. Proofs follow them from genesis, and
// they cannot be reconstructed once their blocks are pruned.
type Changes struct {
	From, To int64    // the range of heights covered, or 0 if none
	Set      []byte   // hash of the validator set at height To
	List     []Change // in ascending order of height
}

// Change is a validator set change: its height, and the encoded pair of headers that proves it.
type Change struct {
	Height int64
	Bytes  []byte
}

// Changes returns all stored changes.
func (t *Store) Changes() (c *Changes, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c = &Changes{From: t.from, To: t.to, Set: t.last}
	it, err := t.db.Iterator([]byte{trustTransition}, []byte{trustTransition + 1})
	if err != nil {
		return nil, fmt.Errorf("consensus: transitions: %w", err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ; it.Valid(); it.Next() {
		c.List = append(c.List, Change{
			Height: int64(binary.BigEndian.Uint64(it.Key()[1:])), Bytes: bytes.Clone(it.Value()),
		})
	}
	return c, it.Error()
}

// Verify checks that each change is signed by both the old and the new validators, and that
// consecutive changes link up.
func (c *Changes) Verify(chainID string) error {
	if c.From < 0 || c.To < c.From || c.To == 0 && len(c.List) > 0 || c.To > 0 && c.From == 0 {
		return errDamaged
	}
	at, set := c.From, []byte(nil)
	for _, change := range c.List {
		t, err := verifyTransition(chainID, change.Bytes)
		if err != nil {
			return err
		}
		if change.Height <= at || change.Height > c.To || t.First.Height != change.Height ||
			set != nil && !bytes.Equal(set, t.Before.ValidatorsHash) {
			return errDamaged
		}
		at, set = change.Height, t.First.ValidatorsHash
	}
	if set != nil && !bytes.Equal(set, c.Set) {
		return errDamaged
	}
	return nil
}

// verifyTransition decodes a transition, and checks that its headers are adjacent, that each is
// signed by its validators, and that the first names those of the second.
func verifyTransition(chainID string, encoded []byte) (t Transition, err error) {
	if t, err = DecodeTransition(encoded); err != nil {
		return t, err
	}
	for _, b := range []*types.LightBlock{t.Before, t.First} {
		if err := b.ValidateBasic(chainID); err != nil {
			return t, err
		}
		err := b.ValidatorSet.VerifyCommitLight(chainID, b.Commit.BlockID, b.Height, b.Commit)
		if err != nil {
			return t, err
		}
	}
	if t.Before.Height != t.First.Height-1 ||
		!bytes.Equal(t.Before.NextValidatorsHash, t.First.ValidatorsHash) {
		return t, errDamaged
	}
	return t, nil
}

// Add durably stores changes. They are merged with the stored ones if the two ranges of heights
// overlap, and replace them otherwise.
func (t *Store) Add(c *Changes) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	old, err := t.keys(trustTransition)
	if err != nil {
		return err
	}
	batch := t.db.NewBatch()
	defer batch.Close()
	from, to, last := c.From, c.To, c.Set
	if t.to > 0 && c.From <= t.to && t.from <= c.To { // the ranges overlap
		if from = min(from, t.from); t.to > to {
			to, last = t.to, t.last
		}
		old = nil
	}
	for _, key := range old {
		if err := batch.Delete(key); err != nil {
			return fmt.Errorf("consensus: transitions: %w", err)
		}
	}
	for _, change := range c.List {
		if err := batch.Set(transitionKey(change.Height), change.Bytes); err != nil {
			return fmt.Errorf("consensus: transitions: %w", err)
		}
	}
	return t.commit(batch, from, to, last)
}

// keys returns all keys with the given prefix byte.
func (t *Store) keys(kind byte) (keys [][]byte, err error) {
	it, err := t.db.Iterator([]byte{kind}, []byte{kind + 1})
	if err != nil {
		return nil, fmt.Errorf("consensus: transitions: %w", err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ; it.Valid(); it.Next() {
		keys = append(keys, bytes.Clone(it.Key()))
	}
	return keys, it.Error()
}

// Forget removes the data for height and above after a rollback, because different blocks may be
// committed at those heights. The header at height-1 must be stored.
func (t *Store) Forget(height int64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hashes.to >= height {
		nodes, err := t.keys(hashNode) // some cover the height; all are recomputed on demand
		if err != nil {
			return err
		}
		err = t.writeHashes(span{min(t.hashes.from, height), height - 1}, func(b cmtdb.Batch) error {
			for _, key := range nodes {
				if err := b.Delete(key); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	meta := t.blocks.LoadBlockMeta(height - 1)
	if t.to < height || meta == nil {
		return nil
	}
	batch := t.db.NewBatch()
	defer batch.Close()
	for h := height; h <= t.to; h++ {
		if err := batch.Delete(transitionKey(h)); err != nil {
			return fmt.Errorf("consensus: transitions: %w", err)
		}
	}
	return t.commit(batch, t.from, height-1, meta.Header.ValidatorsHash)
}
