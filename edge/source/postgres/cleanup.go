package postgres

import (
	"context"
	"fmt"

	"weir/edge/source"
	"weir/internal/sqlquote"
)

// cleanup implements source.Instance.Cleanup. Sources with the same name share their publication
// and event trigger across networks, so these are dropped only with the last slot.
func (f *replicator) cleanup(
	ctx context.Context, dest source.Destination, allNetworks bool,
) (removed []string, err error) {
	s := &session{replicator: f, dest: dest}
	if !allNetworks {
		if err := s.identifyNetwork(ctx); err != nil {
			return nil, fmt.Errorf("%w. If the network no longer exists, use --all-networks", err)
		}
	}
	if s.conn, err = f.connect(ctx, false); err != nil {
		return nil, err
	}
	defer s.conn.Close(context.WithoutCancel(ctx))
	slots, err := query(ctx, s.conn, "SELECT slot_name FROM pg_replication_slots WHERE database = "+
		"current_database() AND slot_name ~ "+sqlquote.Literal("^"+f.ownName()+"_[0-9a-f]{8}$")+
		" ORDER BY 1")
	if err != nil {
		return nil, fmt.Errorf("read the slots: %w", err)
	}
	own, other := s.slot, ""
	for _, r := range slots {
		if s.slot = string(r[0]); !allNetworks && s.slot != own {
			other = s.slot
			continue
		}
		if _, err := s.awaitSlot(ctx); err != nil {
			return removed, err
		}
		_, err := query(ctx, s.conn, "SELECT pg_drop_replication_slot("+sqlquote.Literal(s.slot)+")")
		if err != nil {
			return removed, explain(err)
		}
		removed = append(removed, "replication slot "+s.slot)
	}
	if other != "" {
		f.log("slot %s belongs to another network, so it and the publication remain; --all-networks "+
			"removes them", other)
		return removed, nil
	}
	more, err := s.dropOwnObjects(ctx)
	return append(removed, more...), err
}

// dropOwnObjects drops the publication and the event trigger, and returns those that existed.
func (s *session) dropOwnObjects(ctx context.Context) (removed []string, err error) {
	name := s.ownName()
	for _, o := range []struct{ kind, exists, drop string }{
		{"publication", "pg_publication WHERE pubname = %s", "DROP PUBLICATION %s"},
		{
			"event trigger and schema", "pg_event_trigger WHERE evtname = %s",
			"DROP EVENT TRIGGER %[1]s; DROP FUNCTION %[1]s.guard(); DROP SCHEMA %[1]s",
		},
	} {
		rows, err := query(ctx, s.conn, "SELECT 1 FROM "+fmt.Sprintf(o.exists, sqlquote.Literal(name)))
		if err != nil {
			return removed, err
		}
		if len(rows) == 0 || o.kind == "publication" && s.publication == name { // the user's own
			continue
		}
		drop := fmt.Sprintf(o.drop, sqlquote.Ident(name))
		if _, err := query(ctx, s.conn, drop); err != nil {
			return removed, fmt.Errorf("%w. Its owner has to run: %s", err, drop)
		}
		removed = append(removed, o.kind+" "+name)
	}
	return removed, nil
}
