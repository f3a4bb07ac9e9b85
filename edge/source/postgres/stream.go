package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/stream/row"
	"weir/stream/value"
)

// statusInterval is how often the confirmed LSN is reported to the server, which closes a
// connection that is silent for a minute.
const statusInterval = 10 * time.Second

// stream applies changes from the slot until an error occurs.
func (s *session) stream(ctx context.Context, conn *pgconn.PgConn) error {
	err := pglogrepl.StartReplication(ctx, conn, s.slot, 0, pglogrepl.StartReplicationOptions{
		Mode: pglogrepl.LogicalReplication,
		PluginArgs: []string{
			"proto_version '1'", "publication_names " + literal(ident(s.publication)),
		},
	})
	if err != nil {
		return fmt.Errorf("read slot %s: %w", s.slot, explain(err))
	}
	for lastStatus := time.Now(); ; {
		if len(s.done.touched) > 0 && time.Since(s.first) >= s.dest.Wait {
			if err := s.send(ctx); err != nil {
				return err
			}
			lastStatus = time.Time{}
		}
		if time.Since(lastStatus) >= statusInterval {
			lastStatus = time.Now()
			err := pglogrepl.SendStandbyStatusUpdate(ctx, conn,
				pglogrepl.StandbyStatusUpdate{WALWritePosition: s.confirmed})
			if err != nil {
				return err
			}
		}
		until := lastStatus.Add(statusInterval)
		if at := s.first.Add(s.dest.Wait); len(s.done.touched) > 0 && at.Before(until) {
			until = at
		}
		data, err := receive(ctx, conn, until)
		if err != nil {
			return err
		}
		if len(data) == 0 {
			continue
		}
		if data[0] == pglogrepl.PrimaryKeepaliveMessageByteID {
			if err := s.handleKeepalive(data[1:], &lastStatus); err != nil {
				return err
			}
			continue
		}
		if err := s.handleMessage(ctx, data[1:]); err != nil {
			return err
		}
	}
}

