package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/edge/source"
)

// session is the state of one replication run, which lasts until an error occurs.
type session struct {
	*replicator
	dest        source.Destination
	system      string // system identifier of the database cluster
	database    string
	slot        string
	publication string
	tables      []*table
	batch
}

// run copies the tables that are not copied yet, and then streams changes.
func (f *replicator) run(ctx context.Context, dest source.Destination) error {
	s := &session{replicator: f, dest: dest}
	conn, err := f.connect(ctx, false)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	if _, err := f.withdraw(ctx, conn); err != nil { // first, because it must not wait for the network
		return err
	}
	changes, err := f.connect(ctx, true)
	if err != nil {
		return explain(err)
	}
	defer changes.Close(context.WithoutCancel(ctx))
	if err := s.identify(ctx, conn, changes); err != nil {
		return err
	}
	if s.tables, err = f.find(ctx, conn, dest.Relations); err != nil {
		return err
	}
	switch n := len(s.tables); {
	case n == 0:
		return errors.New("the database has no tables to follow")
	case n > MaxTables:
		return fmt.Errorf("%d tables are more than the %d that a source can follow: name them, and use "+
			"several sources", n, MaxTables)
	}
	defer func() {
		for _, t := range s.tables {
			if t.w != nil {
				_ = t.w.Close() // unwritten changes will be read again
			}
		}
	}()
	for _, t := range s.tables {
		if err := s.openTable(ctx, t); err != nil {
			return err
		}
	}
	if s.publication, err = s.publish(ctx, conn); err != nil {
		return err
	}
	if err := s.openSlot(ctx, conn, changes); err != nil {
		return err
	}
	watched, stop := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { stop(f.watch(watched, conn)) })
	defer watching.Wait()
	defer stop(nil)
	if err = s.copy(watched); err == nil {
		err = s.stream(watched, changes)
	}
	return cmp.Or(context.Cause(watched), err)
}

// identify determines the identity of the database and the name of the slot. The name includes the
// genesis hash, so that each network has its own slot.
func (s *session) identify(ctx context.Context, conn, changes *pgconn.PgConn) error {
	rows, err := query(ctx, conn, "SHOW wal_level")
	if err != nil {
		return err
	}
	if level := string(rows[0][0]); level != "logical" {
		return fmt.Errorf("the server has wal_level = %s: run ALTER SYSTEM SET wal_level = logical, and "+
			"restart it", level)
	}
	id, err := pglogrepl.IdentifySystem(ctx, changes)
	if err != nil {
		return explain(err)
	}
	status, err := s.dest.Client.Status(ctx)
	if err != nil {
		return err
	}
	s.system, s.database = id.SystemID, id.DBName
	s.slot = fmt.Sprintf("weir_%s_%.8s", slotSafe(s.name), status.GenesisHash)
	return nil
}

// openTable finds or creates the table in the network, opens a writer for it, and loads its
// position.
func (s *session) openTable(ctx context.Context, t *table) error {
	_, err := s.dest.Client.Relation(ctx, t.name)
	if apiErr := (*api.Error)(nil); errors.As(err, &apiErr) && apiErr.Status == http.StatusNotFound {
		if !s.dest.Create {
			return fmt.Errorf("the network has no table %s: use --create, or create = true in the file, or "+
				"run %s", t.name, t.createTable())
		}
		err = s.create(ctx, t)
	}
	if err != nil {
		return err
	}
	cfg := s.dest.Writer
	cfg.Relation, cfg.Replace = t.name, true
	if t.w, err = s.dest.Client.NewWriter(ctx, cfg); err != nil {
		return err
	}
	t.schema = t.w.Schema()
	if err := t.checkKey(); err != nil {
		return err
	}
	positions, untracked, err := t.w.Positions()
	switch {
	case errors.Is(err, client.ErrNoPositions):
		return errors.New("the network runs protocol version 1, which does not track positions: " +
			"sources require version 2")
	case err != nil:
		return err
	case untracked != nil:
		return fmt.Errorf("producer %s of role %s has written rows to %s without a source position: "+
			"give this source a producer of its own", cfg.Writer, cfg.Role, t.name)
	}
	t.position = client.Position{
		Source: fmt.Sprintf("postgres:%s/%s/%s", s.system, s.database, t.name), Mark: t.mark(),
	}
	for _, p := range positions {
		if p.Source == t.position.Source {
			t.position, t.hasPosition = p, true
		}
	}
	return nil
}

func (s *session) create(ctx context.Context, t *table) error {
	signer, err := s.dest.Client.NewSigner(ctx, s.dest.Writer.Key, s.dest.Writer.Role)
	if err != nil {
		return err
	}
	run := []string{t.createTable()}
	if schema, _, ok := strings.Cut(t.name, "."); ok {
		run = append([]string{"CREATE SCHEMA IF NOT EXISTS " + ident(schema)}, run...)
	}
	for _, sql := range run {
		if _, err := signer.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%w. The statement was: %s", err, sql)
		}
	}
	s.log("created table %s", t.name)
	return nil
}

// openSlot ensures that the replication slot exists, which makes the server retain the WAL that is
// still to be read. If the slot is gone, tables that were already copied have missed changes, which
// is an error unless recopy is set.
func (s *session) openSlot(ctx context.Context, conn, changes *pgconn.PgConn) error {
	rows, err := query(ctx, conn, "SELECT wal_status = 'lost' FROM pg_replication_slots "+
		"WHERE slot_name = "+literal(s.slot))
	if err != nil {
		return fmt.Errorf("read the slots: %w", err)
	}
	if len(rows) > 0 && string(rows[0][0]) != "t" {
		return nil
	}
	for _, t := range s.tables {
		if !t.copied() {
			continue
		}
		if !s.recopy {
			return fmt.Errorf("the server no longer has the changes since %s: its replication slot %s is "+
				"gone. Add the option recopy to the address: it compares the tables and applies the "+
				"differences", pglogrepl.LSN(t.position.Next), s.slot)
		}
		t.position.Next = 0
	}
	if len(rows) > 0 {
		if err := pglogrepl.DropReplicationSlot(ctx, changes, s.slot,
			pglogrepl.DropReplicationSlotOptions{}); err != nil {
			return fmt.Errorf("drop the slot that has lost its changes: %w", err)
		}
	}
	s.log("creating replication slot %s, which waits for open transactions to end", s.slot)
	_, err = pglogrepl.CreateReplicationSlot(ctx, changes, s.slot, "pgoutput",
		pglogrepl.CreateReplicationSlotOptions{SnapshotAction: "NOEXPORT_SNAPSHOT"})
	return explain(err)
}

// explain adds advice for the administrator to an error from the server.
func explain(err error) error {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return err
	}
	switch {
	case e.Code == "42501" || e.Code == "28000":
		return fmt.Errorf("%w. The role needs the REPLICATION attribute: ALTER ROLE ... REPLICATION",
			err)
	case e.Code == "53400" || e.Code == "53300":
		return fmt.Errorf("%w. A source uses one replication slot, and another one while it copies: "+
			"see max_replication_slots and max_wal_senders", err)
	}
	return err
}

// queryAtLeast runs a query, and retries until the result reflects at least the given height.
func (s *session) queryAtLeast(ctx context.Context, height int64, sql string) (*api.Result, error) {
	for end := time.Now().Add(catchUpTimeout); ; {
		res, err := s.dest.Client.Query(ctx, sql)
		if err != nil || res.Height >= height {
			return res, err
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("the nodes are behind block %d", height)
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// catchUpTimeout is how long a node may take to reach a block that another node has committed.
const catchUpTimeout = 30 * time.Second
