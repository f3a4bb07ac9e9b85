package private

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"weir/app"
	"weir/app/registry"
	"weir/ledger/store"
)

// The network forgets entries only if all members agree, so nothing is lost by leaving the
// snapshots to one of them, the first by name.

const (
	compactionPoll = 5 * time.Second
	// A snapshot is due when the stream has compactionBytes, and compactionRatio times the size of the
	// state. Snapshots then add at most half to what the members send.
	compactionBytes, compactionRatio = 64 << 20, 3
	// snapshotPause follows the last part. In it, no other node of the organisation begins to publish.
	// It grows by a second for each pauseBytes, so that a series of erasures cannot fill the network
	// with snapshots.
	snapshotPause, pauseBytes = 30 * time.Second, 256 << 10
)

// Compactor shortens the stream of a database.
type Compactor struct {
	*Chain
	// Execute runs a statement of an organisation in the network.
	Execute func(ctx context.Context, org, statement string) error
	// Scratch calls use with an empty store, and deletes that afterwards.
	Scratch func(use func(store.KV) error) error

	examined uint64 // the batch with the newest head that has been verified
	valid    *head  // that head, unless it is false
	base     head   // zero while there is none
	size     int64  // of the state, when it was last measured
}

// Run compacts until the chain's context ends.
func (c *Compactor) Run() {
	for pause := compactionPoll; ; {
		select {
		case <-c.ctx.Done():
			return
		case <-time.After(pause/2 + rand.N(pause)): // the nodes of one organisation must not keep step
		}
		if c.Stalled() != nil || c.CatchingUp() {
			continue
		}
		if err := c.step(); err == nil {
			pause = compactionPoll
		} else if c.ctx.Err() == nil && !errors.Is(err, ErrDropped) {
			c.log.Warn("cannot shorten the database's stream, and will try again", "err", err)
			pause = min(2*pause, time.Hour)
		}
	}
}

// step confirms the snapshot that is on offer, or publishes one that is due.
func (c *Compactor) step() (err error) {
	defer app.Recover(&err)
	at, _ := c.Position()
	src, err := newSource(c.network.Snapshot(), c.db.Stream)
	if err != nil {
		return err
	}
	db := src.Database(c.db.Name)
	if db == nil || db.ID != c.db.ID {
		return ErrDropped
	} else if at.Leaves <= db.Base {
		return nil
	}
	if db.Base != c.base.leaf {
		h, err := c.readOwnHead(src, db.Base)
		if err != nil {
			return err
		}
		if err := c.blocks.forgetCheckpoints(h.Checkpoint.Height); err != nil {
			return err
		}
		c.base = *h
	}
	base := cmp.Or(c.base.Checkpoint.Position, &Position{})
	if at.Offered > db.Base {
		if err := c.confirm(src, db, at.Offered, base); err != nil || c.valid != nil {
			return err
		}
	}
	if org := db.Members[0]; c.network.ActsFor(org) {
		return c.publishIfDue(src, org, at, base)
	}
	return nil
}

// confirm verifies the snapshot whose head is in a batch, and votes for it if it is right.
func (c *Compactor) confirm(src *source, db *registry.Database, leaf uint64, base *Position) error {
	own := slices.DeleteFunc(slices.Clone(db.Members), func(org string) bool {
		return !c.network.ActsFor(org)
	})
	if c.examined != leaf && len(own) > 0 {
		h, err := c.verify(src, leaf)
		if errors.Is(err, errFalseSnapshot) {
			c.log.Warn("skipped an entry of a member", "member", h.sender, "what", err)
			h = nil
		} else if err != nil {
			return err
		}
		c.examined, c.valid = leaf, h
	}
	// Two nodes of one organisation may have published the same checkpoint.
	if c.valid == nil || c.valid.Checkpoint.Position.firstNeeded() <= src.log.Kept().From {
		c.valid = nil
		return nil
	}
	at := c.valid.Checkpoint.Position
	for _, org := range own {
		vote := registry.Release{
			Org: org, Before: at.firstNeeded(), Base: leaf, Erased: at.Erased != base.Erased,
		}
		if slices.Contains(db.Releases, vote) {
			continue
		}
		if err := c.Execute(c.ctx, org, fmt.Sprintf("CALL release_entries('%s', %d, %d, %t)",
			db.Name, vote.Before, vote.Base, vote.Erased)); err != nil {
			return err
		}
	}
	return nil
}

