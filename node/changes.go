package node

import (
	"sync"

	"weir/node/changefeed"
	"weir/node/subscribe"
)

// feeds are where all doors of a node get the changes of relations from: readers share what they
// read.
type feeds struct {
	once   sync.Once
	source *changefeed.Source
}

// changes is the source of change feeds.
func (n *assembly) changes() subscribe.Source {
	n.feeds.once.Do(func() { n.feeds.source = changefeed.New(n.app, n.hub) })
	return n.feeds.source
}