// receive returns the payload of the next message, or nil if none arrives before the deadline.
func receive(ctx context.Context, conn *pgconn.PgConn, until time.Time) ([]byte, error) {
	waiting, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	message, err := conn.ReceiveMessage(waiting)
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case pgconn.Timeout(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	switch m := message.(type) {
	case *pgproto3.CopyData:
		return m.Data, nil
	case *pgproto3.ErrorResponse:
		return nil, explain(pgconn.ErrorResponseToPgError(m))
	case *pgproto3.CopyDone:
		return nil, errors.New("the server has ended the replication")
	}
	return nil, nil
}

// handleKeepalive processes a keepalive message. If no changes are pending, it confirms the
// server's WAL position, so that the server can recycle the WAL up to there.
func (s *session) handleKeepalive(data []byte, lastStatus *time.Time) error {
	m, err := pglogrepl.ParsePrimaryKeepaliveMessage(data)
	if err != nil {
		return err
	}
	if len(s.done.touched) == 0 && s.final == 0 {
		s.confirmed = max(s.confirmed, m.ServerWALEnd)
	}
	if m.ReplyRequested {
		*lastStatus = time.Time{}
	}
	return nil
}

// handleMessage processes one logical replication message.
func (s *session) handleMessage(ctx context.Context, data []byte) error {
	x, err := pglogrepl.ParseXLogData(data)
	if err != nil {
		return err
	}
	message, err := pglogrepl.Parse(x.WALData)
	if err != nil {
		return fmt.Errorf("read a change: %w", err)
	}
	switch m := message.(type) {
	case *pglogrepl.BeginMessage:
		s.begin(m.FinalLSN)
	case *pglogrepl.CommitMessage:
		err = s.commit(ctx, m.TransactionEndLSN)
		s.final = 0
	case *pglogrepl.RelationMessage:
		err = s.relation(m)
	case *pglogrepl.InsertMessage:
		err = s.put(ctx, m.RelationID, m.Tuple, nil, false)
	case *pglogrepl.UpdateMessage:
		oldComplete := m.OldTupleType == pglogrepl.UpdateMessageTupleTypeOld
		err = s.put(ctx, m.RelationID, m.NewTuple, m.OldTuple, oldComplete)
	case *pglogrepl.DeleteMessage:
		err = s.remove(ctx, m.RelationID, m.OldTuple)
	case *pglogrepl.TruncateMessage:
		for _, id := range m.RelationIDs {
			if err = s.truncate(ctx, id); err != nil {
				break
			}
		}
	}
	return err
}

// table returns the table with the given OID, or nil if it is not replicated.
func (s *session) table(id uint32) *table {
	i := slices.IndexFunc(s.tables, func(t *table) bool { return t.oid == id })
	if i < 0 {
		return nil
	}
	return s.tables[i]
}

// relation processes a Relation message, which describes the columns of the changes that follow.
func (s *session) relation(m *pglogrepl.RelationMessage) error {
	t := s.table(m.RelationID)
	if t == nil {
		name := ident(m.Namespace) + "." + ident(m.RelationName)
		if slices.ContainsFunc(s.tables, func(t *table) bool { return t.sql == name }) {
			return fmt.Errorf("table %s was dropped and recreated: it will be copied again", name)
		}
		return nil
	}
	columns := make([]string, len(m.Columns))
	for i, c := range m.Columns {
		columns[i] = c.Name
	}
	return t.match(columns)
}

// put processes an insert or update. old is the previous row if the server sent it, as it does when
// the key changes. It holds only the key, unless oldComplete is set.
func (s *session) put(
	ctx context.Context, id uint32, tuple, old *pglogrepl.TupleData, oldComplete bool,
) error {
	t := s.table(id)
	if t == nil || s.alreadyApplied(t) {
		return nil
	}
	values := old
	if !oldComplete {
		values = nil
	}
	vals, missing, err := t.tuple(tuple, values)
	if err != nil {
		return err
	}
	if missing == nil {
		if err := t.checkSize(vals); err != nil {
			return err
		}
	}
	base := vals
	if old != nil {
		if base, _, err = t.tuple(old, nil); err != nil {
			return err
		}
	}
	s.open.add(change{t: t, op: row.OpUpsert, vals: vals, missing: missing, base: base})
	if old != nil && t.id(base) != t.id(vals) {
		s.open.add(change{t: t, op: row.OpDelete, vals: base})
	}
	return s.endMessage(ctx, t)
}

func (s *session) remove(ctx context.Context, id uint32, old *pglogrepl.TupleData) error {
	t := s.table(id)
	if t == nil || s.alreadyApplied(t) {
		return nil
	}
	vals, _, err := t.tuple(old, nil)
	if err != nil {
		return err
	}
	s.open.add(change{t: t, op: row.OpDelete, vals: t.onlyKey(vals)})
	return s.endMessage(ctx, t)
}

// onlyKey returns a copy of a row in which all but the key columns are NULL.
func (t *table) onlyKey(vals []value.Datum) []value.Datum {
	out := make([]value.Datum, len(vals))
	for _, k := range t.schema.Relation.Key {
		out[k] = vals[k]
	}
	return out
}

// truncate deletes all rows of a table, both those in the network and those that the current
// transaction has added.
func (s *session) truncate(ctx context.Context, id uint32) error {
	t := s.table(id)
	if t == nil || s.alreadyApplied(t) {
		return nil
	}
	if err := s.send(ctx); err != nil {
		return err
	}
	for _, c := range slices.Clone(s.open.changes) {
		if c.t == t && c.op != row.OpDelete {
			s.open.add(change{t: t, op: row.OpDelete, vals: t.onlyKey(c.vals)})
		}
		if err := s.flushIfFull(ctx); err != nil {
			return err
		}
	}
	existing := &tableCursor{s: s, t: t}
	for {
		vals, err := existing.peek(ctx)
		if err != nil {
			return err
		}
		if vals == nil {
			break
		}
		existing.next()
		s.open.add(change{t: t, op: row.OpDelete, vals: t.onlyKey(vals)})
		if err := s.flushIfFull(ctx); err != nil {
			return err
		}
	}
	return s.endMessage(ctx, t)
}
