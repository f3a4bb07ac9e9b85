package private

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"weir/app"
	"weir/app/registry"
	"weir/ledger/comet"
	"weir/ledger/store"
	"weir/node/home"
)

// The reasons for which a Follower cannot go on, apart from trouble of this node.
var (
	ErrDropped = errors.New("the database has been dropped")
	ErrNoKey   = errors.New("this node lacks a database key of its organisation: copy the files " +
		"keys/" + home.DatabaseKey + "*.json from another of its nodes, under names that begin alike")
	ErrAwaitingKeys = errors.New("the earlier keys have not been handed over")
)

// Position is how far the derivation has come. It is the same on all members' nodes, and is stored
// with each block.
type Position struct {
	Leaves        uint64 // batches of the stream that have arrived
	Network, Time int64  // the height and the time of the block that had the last of them
	Mirrored      int64  // the network's height up to which blocks have had its news
	Epoch         uint32
	Keys          map[uint32]cursor // the entry with the key of each epoch that has one
	Members       map[string]Member // of Epoch
	Newest        int64             // the height of the newest header

	Ticked  bool // a tick has not had its block yet
	Started bool // a round is due before any further batch arrives
	// Spent is the work of all blocks, and Paid the part that no longer holds back the next one.
	Spent, Paid int64
	// Busy is set if the last block has done work in the background, so that more may be left.
	Busy bool

	Bytes    int64  // of all entries that have arrived
	Erased   int64  // the last block for which App.Erasing was true
	Offered  uint64 // the last batch with the head of a snapshot, or 0
	LastPart int64  // the network's time at the last part of one
}

// Member is what the stream says of a member.
type Member struct {
	Observer bool
	Mirrored bool // a block has had its identity
	// Handed is the last epoch to whose newcomers it has handed the earlier keys.
	Handed uint32

	Queued int    // its transactions that have arrived, and no block has taken
	Queue  cursor // at or before the first of them
	// Examined is the newest header for which it has sent a signature, and Signed for which that was
	// valid.
	Examined, Signed int64
	Acked            int64 // Position.Spent, as far as it says that it has executed
	// Faults counts its entries that were skipped, and Fault describes the last.
	Faults int64
	Fault  string
}

func (p *Position) clone() *Position {
	c := *p
	c.Keys, c.Members = maps.Clone(p.Keys), maps.Clone(p.Members)
	return &c
}

// Waiting reports whether entries are waiting for a block.
func (p *Position) Waiting() bool {
	return p.Ticked || slices.ContainsFunc(slices.Collect(maps.Values(p.Members)),
		func(m Member) bool { return m.Queued > 0 })
}

// Unsigned returns the number of headers after the newest that an organisation has signed.
func (p *Position) Unsigned(org string) int64 {
	if m, ok := p.Members[org]; ok && !m.Observer {
		return p.Newest - m.Signed
	}
	return 0
}

func (p *Position) blame(org string, fault error) {
	m := p.Members[org]
	m.Faults, m.Fault = m.Faults+1, fault.Error()
	p.Members[org] = m
}

// Follower derives the blocks of a database from the state of its network, and executes them.
type Follower struct {
	db      *registry.Database // of which only the fields that never change are used
	app     *app.App
	blocks  blockStore
	keyring Keyring

	// Owned by Advance.
	at      *Position
	started int64       // the height of the base, if this follower has restored it
	handed  *handedKeys // nil until this node has needed keys from before it was a member

	mu        sync.Mutex
	keys      map[uint32]*epochKey
	published *Position
	advanced  chan struct{} // closed and replaced with published
}

// NewFollower continues at the height of a, which must use kv as its store.
func NewFollower(db *registry.Database, a *app.App, kv store.KV, k Keyring) (*Follower, error) {
	f := &Follower{
		db: db, app: a, blocks: blockStore{kv}, keyring: k, keys: map[uint32]*epochKey{},
		at:       &Position{Keys: map[uint32]cursor{}, Members: map[string]Member{}},
		advanced: make(chan struct{}),
	}
	if s := a.Snapshot(); s != nil {
		if err := f.blocks.position(s.Height(), f.at); err != nil {
			return nil, err
		}
	}
	f.publish()
	return f, nil
}

