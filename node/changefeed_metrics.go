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
func (c meteredSource) Open(
	ctx context.Context, r subscribe.Request,
) (subscribe.Changefeed, error) {
	f, err := c.Source.Open(ctx, r)
	if err != nil {
		return nil, err
	}
	return &meteredFeed{f, c.count.Feed(c.endpoint, r.After)}, nil
}

type meteredFeed struct {
	subscribe.Changefeed
	reader *monitor.Feed
}

// Next implements subscribe.Changefeed.
func (f *meteredFeed) Next(ctx context.Context) (*subscribe.Chunk, error) {
	p, err := f.Changefeed.Next(ctx)
	switch {
	case err == nil && p.Complete:
		f.reader.At(p.Height)
	case errors.Is(err, io.EOF):
		f.reader.End("complete")
	case err != nil && ctx.Err() == nil:
		f.reader.End("refused") // the relation was dropped, or the required history was pruned
	}
	return p, err
}

// Close implements subscribe.Changefeed.
func (f *meteredFeed) Close() {
	f.Changefeed.Close()
	f.reader.End("client")
}
