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

	"weir/internal/sqlquote"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// statusInterval is how often the confirmed LSN is reported to the server, which closes a
	// connection that is silent for a minute.
	statusInterval = 10 * time.Second
	// pollInterval is the longest time for which the source waits for a message.
	pollInterval = 200 * time.Millisecond
)

// stream applies changes from the slot until an error occurs.
func (s *session) stream(ctx context.Context, conn *pgconn.PgConn) error {
	if err := s.startReplication(ctx, conn); err != nil {
		return err
	}
	var reported pglogrepl.LSN
	for lastStatus, nextCheck := time.Now(), time.Now().Add(checkInterval); ; {
		if len(s.done.touched) > 0 && time.Since(s.first) >= s.dest.Wait {
			if err := s.send(ctx); err != nil {
				return err
			}
		}
		if began := time.Now(); began.After(nextCheck) {
			if err := s.checkLayouts(ctx, slices.Concat(s.tables, s.unusable)); err != nil {
				return err
			}
			if err := s.checkReplicas(ctx); err != nil {
				return err
			}
			nextCheck = time.Now().Add(max(checkInterval, 10*time.Since(began)))
		}
		if age := time.Since(lastStatus); age >= statusInterval ||
			age >= pollInterval && s.confirmed != reported {
			lastStatus, reported = time.Now(), s.confirmed
			err := pglogrepl.SendStandbyStatusUpdate(ctx, conn,
				pglogrepl.StandbyStatusUpdate{WALWritePosition: s.confirmed})
			if err != nil {
				return err
			}
		}
		until := time.Now().Add(pollInterval)
		if at := s.first.Add(s.dest.Wait); len(s.done.touched) > 0 && at.Before(until) {
			until = at
		}
		data, err := receive(ctx, conn, until)
		switch {
		case err != nil || len(data) == 0:
		case data[0] == pglogrepl.PrimaryKeepaliveMessageByteID:
			err = s.handleKeepalive(data[1:], &lastStatus)
		default:
			err = s.handleMessage(ctx, data[1:])
		}
		if err != nil {
			return err
		}
	}
}

// startReplication starts at the oldest position of any table. The server must not decode earlier
// transactions, since the publication may not have existed then.
func (s *session) startReplication(ctx context.Context, conn *pgconn.PgConn) error {
	start := s.tables[0].position.Next
	s.relations = map[uint32]*relation{}
	for _, t := range s.tables {
		start = min(start, t.position.Next)
		if t.partitioned && s.cachesMembership() {
			s.reconnectAt = append(s.reconnectAt, t.position.Next)
		}
		s.relations[t.oid] = &relation{t: t}
		for oid := range t.layout.Leaves {
			s.relations[oid] = &relation{t: t}
		}
	}
	err := pglogrepl.StartReplication(ctx, conn, s.slot, pglogrepl.LSN(max(start, s.resumeAt)),
		pglogrepl.StartReplicationOptions{
			Mode: pglogrepl.LogicalReplication,
			PluginArgs: []string{
				"proto_version '1'",
				"publication_names " + sqlquote.Literal(sqlquote.Ident(s.publicationName())),
			},
		})
	if err != nil {
		return fmt.Errorf("read slot %s: %w", s.slot, explain(err))
	}
	s.dest.Committed(0) // clears the error that the gateway's status shows
	return nil
}

// cachesMembership reports whether the server decides only once per connection whether a relation
// is published. Before PostgreSQL 15, attaching or detaching it does not change that decision.
func (s *session) cachesMembership() bool { return majorVersion(s.conn) < 15 }

// reconnectIfStale ends the session before a transaction that is newer than the copy of a
// partitioned table, if the connection has decoded older ones, in which its partitions may have
// been different.
func (s *session) reconnectIfStale(ctx context.Context, final pglogrepl.LSN) error {
	previous := int64(s.decoded)
	s.decoded = final
	if previous == 0 || !slices.ContainsFunc(s.reconnectAt, func(at int64) bool {
		return previous < at && at <= int64(final)
	}) {
		return nil
	}
	if err := s.send(ctx); err != nil {
		return err
	}
	s.resumeAt = int64(final)
	return errRestart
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
		err = s.reconnectIfStale(ctx, m.FinalLSN)
		s.decodedXID = m.Xid
		s.begin(m.FinalLSN)
	case *pglogrepl.CommitMessage:
		err = s.commit(ctx, m.TransactionEndLSN)
		s.final = 0
	case *pglogrepl.RelationMessage:
		err = s.describeRelation(m)
	case *pglogrepl.InsertMessage:
		err = s.insert(ctx, m)
	case *pglogrepl.UpdateMessage:
		err = s.apply(ctx, m.RelationID, m.OldTuple, m.NewTuple)
	case *pglogrepl.DeleteMessage:
		err = s.apply(ctx, m.RelationID, m.OldTuple, nil)
	case *pglogrepl.TruncateMessage:
		for _, id := range m.RelationIDs {
			if err = s.truncate(ctx, id); err != nil {
				break
			}
		}
	}
	return err
}

// relation is a table or partition whose changes the server sends.
type relation struct {
	t *table
	// fields has the index in a message of each of the table's columns, or -1 if it is not sent.
	fields []int
}

