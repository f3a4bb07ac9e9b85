package subscribe

import (
	"context"
	"time"

	"weir/stream/batch"
)

// Paced tells a reader in good time, and not too often, that nothing has changed: middle boxes cut
// connections that are silent, and a reader's place has to move on.
//
// Beyond the pieces of the feed there is one without rows for each IdleWait: whole, for the height
// of the last whole one. Before there is any it is not whole.
func Paced(f Feed) Feed { return &paced{Feed: f, first: true, last: time.Now()} }

type paced struct {
	Feed
	first bool      // no whole piece has come
	part  bool      // the last piece with rows was not whole
	at    int64     // height of the last piece
	last  time.Time // when the reader has last heard something
}

// Next implements Feed.
func (f *paced) Next(ctx context.Context) (*Piece, error) {
	for {
		short, cancel := context.WithDeadline(ctx, f.last.Add(IdleWait))
		p, err := f.Feed.Next(short)
		late := err != nil && short.Err() != nil && ctx.Err() == nil
		cancel()
		if err != nil && !late {
			return nil, err
		}
		now := time.Now()
		if late {
			f.last = now
			return &Piece{Height: f.at, Rows: &batch.Batch{}, Whole: !f.first && !f.part}, nil
		}
		empty := (p.Rows == nil || p.Rows.Len == 0) && p.Warnings == nil
		said := empty && p.Whole && !f.first && !f.part && now.Sub(f.last) < IdleWait
		f.at, f.part, f.first = p.Height, !p.Whole, f.first && !p.Whole
		if !said {
			f.last = now
			return p, nil
		}
	}
}