// Position returns the position, which must not be changed, and a channel that is closed when there
// is a later one.
func (f *Follower) Position() (*Position, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.published, f.advanced
}

func (f *Follower) publish() {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.advanced)
	f.published, f.advanced = f.at.clone(), make(chan struct{})
}

// key returns the key of an epoch, or nil.
func (f *Follower) key(epoch uint32) *epochKey {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.keys[epoch]
}

func (f *Follower) setKey(key *epochKey) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.keys[key.epoch.Epoch] = key
}

// Advance executes all that a state of the network has for the database, unless ctx ends first. It
// must not run twice at once. After ErrNoKey or ErrAwaitingKeys it can be called again. Any other
// error is final.
func (f *Follower) Advance(ctx context.Context, network *app.Snapshot) (err error) {
	defer app.Recover(&err)
	src, err := newSource(network, f.db.Stream)
	if err != nil {
		return err
	}
	if now := src.Database(f.db.Name); now == nil || now.ID != f.db.ID {
		return ErrDropped
	}
	if err := f.restore(ctx, src); err != nil {
		return err
	}
	for ctx.Err() == nil {
		if f.at.Started {
			if err := f.round(src); err != nil {
				return err
			}
		}
		clear(src.decoded)
		if f.publish(); f.at.Leaves == src.log.Size() {
			break
		}
		before := f.at.clone()
		if err := f.receiveBlock(src); err != nil {
			f.at = before
			return err
		}
	}
	return nil
}

// restore begins the first epoch of a new database, or starts from its base. After that, and after
// a restart, it finds the keys again.
func (f *Follower) restore(ctx context.Context, src *source) error {
	kept := src.log.Kept().From
	if f.at.firstNeeded() < kept {
		if err := f.startFromBase(ctx, src); err != nil {
			return err
		}
	}
	if f.at.Epoch == 0 {
		first := src.Epoch(f.db.ID, 1)
		f.enter(first)
		f.at.Network, f.at.Time, f.at.Started = first.Height, first.Since, true
	}
	if f.at.Leaves > 0 && !src.has(f.at) {
		return errors.New("the node's copy does not continue the network's stream, as after a " +
			"recovery from an older backup: move the database's folder away, and restart the node")
	}
	for epoch, at := range f.at.Keys {
		if f.key(epoch) != nil {
			continue
		}
		if at.Leaf < kept {
			h, err := f.base(src)
			if err != nil {
				return err
			}
			for epoch, secret := range h.Secrets {
				// With a later key, this node would open entries that the others have skipped.
				if _, known := f.at.Keys[epoch]; known {
					f.setKey(newEpochKey(src.Epoch(f.db.ID, epoch), secret))
				}
			}
			continue
		}
		e, err := src.entry(at)
		if err != nil {
			return err
		}
		key, err := f.unwrapKey(src, e)
		if key == nil {
			return errors.Join(err, fmt.Errorf("the key of epoch %d cannot be unwrapped again", epoch))
		}
		f.setKey(key)
	}
	return nil
}

// enter begins an epoch. The queue of a member that has left is abandoned.
func (f *Follower) enter(e *comet.Database) {
	members := map[string]Member{}
	for _, m := range e.Members {
		kept := f.at.Members[m.Org]
		kept.Observer = m.Observer
		members[m.Org] = kept
	}
	f.at.Epoch, f.at.Members = e.Epoch, members
}