// describeRelation processes a Relation message, which describes the changes that follow. They must
// have the columns that the table has now, and a replica identity that includes its key.
func (s *session) describeRelation(m *pglogrepl.RelationMessage) error {
	r := s.relations[m.RelationID]
	if r == nil {
		return nil
	}
	t, fits := r.t, true
	isRoot := t.partitioned && m.RelationID == t.oid // only partitions have an identity
	r.fields = make([]int, len(t.columns))
	for i, c := range t.columns {
		r.fields[i] = slices.IndexFunc(m.Columns, func(f *pglogrepl.RelationMessageColumn) bool {
			return f.Name == c.Name && f.DataType == c.TypeOID && f.TypeModifier == c.Modifier &&
				(f.Flags&identityFlag != 0 || isRoot || !t.needsOldValue(c))
		})
		fits = fits && (r.fields[i] >= 0 || c.generated())
	}
	if !fits && int64(s.final) >= t.position.Next {
		return s.recompare(fmt.Errorf("table %s was changed while it had other columns or another "+
			"replica identity", t.name), t)
	}
	return nil
}

// identityFlag marks the columns of a Relation message that are part of the replica identity.
const identityFlag = 1

// insert processes an insert. An update that moves a row into the publication's row filter arrives
// as one, but without its unchanged TOAST values, which no replicated row can supply.
func (s *session) insert(ctx context.Context, m *pglogrepl.InsertMessage) error {
	if r := s.relations[m.RelationID]; r != nil && int64(s.final) >= r.t.position.Next {
		for i, f := range m.Tuple.Columns {
			if f.DataType == pglogrepl.TupleDataTypeToast && slices.Contains(r.fields, i) {
				return s.recompare(errors.New("a row has entered the row filter without a large value"), r.t)
			}
		}
	}
	return s.apply(ctx, m.RelationID, nil, m.Tuple)
}

// apply processes an insert, update or delete. before is the replica identity of the previous row
// if the server sent it, as it does when the identity changes. after is nil for a delete.
func (s *session) apply(ctx context.Context, id uint32, before, after *pglogrepl.TupleData) error {
	r := s.relations[id]
	if r == nil || s.alreadyApplied(r.t) {
		return nil
	}
	t := r.t
	old, _, err := r.parse(before, nil)
	if err != nil {
		return s.recompare(err, t)
	}
	vals, missing, err := r.parse(after, before)
	if err != nil {
		return s.recompare(err, t)
	}
	if !t.unique {
		return s.collect(t, old, vals)
	}
	if vals != nil {
		c := &change{t: t, op: row.OpUpsert, vals: vals, missing: missing, base: old}
		if old == nil {
			c.base = vals
		}
		s.add(c)
	}
	if old != nil && (vals == nil || t.id(old) != t.id(vals)) {
		s.add(&change{t: t, op: row.OpDelete, vals: t.onlyKey(old)})
	}
	return s.endMessage(ctx, t)
}

// parse converts a row of a message, and returns nil if there is none. missing lists the unchanged
// TOAST columns that PostgreSQL omitted and that old does not supply either.
func (r *relation) parse(tuple, old *pglogrepl.TupleData) (
	vals []value.Datum, missing []int, err error,
) {
	if tuple == nil {
		return nil, nil, nil
	}
	t := r.t
	texts := make([][]byte, len(t.columns))
	for i, c := range t.columns {
		if c.generated() {
			continue
		}
		if r.fields == nil || r.fields[i] < 0 || r.fields[i] >= len(tuple.Columns) {
			return nil, nil, fmt.Errorf("a change of table %s lacks column %s", t.name, c.Name)
		}
		f := tuple.Columns[r.fields[i]]
		// An unchanged TOAST value is never NULL, so a NULL in old is outside the replica identity.
		if f.DataType == pglogrepl.TupleDataTypeToast && old != nil &&
			old.Columns[r.fields[i]].DataType == pglogrepl.TupleDataTypeText {
			f = old.Columns[r.fields[i]]
		}
		switch {
		case f.DataType == pglogrepl.TupleDataTypeText:
			texts[i] = append([]byte{}, f.Data...) // not nil, even if empty
		case c.inKey:
			return nil, nil, fmt.Errorf("a change of table %s has no value for key column %s", t.name,
				c.Name)
		case f.DataType == pglogrepl.TupleDataTypeToast:
			missing = append(missing, c.at)
		}
	}
	vals, err = t.parseRow(texts)
	return vals, missing, err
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
	r := s.relations[id]
	if r == nil || s.alreadyApplied(r.t) {
		return nil
	}
	t := r.t
	if t.partitioned || !t.unique {
		return s.recompare(fmt.Errorf("table %s was truncated", t.name), t)
	}
	if err := s.send(ctx); err != nil {
		return err
	}
	for _, c := range slices.Clone(s.open.changes) {
		if c.t == t && c.op != row.OpDelete {
			s.add(&change{t: t, op: row.OpDelete, vals: t.onlyKey(c.vals)})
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
		s.add(&change{t: t, op: row.OpDelete, vals: t.onlyKey(vals)})
		if err := s.flushIfFull(ctx); err != nil {
			return err
		}
	}
	return s.endMessage(ctx, t)
}
