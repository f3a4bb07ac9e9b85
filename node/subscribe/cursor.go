package subscribe

import (
	"context"

	"weir/node/session"
	"weir/stream/batch"
)

// position records how much a cursor has returned.
type position struct {
	after    int64 // last complete height
	snapshot bool  // the snapshot as of that height has not been completed yet
	rows     int64 // rows already returned of the snapshot or of the next height
}

// cursor returns changes in response to FETCH. Its only essential state is a position, from which
// the changefeed and the read-ahead buffer can be recreated at any time.
type cursor struct {
	form    *resultFormat
	source  Guarded
	node    session.Node
	request Request
	hold    bool
	inTxn   bool // declared in the current explicit transaction

	at    position
	live  *changes       // nil if the changefeed must be reopened at the position
	skip  int64          // rows that the reopened changefeed must still skip
	ahead []*resultChunk // chunks read ahead but not yet returned
	end   error          // error that follows those chunks; io.EOF if UP TO was reached
}

// rewind discards everything that was read beyond the position.
func (c *cursor) rewind() {
	c.close()
	c.live, c.ahead, c.end = nil, nil, nil
}

// dropErased discards the read-ahead buffer if some of its rows may have been erased since. In the
// middle of a height it fails instead, because the position counts rows and would no longer
// identify the same row.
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

// open opens the changefeed at the position, unless it is already open.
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
	c.live, c.skip = c.form.wrap(feed), c.at.rows
	return nil
}

// next returns the next chunk, from the read-ahead buffer if possible.
func (c *cursor) next(ctx context.Context) (*resultChunk, error) {
	if len(c.ahead) > 0 {
		ch := c.ahead[0]
		c.ahead = c.ahead[1:]
		return ch, nil
	}
	return c.read(ctx)
}

// read returns the next chunk of the changefeed.
func (c *cursor) read(ctx context.Context) (*resultChunk, error) {
	if c.end != nil {
		return nil, c.end
	}
	ch, err := c.live.next(ctx)
	if err == nil {
		ch.readAt, err = c.node.Newest(context.WithoutCancel(ctx), 0) // does not block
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

// nextHeightFits reads the next height into the read-ahead buffer, and reports whether it is
// complete and has at most limit rows. The only error that it returns is that of ctx.
func (c *cursor) nextHeightFits(ctx context.Context, limit int64) (bool, error) {
	rows, bytes := int64(0), int64(0)
	short, cancel := context.WithTimeout(ctx, aheadWait)
	defer cancel()
	for i := 0; ; i++ {
		if i == len(c.ahead) {
			ch, err := c.read(short)
			if err != nil {
				return false, ctx.Err() // the next FETCH reports any other error
			}
			ch.rows = Owned(ch.rows)
			c.ahead = append(c.ahead, ch)
		}
		ch := c.ahead[i]
		if ch.rows != nil {
			rows, bytes = rows+int64(ch.rows.Len), bytes+ch.rows.Size()
		}
		if ch.complete || rows > limit || bytes > aheadBytes {
			return ch.complete && rows <= limit, nil
		}
	}
}

// Owned returns a copy of b that remains valid after the next call of Changefeed.Next.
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
