package node

import (
	"context"
	"errors"
	"io"

	"weir/node/monitor"
	"weir/node/subscribe"
)

// meteredSource wraps a changefeed source and reports its subscribers in the metrics of one
// endpoint.
type meteredSource struct {
	subscribe.Source
	count    *nodeMetrics
	endpoint string
}

// meteredSource returns the changefeed source for an endpoint.
func (n *assembly) meteredSource(endpoint string) subscribe.Source {
	return meteredSource{n.changes(), n.count, endpoint}
}

// Open implements subscribe.Source.
func (c meteredSource) Open(ctx context.Context, r subscribe.Request) (subscribe.Feed, error) {
	f, err := c.Source.Open(ctx, r)
	if err != nil {
		return nil, err
	}
	return &meteredFeed{f, c.count.Feed(c.endpoint, r.After)}, nil
}

type meteredFeed struct {
	subscribe.Feed
	reader *monitor.Feed
}

// Next implements subscribe.Feed.
func (f *meteredFeed) Next(ctx context.Context) (*subscribe.Piece, error) {
	p, err := f.Feed.Next(ctx)
	switch {
	case err == nil && p.Whole:
		f.reader.At(p.Height)
	case errors.Is(err, io.EOF):
		f.reader.End("complete")
	case err != nil && ctx.Err() == nil:
		f.reader.End("refused") // the relation was dropped, or the required history was pruned
	}
	return p, err
}

// Close implements subscribe.Feed.
func (f *meteredFeed) Close() {
	f.Feed.Close()
	f.reader.End("client")
}
