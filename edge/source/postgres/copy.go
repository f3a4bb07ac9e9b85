package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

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
	at, err := pglogrepl.CreateReplicationSlot(ctx, conn, s.slot+"_copy", "pgoutput",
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
	existing, err := s.queryAtLeast(ctx, t.w.Height(), "SELECT 1 FROM "+relationSQL(t.name)+" LIMIT 1")
	if err != nil {
		return err
	}
	compare := len(existing.Rows) > 0
	if compare && !t.hasPosition && !s.recopy {
		return errors.New("the network's table has rows that did not come from here. To replace them " +
			"by those of the database, and delete what it does not have, add the option recopy to the " +
			"address")
	}
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = c.name
	}
	if err := t.match(names); err != nil {
		return err
	}
	t.position.Next, t.position.Rows, t.position.Mark = 0, 0, t.mark()
	if err := t.w.WritePosition(t.position); err != nil {
		return err
	}
	to := &copier{t: t, cols: t.schema.NewColumns(client.DefaultBatchRows)}
	if compare {
		to.old = &tableCursor{s: s, t: t}
	}
	results := conn.Exec(ctx, t.snapshotQuery(compare))
	defer results.Close()
	for results.NextResult() {
		rows := results.ResultReader()
		for rows.NextRow() {
			vals, err := t.row(rows.Values())
			if err == nil {
				err = to.put(ctx, vals)
			}
			if err != nil {
				return err
			}
		}
	}
	if err := results.Close(); err != nil {
		return err
	}
	if err := to.end(ctx); err != nil {
		return err
	}
	t.position.Next, t.position.Rows = int64(lsn), 0
	if err := t.w.WritePosition(t.position); err != nil {
		return err
	}
	if err := t.w.Flush(); err != nil {
		return err
	}
	t.hasPosition = true
	s.dest.Committed(to.changed)
	s.log("copied table %s: %d rows, %d changes", t.name, to.rows, to.changed)
	return nil
}

// snapshotQuery returns the query that reads the table's rows. If ordered is set, they are sorted
// in the network's key order.
func (t *table) snapshotQuery(ordered bool) string {
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = ident(c.name)
	}
	sql := "SELECT " + strings.Join(names, ", ") + " FROM "
	if !t.partitioned {
		sql += "ONLY "
	}
	sql += t.sql
	if t.filter != "" {
		sql += " WHERE " + t.filter
	}
	if !ordered {
		return sql
	}
	var by []string
	for _, k := range t.schema.Relation.Key {
		name := ident(t.schema.Relation.Columns[k].Name)
		if t.schema.Types[k].Kind == value.Text {
			name += `::text COLLATE "C"`
		}
		by = append(by, name)
	}
	return sql + " ORDER BY " + strings.Join(by, ", ")
}

// copier receives the rows of a snapshot, and writes those that differ from the network's table. It
// finds them with a merge join on the key.
type copier struct {
	t       *table
	old     *tableCursor // nil if the network's table is empty
	last    []byte       // key of the previous row
	ops     []row.Op
	cols    []*value.Vec
	bytes   int
	rows    int
	changed int
}

// put processes the next row of the snapshot.
func (c *copier) put(ctx context.Context, vals []value.Datum) error {
	c.rows++
	if c.old == nil {
		return c.change(row.OpUpsert, vals)
	}
	key := c.t.key(vals)
	if c.last != nil && bytes.Compare(key, c.last) <= 0 {
		return fmt.Errorf("the database sorts keys differently from the network, at %s: delete the "+
			"rows of the network's table, and they are copied without comparing", c.t.keyText(vals))
	}
	c.last = key
	for {
		old, err := c.old.peek(ctx)
		if err != nil {
			return err
		}
		order := 1
		if old != nil {
			order = bytes.Compare(c.t.key(old), key)
		}
		switch {
		case order > 0:
			return c.change(row.OpUpsert, vals)
		case order == 0:
			c.old.next()
			if bytes.Equal(row.AppendRowDatums(nil, old), row.AppendRowDatums(nil, vals)) {
				return nil
			}
			return c.change(row.OpUpsert, vals)
		}
		c.old.next()
		if err := c.change(row.OpDelete, old); err != nil {
			return err
		}
	}
}

// end deletes the remaining old rows, and writes the last batch.
func (c *copier) end(ctx context.Context) error {
	for c.old != nil {
		old, err := c.old.peek(ctx)
		if err != nil {
			return err
		}
		if old == nil {
			break
		}
		c.old.next()
		if err := c.change(row.OpDelete, old); err != nil {
			return err
		}
	}
	return c.write()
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
