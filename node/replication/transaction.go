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
)

var none = &batch.Batch{}

// aheadBytes is how much of each relation is read ahead of what is sent. Far behind the newest
// block feeds take turns at a few places: one that came back for each block would wait a second
// each time.
const aheadBytes = 16 << 10

// changes are those of one relation in some blocks.
type changes struct {
	*shape
	feed  subscribe.Feed
	warn  func([]*pgwire.Error) error
	anew  bool               // all of its rows go first
	piece *subscribe.Piece   // the next one with rows; nil: there are no more
	ahead []*subscribe.Piece // behind it
	end   error              // of the feed, behind those; nil: it goes on
}

// next goes to the next piece with rows.
func (c *changes) next(ctx context.Context) error {
	if len(c.ahead) == 0 {
		c.read(ctx)
	}
	c.piece = nil
	if len(c.ahead) > 0 {
		c.piece, c.ahead = c.ahead[0], c.ahead[1:]
	} else if !errors.Is(c.end, io.EOF) {
		return c.end
	}
	return nil
}

// read reads ahead.
func (c *changes) read(ctx context.Context) {
	for size := int64(0); c.end == nil && size < aheadBytes; {
		var p *subscribe.Piece
		if p, c.end = c.feed.Next(ctx); c.end == nil && p.Warnings != nil {
			c.end = c.warn(p.Warnings)
		}
		if c.end == nil && p.Rows != nil && p.Rows.Len > 0 {
			own := *p
			own.Rows = subscribe.Owned(p.Rows)
			c.ahead, size = append(c.ahead, &own), size+own.Rows.Size()
		}
	}
}

// transaction is a block that is being sent.
type transaction struct {
	*stream
	height int64
	number uint64 // of the next change
	clock  int64
}

// transaction sends what a block has done to all relations, in the order of their ids.
func (s *stream) transaction(
	ctx context.Context, all []*changes, height int64, to session.State,
) error {
	micros, err := s.made(ctx, height, to)
	if err != nil {
		return err
	}
	t := &transaction{s, height, firstChange, time.Now().UnixMicro()}
	err = t.send(beginNumber, func(b []byte) []byte { return begin(b, height, micros) })
	if err != nil {
		return err
	}
	for _, c := range all {
		if c.piece != nil && c.piece.Height == height {
			if err := t.relation(ctx, c); err != nil {
				return err
			}
		}
	}
	return t.send(endNumber, func(b []byte) []byte { return commit(b, height, micros) })
}

// send sends a message under a number.
func (t *transaction) send(number uint64, message func([]byte) []byte) error {
	t.sent = at(t.height, number)
	t.buf = message(envelope(t.buf[:0], t.sent, t.clock))
	return t.with.Send(t.buf)
}

// change sends a message about a relation, which the reader has to know.
func (t *transaction) change(s *shape, message func([]byte) []byte) error {
	if t.number >= commitNumber-1 {
		return &pgwire.Error{
			SQLState: "54000", Message: fmt.Sprintf("block %d has more than %d changes", t.height,
				MaxChanges),
			Hint: "Begin with a new slot and a snapshot.",
		}
	}
	t.number += 2
	if t.known[s.ID] != s { // at the place of the change, as Debezium wants it
		if err := t.send(t.number-1, s.describe); err != nil {
			return err
		}
		t.known[s.ID] = s
	}
	return t.send(t.number-1, message)
}

// relation sends the changes of one relation. The old and the new row of a key are an update; a
// piece may end between the two.
func (t *transaction) relation(ctx context.Context, c *changes) error {
	if c.anew {
		c.anew = false
		if err := t.change(c.shape, func(b []byte) []byte { return truncate(b, c.ID) }); err != nil {
			return err
		}
	}
	var old *batch.Batch // whose row is gone
	row := 0
	gone := func() error {
		if old == nil {
			return nil
		}
		from := old
		old = nil
		return t.change(c.shape, func(b []byte) []byte { return c.delete(b, from, row) })
	}
	for c.piece != nil && c.piece.Height == t.height {
		rows := c.piece.Rows
		for i := range rows.Len {
			message := c.insert
			if old != nil && rows.Weight(i) > 0 && c.sameKey(old, row, rows, i) {
				old, message = nil, c.update
			}
			if err := gone(); err != nil {
				return err
			}
			if rows.Weight(i) < 0 {
				old, row = rows, i
				continue
			}
			if err := t.change(c.shape, func(b []byte) []byte { return message(b, rows, i) }); err != nil {
				return err
			}
		}
		if err := c.next(ctx); err != nil {
			return err
		}
	}
	return gone()
}