// receiveBlock takes in the batches of the network's next block that has any, and decides whether a
// round follows. A change of members applies to all entries of its block.
func (f *Follower) receiveBlock(src *source) error {
	first, err := src.leaf(f.at.Leaves)
	if err != nil {
		return err
	}
	for src.Epoch(f.db.ID, f.at.Epoch).Until != 0 {
		next := src.Epoch(f.db.ID, f.at.Epoch+1)
		if next.Height > first.Height {
			break
		}
		f.enter(next)
	}
	passed := first.TimeMicros - f.at.Time
	f.at.Network, f.at.Time = first.Height, first.TimeMicros
	triedKey := map[string]bool{}
	for ; f.at.Leaves < src.log.Size(); f.at.Leaves++ {
		lf, err := src.leaf(f.at.Leaves)
		if err != nil {
			return err
		} else if lf.Height != first.Height {
			break
		}
		list, err := src.entries(f.at.Leaves)
		for i := 0; i < len(list) && err == nil; i++ {
			err = f.receive(src, &list[i], cursor{f.at.Leaves, i}, triedKey)
		}
		if err != nil {
			return err
		}
	}
	f.at.pay(passed)
	f.at.Started = f.at.Waiting() && f.at.Spent-f.at.Paid < maxUnpaid
	return nil
}

// receive takes in one entry. triedKey has the members whose key has been examined in this block.
func (f *Follower) receive(src *source, e *entry, at cursor, triedKey map[string]bool) error {
	m, isMember := f.at.Members[e.org]
	if !isMember {
		return nil
	}
	f.at.Bytes += int64(len(e.data))
	if m.Observer && e.kind != kindKey && e.kind != kindTick && e.kind != kindHandover {
		f.at.blame(e.org, errors.New("an entry that an observer may not send"))
		return nil
	}
	switch e.kind {
	case kindHandover:
		m.Handed = max(m.Handed, e.epoch)
		f.at.Members[e.org] = m
	case kindTransaction:
		if m.Queued++; m.Queued == 1 {
			m.Queue = at
		}
		f.at.Members[e.org] = m
	case kindTick:
		f.at.Ticked = true
	case kindPart, kindSnapshot:
		if e.org != src.Epoch(f.db.ID, f.at.Epoch).Orgs()[0] {
			f.at.blame(e.org, errors.New("a snapshot, which only the first member may send"))
		} else if f.at.LastPart = f.at.Time; e.kind == kindSnapshot {
			f.at.Offered = at.Leaf
		}
	case kindSignatures:
		return f.receiveSignatures(src, e)
	case kindKey:
		// Members race to publish the key, so all but the first are expected.
		if _, known := f.at.Keys[e.epoch]; known || e.epoch != f.at.Epoch || triedKey[e.org] {
			return nil
		}
		triedKey[e.org] = true
		key, err := f.unwrapKey(src, e)
		if key != nil {
			f.setKey(key)
			f.at.Keys[e.epoch] = at
		} else if err == nil {
			f.at.blame(e.org, errors.New("a key that is not the same for all members"))
		}
		return err
	default:
		f.at.blame(e.org, errors.New("an entry of an unknown kind"))
	}
	return nil
}

// unwrapKey returns the key that an entry has for its epoch, or nil if that is not valid.
func (f *Follower) unwrapKey(src *source, e *entry) (*epochKey, error) {
	epoch := src.Epoch(f.db.ID, e.epoch)
	var candidates [][]byte
	if i, id := f.identityIn(src, epoch); id != nil {
		candidates = [][]byte{unwrap(epoch, i, id, e.data)}
	} else {
		handed, err := f.handedKeys(src, e.epoch)
		if err != nil {
			return nil, fmt.Errorf("epoch %d: %w", e.epoch, err)
		}
		candidates = handed
	}
	for _, secret := range candidates {
		if key := checkWraps(src.Registry, epoch, secret, e.data); key != nil {
			return key, nil
		}
	}
	return nil, nil
}

// identityIn returns a member of an epoch whose keys this node has, with its index, or nil.
func (f *Follower) identityIn(src *source, e *comet.Database) (int, *Identity) {
	for i, m := range e.Members {
		// With another recipient than the network's, a valid key would look invalid.
		id := f.keyring(m.Org, m.Signer)
		if id != nil && bytes.Equal(id.recipient, src.Recipient(m.Signer)) {
			return i, id
		}
	}
	return 0, nil
}
