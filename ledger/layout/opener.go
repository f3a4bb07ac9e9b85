package layout

import (
	"encoding/binary"
	"fmt"

	"weir/ledger/eventlog"
	"weir/ledger/proof"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// Opener opens the contents of a store's checkpoints.
type Opener struct {
	KV    store.KV
	Cache *Cache
	Logs  *LogCache // optional
}

// Record reads the record of the checkpoint at height.
//
// Errors: ErrCorrupt, errors of the store.
func (o Opener) Record(height uint64) (*Record, error) {
	b, err := Read(o.KV, CheckpointKey(height))
	if err != nil {
		return nil, err
	}
	r, err := DecodeRecord(b)
	if err != nil {
		return nil, err
	}
	if r.Height != height {
		return nil, fmt.Errorf("%w: a record of height %d", ErrCorrupt, r.Height)
	}
	return r, nil
}

// Open opens the trees and logs that a record describes, skipping units that are not retained at
// its height.
//
// Errors: ErrCorrupt, errors of the store.
func (o Opener) Open(r *Record, kept Floors) (top *tree.Top, contents []Content, err error) {
	changes := make([]tree.TopChange, len(r.Units))
	for i := range r.Units {
		changes[i] = tree.TopChange{Unit: r.Units[i].Unit, Root: &r.Units[i].Root}
	}
	if top, err = tree.NewTop().Apply(changes); err != nil {
		return nil, nil, err
	}
	if top.Root() != r.AppHash {
		return nil, nil, fmt.Errorf("%w: its contents do not match its app hash", ErrCorrupt)
	}
	for i := range r.Units {
		u := &r.Units[i]
		c := Content{Unit: u.Unit}
		switch {
		case !kept.Has(u.Unit, r.Height):
		case u.Unit.IsTree():
			c.Tree, err = o.openTree(top, u)
		case u.Unit.IsLog():
			c.Log, err = o.OpenLog(u)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("unit %x: %w", u.Unit[:], err)
		}
		if c.Tree != nil || c.Log != nil {
			contents = append(contents, c)
		}
	}
	return top, contents, nil
}

// openTree opens a tree and loads its root page.
func (o Opener) openTree(top *tree.Top, u *UnitRecord) (*tree.Tree, error) {
	id, ok := top.Get(u.Unit.PageIDUnit())
	if !ok {
		return nil, fmt.Errorf("%w: its root page is missing", ErrCorrupt)
	}
	root := tree.StoredRef(int(u.Level), []byte{proof.SentinelLow}, u.Root, id, u.Loc, o.Cache)
	if _, err := o.Cache.Load(root); err != nil {
		return nil, err
	}
	return tree.Open(root), nil
}

// OpenLog opens a log from the peaks of its Merkle mountain range.
func (o Opener) OpenLog(u *UnitRecord) (*eventlog.Log, error) {
	s := eventlog.State{Size: u.Size, Next: u.Next, Kept: u.Kept}
	return eventlog.Open(o.LogSource(u.Unit), s, u.Root)
}

// LogSource returns a reader for the records and hashes of a log.
func (o Opener) LogSource(u Unit) LogSource { return LogSource{o.KV, u, o.Logs} }

// Checkpoints returns the heights of all checkpoint records in ascending order.
func Checkpoints(kv store.KV) (heights []uint64, err error) {
	lo, hi := []byte{ClassCheckpoint}, []byte{ClassCheckpoint + 1}
	err = kv.Scan(lo, hi, func(key, _ []byte) error {
		if len(key) == 9 {
			heights = append(heights, binary.BigEndian.Uint64(key[1:]))
		}
		return nil
	})
	return heights, err
}
