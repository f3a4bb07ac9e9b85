package node

import (
	"context"
	"errors"
	"io"

	"weir/node/monitor"
	"weir/node/subscribe"
)

// counted is the source of change feeds, whose readers stand in the metrics of a door.
type counted struct {
	subscribe.Source
	count *counts
	door  string
}

// counted is the source of a door.
func (n *assembly) counted(door string) subscribe.Source {
	return counted{n.changes(), n.count, door}
}

// Open implements subscribe.Source.
func (c counted) Open(ctx context.Context, r subscribe.Request) (subscribe.Feed, error) {
	f, err := c.Source.Open(ctx, r)
	if err != nil {
		return nil, err
	}
	return &countedFeed{f, c.count.Feed(c.door, r.After)}, nil
}

type countedFeed struct {
	subscribe.Feed
	reader *monitor.Feed
}

// Next implements subscribe.Feed.
func (f *countedFeed) Next(ctx context.Context) (*subscribe.Piece, error) {
	p, err := f.Feed.Next(ctx)
	switch {
	case err == nil && p.Whole:
		f.reader.At(p.Height)
	case errors.Is(err, io.EOF):
		f.reader.End("complete")
	case err != nil && ctx.Err() == nil:
		f.reader.End("refused") // its relation is gone, or the past that it needs
	}
	return p, err
}

// Close implements subscribe.Feed.
func (f *countedFeed) Close() {
	f.Feed.Close()
	f.reader.End("client")
}
