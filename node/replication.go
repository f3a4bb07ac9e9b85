package node

import (
	"context"
	"encoding/binary"
	"fmt"

	"weir/node/commands"
	"weir/node/monitor"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/replication"
	"weir/node/subscribe"
)

// wire answers the connections of PostgreSQL clients.
func (n *assembly) wire(stopping context.Context) pgwire.Backend {
	return commands.Backend{Backend: &replication.Backend{
		Backend: &subscribe.Backend{
			Sessions: n.sessions, Source: n.counted(monitor.PostgreSQL), Stopping: stopping,
		},
		Store: n.store, Changes: n.changes(),
		System: binary.BigEndian.Uint64(n.gen.Domain.GenesisHash[:8]) >> 1,
		Time:   n.blockTime,
		Reader: func(after int64) replication.Reader {
			return n.count.Feed(monitor.PostgreSQL, after)
		},
	}}
}

// blockTime is when a block was made, in microseconds since 1970.
func (n *assembly) blockTime(height int64) (int64, error) {
	b, err := n.chain.LightBlock(height)
	if err != nil {
		return 0, fmt.Errorf("the time of block %d: %w", height, err)
	}
	return b.Time.UnixMicro(), nil
}

var _ pgcatalog.Replicator = (*state)(nil)

// Replication implements pgcatalog.Replicator.
func (s *state) Replication() *pgcatalog.Replication {
	if s.streams == nil {
		return &pgcatalog.Replication{}
	}
	return s.streams.Shown(s.Catalog(), s.Height())
}