// readOwnHead opens a head with the key that this node has for its epoch.
func (c *Compactor) readOwnHead(src *source, leaf uint64) (*head, error) {
	return readHead(src, c.db.ID, leaf, func(e *entry) (*epochKey, error) {
		if key := c.key(e.epoch); key != nil &&
			bytes.Equal(e.data, wrapAll(src.Registry, key.epoch, key.secret)) {
			return key, nil
		}
		return nil, nil
	})
}

// verify does all that a node without a copy would, and compares the result with this node's own.
func (c *Compactor) verify(src *source, leaf uint64) (*head, error) {
	h, err := c.readOwnHead(src, leaf)
	if err == nil {
		err = c.check(h)
	}
	if err != nil {
		return h, err
	}
	return h, c.Scratch(func(kv store.KV) error {
		a, err := newApp(src.Epoch(c.db.ID, 1), kv, scratchStateBytes)
		if err != nil {
			return err
		}
		return errors.Join(restoreState(c.ctx, src, h, a), a.Drain())
	})
}

// scratchStateBytes limits each cache of the application that verifies a snapshot.
const scratchStateBytes = 8 << 20

// publishIfDue publishes the newest checkpoint, if the stream has become long or has erased rows.
func (c *Compactor) publishIfDue(src *source, org string, now, base *Position) error {
	pause := snapshotPause + time.Duration(c.size/pauseBytes)*time.Second
	if c.network.Snapshot().TimeMicros < now.LastPart+pause.Microseconds() {
		return nil
	}
	due := func(height int64) (*checkpoint, error) {
		cp, err := c.blocks.checkpoint(height)
		if err != nil || cp.Position.firstNeeded() <= src.log.Kept().From ||
			cp.Position.Erased == base.Erased &&
				cp.Position.Bytes-base.Bytes < max(compactionBytes, compactionRatio*c.size) {
			return nil, err
		}
		return cp, nil
	}
	if c.app.Durable() == 0 {
		return nil
	} else if cp, err := due(c.app.Durable()); cp == nil {
		return err
	}
	x, err := c.app.Export()
	if err != nil {
		return err
	}
	defer x.Release()
	c.size = x.Bytes
	cp, err := due(int64(x.Height))
	if cp == nil {
		return err
	}
	return c.publish(src, org, x, cp)
}

func (c *Compactor) publish(src *source, org string, x *app.Export, cp *checkpoint) error {
	key, err := c.currentKey(c.ctx)
	if err != nil {
		return err
	}
	h := &head{
		Checkpoint: *cp, Secrets: c.secrets(cp.Position), ID: rand.Uint64(), Snapshot: x.Snapshot,
	}
	parts := &partWriter{chain: c.Chain, org: org, key: key, id: h.ID}
	buffered := bufio.NewWriterSize(parts, parts.size())
	if err := writeChunks(buffered, x); err != nil {
		return err
	}
	if err := buffered.Flush(); err != nil {
		return err
	}
	e, err := sealHead(src, key, org, h)
	if err != nil {
		return err
	}
	c.log.Info("published a snapshot of the database", "height", cp.Height)
	return c.network.Append(org, e.rows(c.db.Stream))(c.ctx)
}

// partWriter appends parts one at a time, which leaves room for transactions between them.
type partWriter struct {
	chain  *Chain
	org    string
	key    *epochKey
	id     uint64
	number uint32
}

// size is the most that a part has after its header.
func (w *partWriter) size() int { return min(partSize, w.chain.entryLimit()) - partHeaderSize }

func (w *partWriter) Write(b []byte) (int, error) {
	for data := range slices.Chunk(b, w.size()) {
		content := append(partHeader(w.id, w.number), data...)
		e := w.key.seal(kindPart, w.org, content, w.size())
		if err := w.chain.network.Append(w.org, e.rows(w.chain.db.Stream))(w.chain.ctx); err != nil {
			return 0, err
		}
		w.number++
	}
	return len(b), nil
}
