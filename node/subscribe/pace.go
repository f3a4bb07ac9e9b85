package subscribe

import (
	"context"
	"time"

	"weir/stream/batch"
)

// Paced wraps a changefeed so that it reports progress regularly, but not too often, while nothing
// changes. Proxies close silent connections, and the subscriber's position needs to advance.
//
// After each IdleWait without output, it returns an empty chunk at the height of the previous
// chunk. That chunk is marked complete only if the previous chunk was.
func Paced(f Changefeed) Changefeed { return &paced{Changefeed: f, first: true, last: time.Now()} }

type paced struct {
	Changefeed
	first   bool      // no complete chunk has been read yet
	partial bool      // the last chunk did not complete its height
	at      int64     // height of the last chunk
	columns *Columns  // of the last chunk
	last    time.Time // when a chunk was last returned
}

// Next implements Changefeed.
func (f *paced) Next(ctx context.Context) (*Chunk, error) {
	for {
		short, cancel := context.WithDeadline(ctx, f.last.Add(IdleWait))
		p, err := f.Changefeed.Next(short)
		late := err != nil && short.Err() != nil && ctx.Err() == nil
		cancel()
		if err != nil && !late {
			return nil, err
		}
		now := time.Now()
		if late {
			f.last = now
			return &Chunk{
				Height: f.at, Rows: &batch.Batch{}, Complete: !f.first && !f.partial, Columns: f.columns,
			}, nil
		}
		f.columns = p.Columns
		empty := (p.Rows == nil || p.Rows.Len == 0) && p.Warnings == nil
		redundant := empty && p.Complete && !f.first && !f.partial && now.Sub(f.last) < IdleWait
		f.at, f.partial, f.first = p.Height, !p.Complete, f.first && !p.Complete
		if !redundant {
			f.last = now
			return p, nil
		}
	}
}
