package subscribe

import (
	"context"

	"weir/node/session"
	"weir/stream/batch"
)

// place is up to where a cursor has given everything.
type place struct {
	after    int64 // a height
	snapshot bool  // and nothing yet: the rows as of that height come first
	rows     int64 // of the next height that were given too
}

// cursor gives changes piece by piece. What it keeps is a place: the feed and what was read ahead
// of it can be had again at any time.
type cursor struct {
	form    *form
	source  Source
	node    session.Node
	request Request
	hold    bool
	inBlock bool // it was declared in the transaction block that is open

	at    place
	live  *changes // nil: to be opened at the place
	skip  int64    // rows that the live feed has yet to pass over
	ahead []*chunk // read, and not given
	end   error    // what comes behind that; io.EOF: UP TO is reached
}

// rewind forgets what was read beyond the place.
func (c *cursor) rewind() {
	c.close()
	c.live, c.ahead, c.end = nil, nil, nil
}

// dropErased forgets what was read ahead if rows of it may have been erased since. In the middle of
// a height it fails instead: the place counts rows, and would no longer name the same row.
func (c *cursor) dropErased() error {
	for _, ch := range c.ahead {
		if err := session.CheckErased(ch.readAt, c.request.Query); err != nil {
			if c.at.rows > 0 {
				return err
			}
			c.rewind()
			break
		}
	}
	return nil
}

func (c *cursor) close() {
	if c.live != nil {
		c.live.Close()
	}
}

// open opens the feed at the place, if there is none.
func (c *cursor) open(ctx context.Context) error {
	if c.live != nil {
		return nil
	}
	r := c.request
	r.After, r.Snapshot = c.at.after, c.at.snapshot
	feed, err := c.source.Open(ctx, r)
	if err != nil {
		return err
	}
	c.live, c.skip = c.form.over(feed), c.at.rows
	return nil
}

// next returns the next piece: what was read ahead, else of the feed.
func (c *cursor) next(ctx context.Context) (*chunk, error) {
	if len(c.ahead) > 0 {
		ch := c.ahead[0]
		c.ahead = c.ahead[1:]
		return ch, nil
	}
	return c.read(ctx)
}

// read reads the feed.
func (c *cursor) read(ctx context.Context) (*chunk, error) {
	if c.end != nil {
		return nil, c.end
	}
	ch, err := c.live.next(ctx)
	if err == nil {
		ch.readAt, err = c.node.Newest(context.WithoutCancel(ctx), 0) // which waits for nothing
	}
	if err != nil {
		if ctx.Err() == nil {
			c.end = err
		}
		return nil, err
	}
	if c.skip > 0 && ch.rows != nil {
		n := min(c.skip, int64(ch.rows.Len))
		c.skip -= n
		ch.rows = ch.rows.Slice(int(n), ch.rows.Len)
	}
	return ch, nil
}

// whole reads the next height ahead, and reports whether all of it is there and has no more than
// some rows. An error is that of ctx.
func (c *cursor) whole(ctx context.Context, most int64) (bool, error) {
	rows, bytes := int64(0), int64(0)
	short, cancel := context.WithTimeout(ctx, aheadWait)
	defer cancel()
	for i := 0; ; i++ {
		if i == len(c.ahead) {
			ch, err := c.read(short)
			if err != nil {
				return false, ctx.Err() // else the next FETCH tells it
			}
			ch.rows = Owned(ch.rows)
			c.ahead = append(c.ahead, ch)
		}
		ch := c.ahead[i]
		if ch.rows != nil {
			rows, bytes = rows+int64(ch.rows.Len), bytes+ch.rows.Size()
		}
		if ch.whole || rows > most || bytes > aheadBytes {
			return ch.whole && rows <= most, nil
		}
	}
}

// Owned is a copy of rows that outlives their piece.
func Owned(b *batch.Batch) *batch.Batch {
	if b == nil {
		return nil
	}
	all := make([]int32, b.Len)
	for i := range all {
		all[i] = int32(i)
	}
	return b.Select(all)
}
