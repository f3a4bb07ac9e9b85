package node

import (
	"sync"

	"weir/node/changefeed"
	"weir/node/subscribe"
)

// feeds holds the changefeed source, which is created on first use. All endpoints of a node use the
// same source, so that subscribers share their reads.
type feeds struct {
	once   sync.Once
	source *changefeed.Source
}

// changes returns the node's changefeed source.
func (n *assembly) changes() subscribe.Source {
	n.feeds.once.Do(func() {
		n.feeds.source = changefeed.New(n.app, n.hub)
		n.feeds.source.Memory = &n.sessions.Queries.Pool
	})
	return n.feeds.source
}
