package postgres

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/stream/row"
	"weir/stream/value"
)

// copy copies all tables that have not been copied yet, from a single snapshot.
func (s *session) copy(ctx context.Context) error {
	tables := slices.DeleteFunc(slices.Clone(s.tables), (*table).copied)
	if len(tables) == 0 {
		return nil
	}
	conn, err := s.connect(ctx, true)
	if err != nil {
		return explain(err)
	}
	defer conn.Close(context.WithoutCancel(ctx)) // also drops the temporary slot
	if _, err := query(ctx, conn, "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"); err != nil {
		return err
	}
	slot := fmt.Sprintf("weir_copy_%d", conn.PID())
	at, err := pglogrepl.CreateReplicationSlot(ctx, conn, slot, "pgoutput",
		pglogrepl.CreateReplicationSlotOptions{Temporary: true, SnapshotAction: "USE_SNAPSHOT"})
	if err != nil {
		return explain(err)
	}
	lsn, err := pglogrepl.ParseLSN(at.ConsistentPoint)
	if err != nil {
		return fmt.Errorf("read the LSN of the snapshot: %w", err)
	}
	for _, t := range tables {
		if err := s.copyTable(ctx, conn, t, lsn); err != nil {
			return fmt.Errorf("copy table %s: %w", t.name, err)
		}
	}
	return nil
}

// copyTable copies one table. If the network's table already has rows, it writes only the
// differences.
func (s *session) copyTable(
	ctx context.Context, conn *pgconn.PgConn, t *table, lsn pglogrepl.LSN,
) error {
	// A table that is rewritten after the snapshot looks empty in it. The lock prevents that from now
	// on, and the layout shows whether it has happened. The savepoint releases the lock.
	_, err := query(ctx, conn, "SAVEPOINT copy; SELECT FROM "+t.from()+" LIMIT 0")
	if changed := s.checkLayouts(ctx, []*table{t}); changed != nil || err != nil {
		return cmp.Or(changed, err)
	}
	t.position.Next, t.position.Rows, t.position.Mark = 0, 0, t.mark()
	if err := t.w.WritePosition(t.position); err != nil {
		return err
	}
	merge, err := s.hasRows(ctx, t)
	if err != nil {
		return err
	}
	to := &copier{t: t, cols: t.schema.NewColumns(client.DefaultBatchRows)}
	if merge || !t.unique { // merging also finds duplicate keys
		err = s.merge(ctx, conn, t, to.put)
	} else {
		err = t.scan(ctx, conn, "", func(vals []value.Datum) error { return to.put(vals, nil) })
	}
	if err == nil {
		err = to.write()
	}
	if err != nil {
		return err
	}
	if _, err := query(ctx, conn, "ROLLBACK TO copy; RELEASE copy"); err != nil {
		return err
	}
	t.position.Next = int64(lsn)
	if err := t.writePosition(); err != nil {
		return err
	}
	s.dest.Committed(to.changed)
	s.log("copied table %s: %d rows, %d changes", t.name, to.rows, to.changed)
	return nil
}

// copier writes the rows of a snapshot that differ from the network's table.
type copier struct {
	t       *table
	ops     []row.Op
	cols    []*value.Vec
	bytes   int
	rows    int
	changed int
}

// put processes the rows that the database and the network have for one key. Either may be nil.
func (c *copier) put(vals, old []value.Datum) error {
	if vals == nil {
		return c.change(row.OpDelete, c.t.onlyKey(old))
	}
	if c.rows++; old != nil && c.t.encode(old) == c.t.encode(vals) {
		return nil
	}
	if err := c.t.checkRow(vals); err != nil {
		return err
	}
	return c.change(row.OpUpsert, vals)
}

func (c *copier) change(op row.Op, vals []value.Datum) error {
	c.ops = append(c.ops, op)
	for i, col := range c.cols {
		col.AppendDatum(vals[i])
		c.bytes += len(vals[i].S)
	}
	c.changed++
	if len(c.ops) < c.t.w.Fitting(client.DefaultBatchRows) && c.bytes < maxBatchBytes {
		return nil
	}
	return c.write()
}

func (c *copier) write() error {
	if len(c.ops) == 0 {
		return nil
	}
	err := c.t.w.ChangeAt(c.ops, c.cols,
		func(int) (client.Position, error) { return c.t.position, nil })
	for _, col := range c.cols {
		col.Reset()
	}
	c.ops, c.bytes = c.ops[:0], 0
	return err
}
