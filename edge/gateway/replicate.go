package gateway

import (
	"context"
	"fmt"
	"strings"

	"weir/client"
	"weir/edge/settings"
	"weir/edge/source"
)

// addReplicationFlow adds the single flow of a source that replicates the tables of a database.
func (in *input) addReplicationFlow() error {
	s := in.settings
	network, _ := in.g.Settings.Relation(s.To[0])
	for _, to := range s.To {
		if at, _ := in.g.Settings.Relation(to); at != network {
			return fmt.Errorf("the targets are in two networks, %q and %q: use a source for each", network,
				at)
		}
	}
	f, err := in.newFlow(s.To[0], "", nil, nil)
	if err == nil {
		f.to = strings.Join(s.To, ", ")
		in.flows = append(in.flows, f)
	}
	return err
}

// tables returns the names of the source's target relations, without the network.
func (in *input) tables() []string {
	out := make([]string, len(in.settings.To))
	for i, to := range in.settings.To {
		_, out[i] = in.g.Settings.Relation(to)
	}
	return out
}

// replicate is the counterpart of attempt for a replication source, which writes to the network
// itself.
func (f *flow) replicate(ctx context.Context, writer client.WriterConfig) error {
	writer.Relation, writer.Acknowledged = "", nil
	return f.in.source.Replicate(ctx, source.Destination{
		Client: f.in.g.clients[f.network], Writer: writer, Relations: f.in.tables(),
		Create: f.in.settings.Create, Wait: f.in.wait(),
		Committed: func(rows int) {
			f.setState(nil)
			f.rows.Add(int64(rows))
		},
	})
}

// checkReplicationSettings rejects settings that do not apply to a replication source, or that
// apply only to one.
func checkReplicationSettings(s *settings.Source, replicates bool) error {
	switch {
	case !replicates && s.Create:
		return fmt.Errorf("create applies only to database sources")
	case replicates && (s.Frame != "" || s.Match != "" || s.Time != "" || s.ID != "" || s.Gaps != "" ||
		len(s.Serve) > 0 || s.Record != "" || s.Route != nil ||
		s.OnConflict == settings.OnConflictRefuse || s.Bad == settings.BadAside || s.Connector != ""):
		return fmt.Errorf("a database source accepts only the settings to, create, key and wait")
	case replicates && len(s.To) == 0:
		return fmt.Errorf("the source has no target: add to = [\"*\"] for all tables")
	}
	return nil
}
