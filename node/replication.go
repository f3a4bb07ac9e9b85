package node

import (
	"context"
	"encoding/binary"
	"fmt"

	"weir/node/commands"
	"weir/node/dispatch"
	"weir/node/monitor"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/replication"
	"weir/node/subscribe"
)

// wire returns the backend for PostgreSQL connections.
func (n *assembly) wire(stopping context.Context) pgwire.Backend {
	extensions := []dispatch.Extension{
		commands.Extension{Trace: n.backend().explainRow, AddColumns: n.relay.AddColumns},
		&replication.Extension{
			Store: n.store, Changes: n.changes(),
			System: binary.BigEndian.Uint64(n.gen.Domain.GenesisHash[:8]) >> 1,
			Time:   n.blockTime,
			Reader: func(after int64) replication.Reader {
				return n.count.Feed(monitor.PostgreSQL, after)
			},
		},
		subscribe.Extension{Source: n.meteredSource(monitor.PostgreSQL)},
	}
	return &dispatch.Backend{Sessions: n.sessions, Stopping: stopping, Extensions: extensions}
}

// blockTime returns the timestamp of a block in microseconds since the Unix epoch.
func (n *assembly) blockTime(height int64) (int64, error) {
	if n.private != nil {
		return n.private.chain.BlockTime(height)
	}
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
