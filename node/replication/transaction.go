package replication

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
)

var noRows = &batch.Batch{}

// aheadBytes is how much of each relation is read ahead of sending. Far behind the newest block,
// changefeeds compete for a small pool of ledger walks, and one that needed a walk again for every
// block would wait a second each time.
const aheadBytes = 16 << 10

// changes reads the changes of one relation in a run of blocks.
type changes struct {
	*relationInfo
	feed     subscribe.Changefeed
	warn     func([]*pgwire.Error) error
	snapshot bool               // the changefeed has all rows as of one block
	rebuilt  bool               // the relation was rebuilt, so a Truncate message comes first
	chunk    *subscribe.Chunk   // next chunk with rows, or nil at the end
	ahead    []*subscribe.Chunk // chunks read ahead
	end      error              // error that ended the changefeed after those chunks, or nil
}

// next advances to the next chunk that has rows.
func (c *changes) next(ctx context.Context) error {
	if len(c.ahead) == 0 {
		c.read(ctx)
	}
	c.chunk = nil
	if len(c.ahead) > 0 {
		c.chunk, c.ahead = c.ahead[0], c.ahead[1:]
	} else if !errors.Is(c.end, io.EOF) {
		return c.end
	}
	return nil
}

// read fills the read-ahead buffer.
func (c *changes) read(ctx context.Context) {
	for size := int64(0); c.end == nil && size < aheadBytes; {
		var p *subscribe.Chunk
		if p, c.end = c.feed.Next(ctx); c.end == nil && p.Warnings != nil {
			c.end = c.warn(p.Warnings)
		}
		if c.end == nil && p.Rows != nil && p.Rows.Len > 0 {
			copied := *p
			copied.Rows = subscribe.Owned(p.Rows)
			c.ahead, size = append(c.ahead, &copied), size+copied.Rows.Size()
		}
	}
}

// transaction is a block that is being sent as a transaction.
type transaction struct {
	*stream
	catalog *catalog.Catalog
	height  int64
	number  uint64 // number of the next change
	clock   int64
}

// transaction sends one block's changes to all relations, in the order of their ids.
func (s *stream) transaction(
	ctx context.Context, all []*changes, height int64, to session.State,
) error {
	micros, err := s.blockTime(ctx, height, to)
	if err != nil {
		return err
	}
	t := &transaction{s, to.Catalog(), height, firstChange, time.Now().UnixMicro()}
	err = t.send(beginNumber, func(b []byte) []byte { return begin(b, height, micros) })
	if err != nil {
		return err
	}
	for _, c := range all {
		if c.chunk != nil && c.chunk.Height == height {
			if err := t.relation(ctx, c); err != nil {
				return err
			}
		}
	}
	return t.send(endNumber, func(b []byte) []byte { return commit(b, height, micros) })
}

// send sends a message at the LSN that has the given number within the block.
func (t *transaction) send(number uint64, message func([]byte) []byte) error {
	t.sent = at(t.height, number)
	t.buf = message(envelope(t.buf[:0], t.sent, t.clock))
	if err := t.text.err; err != nil {
		return err
	}
	return t.peer.Send(t.buf)
}

// change sends a change to a relation, preceded by a Relation message if the client needs one.
func (t *transaction) change(s *relationInfo, message func([]byte) []byte) error {
	if t.number >= commitNumber-1 {
		return &pgwire.Error{
			SQLState: "54000", Message: fmt.Sprintf("block %d has more than %d changes", t.height,
				MaxChanges),
			Hint: "Create a new slot and start with a snapshot.",
		}
	}
	t.number += 2
	if t.known[s.ID] != s { // Debezium requires it at the LSN of the change
		if err := t.send(t.number-1, s.describe); err != nil {
			return err
		}
		t.known[s.ID] = s
	}
	return t.send(t.number-1, message)
}

// relation sends the changes of one relation.
func (t *transaction) relation(ctx context.Context, c *changes) error {
	if c.rebuilt {
		c.rebuilt = false
		if err := t.change(c.relationInfo,
			func(b []byte) []byte { return truncate(b, c.ID) }); err != nil {
			return err
		}
	}
	// The rows of a stream keep their order of arrival.
	if !c.snapshot && !c.AppendOnly && c.Kind != catalog.Stream {
		return t.sorted(ctx, c)
	}
	return c.each(ctx, t.height, func(old, now rowAt) error {
		return t.sendRow(c.relationInfo, old, now)
	})
}

// sendRow sends a delete, an insert or an update, depending on which rows are given.
func (t *transaction) sendRow(s *relationInfo, old, now rowAt) error {
	return t.change(s, func(b []byte) []byte {
		switch {
		case now.Batch == nil:
			return s.delete(b, old.Batch, old.i)
		case old.Batch == nil:
			return s.insert(b, now.Batch, now.i)
		}
		return s.update(b, now.Batch, now.i)
	})
}
