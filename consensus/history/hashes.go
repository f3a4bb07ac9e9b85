package history

import (
	"encoding/binary"
	"errors"
	"fmt"

	cmtdb "github.com/cometbft/cometbft-db"

	"weir/app/headertree"
)

// Key prefixes for header hashes, and for the cached subtree roots that let Path avoid reading
// every hash:
//
//	g                              -> from u64, to u64: the heights whose hashes are stored
//	h | height                     -> hash of the header
//	n | first | level u8 | index   -> root of a complete subtree of the tree that starts at first
const (
	hashRange = 'g'
	hashOne   = 'h'
	hashNode  = 'n'
)

// cachedLevelStep is the distance between the tree levels whose subtree roots are stored. The
// lowest such level has one root per 256 headers.
const cachedLevelStep = 8

// hashBatch is the number of hashes per write batch.
const hashBatch = 10_000

// span is an inclusive range of heights. The zero value is empty.
type span struct{ from, to int64 }

func hashKey(h int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{hashOne}, uint64(h))
}

func (t *Store) openHashes() error {
	r, err := t.db.Get([]byte{hashRange})
	if err == nil && len(r) != 0 && len(r) != 16 {
		err = errors.New("the store is damaged")
	}
	if err != nil {
		return fmt.Errorf("consensus: hashes of headers: %w", err)
	}
	if len(r) == 16 {
		t.hashes = span{int64(binary.BigEndian.Uint64(r)), int64(binary.BigEndian.Uint64(r[8:]))}
	}
	return nil
}

// storeHashes extends the stored header hashes up to height to. The headers must be in the block
// store.
func (t *Store) storeHashes(to int64) error {
	for to > t.hashes.to {
		next := t.hashes
		if base := t.blocks.Base(); next.to == 0 || next.to < base-1 {
			next = span{base, base - 1} // no hashes yet, or a gap that cannot be filled
		}
		from := next.to + 1
		next.to = min(to, next.to+hashBatch)
		err := t.writeHashes(next, func(batch cmtdb.Batch) error {
			for h := from; h <= next.to; h++ {
				meta := t.blocks.LoadBlockMeta(h)
				if meta == nil {
					return fmt.Errorf("%w: height %d", ErrNoBlock, h)
				}
				if err := batch.Set(hashKey(h), meta.BlockID.Hash); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// writeHashes commits the changes made by write together with next, the new range of stored hashes.
func (t *Store) writeHashes(next span, write func(cmtdb.Batch) error) error {
	batch := t.db.NewBatch()
	defer batch.Close()
	err := write(batch)
	if err == nil {
		r := binary.BigEndian.AppendUint64(nil, uint64(next.from))
		err = batch.Set([]byte{hashRange}, binary.BigEndian.AppendUint64(r, uint64(next.to)))
	}
	if err == nil {
		err = batch.WriteSync()
	}
	if err != nil {
		return fmt.Errorf("consensus: hashes of headers: %w", err)
	}
	t.hashes = next
	return nil
}

// Hashes returns the range of heights whose hashes are stored, or 0, 0 if there are none.
func (t *Store) Hashes() (from, to int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.hashes.from, t.hashes.to
}

// Hash returns the hash of the header at a height.
//
// Errors: ErrNoBlock when this node does not have it.
func (t *Store) Hash(h int64) (hash [32]byte, err error) {
	b, err := t.db.Get(hashKey(h))
	if err != nil {
		return hash, fmt.Errorf("consensus: hashes of headers: %w", err)
	}
	if len(b) != len(hash) {
		from, to := t.Hashes()
		return hash, fmt.Errorf("%w: height %d; this node has the header hashes from %d to %d",
			ErrNoBlock, h, from, to)
	}
	return [32]byte(b), nil
}

// Path returns the Merkle path of the header at height h in a header tree. It reads at most a few
// thousand hashes, because subtree roots are stored once computed.
//
// Errors: ErrNoBlock if this node lacks a hash that the path needs.
func (t *Store) Path(tree *headertree.Tree, h int64) ([]headertree.Hash, error) {
	if !tree.Has(uint64(h)) {
		return nil, fmt.Errorf("%w: height %d is not in the header tree", ErrNoBlock, h)
	}
	if err := t.StoreHashes(int64(tree.First + tree.Size - 1)); err != nil {
		return nil, err
	}
	return tree.Path(uint64(h), func(level int, index uint64) (headertree.Hash, error) {
		return t.Subtree(tree.First, level, index)
	})
}

// StoreHashes extends the stored header hashes up to a height.
func (t *Store) StoreHashes(to int64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.storeHashes(to)
}

// Subtree returns the root of a complete subtree.
func (t *Store) Subtree(first uint64, level int, index uint64) (root headertree.Hash, err error) {
	if level == 0 {
		hash, err := t.Hash(int64(first + index))
		return headertree.Leaf(hash), err
	}
	key := binary.BigEndian.AppendUint64([]byte{hashNode}, first)
	key = binary.BigEndian.AppendUint64(append(key, byte(level)), index)
	if level%cachedLevelStep == 0 {
		b, err := t.db.Get(key)
		if err != nil || len(b) == len(root) {
			copy(root[:], b)
			return root, err
		}
	}
	left, err := t.Subtree(first, level-1, 2*index)
	if err != nil {
		return root, err
	}
	right, err := t.Subtree(first, level-1, 2*index+1)
	if err != nil {
		return root, err
	}
	if root = headertree.Join(left, right); level%cachedLevelStep == 0 {
		err = t.db.Set(key, root[:])
	}
	return root, err
}

// Fill prepends the hashes of the headers from the tree's first height up to the first stored hash.
// It first verifies them against tree, which must come from the replicated state.
func (t *Store) Fill(tree *headertree.Tree, hashes [][32]byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	from := int64(tree.First)
	if t.hashes.from != from+int64(len(hashes)) {
		return fmt.Errorf("%d hashes do not cover the heights from %d to %d", len(hashes), from,
			t.hashes.from)
	}
	if err := t.storeHashes(from + int64(tree.Size) - 1); err != nil {
		return err
	}
	rebuilt := headertree.Tree{}
	for h := from; tree.Has(uint64(h)); h++ {
		if i := h - from; i < int64(len(hashes)) {
			rebuilt.Add(uint64(h), hashes[i])
			continue
		}
		hash, err := t.db.Get(hashKey(h))
		if err != nil || len(hash) != 32 {
			return fmt.Errorf("consensus: hash of header %d: %w", h, errors.Join(err, ErrNoBlock))
		}
		rebuilt.Add(uint64(h), [32]byte(hash))
	}
	if string(rebuilt.Append(nil)) != string(tree.Append(nil)) {
		return errors.New("the hashes of older headers do not match this network's header tree")
	}
	for i := 0; i < len(hashes); i += hashBatch {
		// newest first, so a crash leaves no gap
		part := hashes[max(0, len(hashes)-i-hashBatch) : len(hashes)-i]
		next := span{t.hashes.from - int64(len(part)), t.hashes.to}
		err := t.writeHashes(next, func(batch cmtdb.Batch) error {
			for j := range part {
				if err := batch.Set(hashKey(next.from+int64(j)), part[j][:]); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
