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

// session follows the database until something fails.
type session struct {
	*follower
	into        source.Into
	system      string // of the database
	database    string
	slot        string
	publication string
	tables      []*table
	batch
}

// run copies what is not in, and follows the rest.
func (f *follower) run(ctx context.Context, into source.Into) error {
	s := &session{follower: f, into: into}
	ask, err := f.connect(ctx, false)
	if err != nil {
		return err
	}
	defer ask.Close(context.WithoutCancel(ctx))
	if _, err := f.withdraw(ctx, ask); err != nil { // first: it must not wait for the network
		return err
	}
	changes, err := f.connect(ctx, true)
	if err != nil {
		return explain(err)
	}
	defer changes.Close(context.WithoutCancel(ctx))
	if err := s.identify(ctx, ask, changes); err != nil {
		return err
	}
	if s.tables, err = f.find(ctx, ask, into.Relations); err != nil {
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
				_ = t.w.Close() // what it has not written is read again
			}
		}
	}()
	for _, t := range s.tables {
		if err := s.enter(ctx, t); err != nil {
			return err
		}
	}
	if s.publication, err = s.publish(ctx, ask); err != nil {
		return err
	}
	if err := s.openSlot(ctx, ask, changes); err != nil {
		return err
	}
	watched, stop := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { stop(f.watch(watched, ask)) })
	defer watching.Wait()
	defer stop(nil)
	if err = s.copy(watched); err == nil {
		err = s.follow(watched, changes)
	}
	return cmp.Or(context.Cause(watched), err)
}

// identify names the database and the slot. Another network has a slot of its own.
func (s *session) identify(ctx context.Context, ask, changes *pgconn.PgConn) error {
	rows, err := query(ctx, ask, "SHOW wal_level")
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
	status, err := s.into.Client.Status(ctx)
	if err != nil {
		return err
	}
	s.system, s.database = id.SystemID, id.DBName
	s.slot = fmt.Sprintf("weir_%s_%.8s", plain(s.name), status.GenesisHash)
	return nil
}

// enter finds the table of the network, and how far it is.
func (s *session) enter(ctx context.Context, t *table) error {
	_, err := s.into.Client.Relation(ctx, t.name)
	if no := (*api.Error)(nil); errors.As(err, &no) && no.Status == http.StatusNotFound {
		if !s.into.Create {
			return fmt.Errorf("the network has no table %s: use --create, or create = true in the file, or "+
				"run %s", t.name, t.createTable())
		}
		err = s.create(ctx, t)
	}
	if err != nil {
		return err
	}
	cfg := s.into.Writer
	cfg.Relation, cfg.Replace = t.name, true
	if t.w, err = s.into.Client.NewWriter(ctx, cfg); err != nil {
		return err
	}
	t.schema = t.w.Schema()
	if err := t.checkKey(); err != nil {
		return err
	}
	places, unplaced, err := t.w.Positions()
	switch {
	case errors.Is(err, client.ErrNoPositions):
		return errors.New("the network runs protocol version 1, which does not track positions: " +
			"sources require version 2")
	case err != nil:
		return err
	case unplaced != nil:
		return fmt.Errorf("producer %s of role %s has written rows to %s without saying where they come "+
			"from: give this source a producer of its own", cfg.Writer, cfg.Role, t.name)
	}
	t.place = client.Position{
		Source: fmt.Sprintf("postgres:%s/%s/%s", s.system, s.database, t.name), Mark: t.mark(),
	}
	for _, p := range places {
		if p.Source == t.place.Source {
			t.place, t.known = p, true
		}
	}
	return nil
}

func (s *session) create(ctx context.Context, t *table) error {
	signer, err := s.into.Client.NewSigner(ctx, s.into.Writer.Key, s.into.Writer.Role)
	if err != nil {
		return err
	}
	run := []string{t.createTable()}
	if schema, _, ok := strings.Cut(t.name, "."); ok {
		run = append([]string{"CREATE SCHEMA IF NOT EXISTS " + ident(schema)}, run...)
	}
	for _, sql := range run {
		if _, err := signer.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%w. This was to be run: %s", err, sql)
		}
	}
	s.log("created table %s", t.name)
	return nil
}

// openSlot finds the slot by which the server keeps what is to be read, or makes it. Without it
// changes are lost that no table has.
func (s *session) openSlot(ctx context.Context, ask, changes *pgconn.PgConn) error {
	rows, err := query(ctx, ask, "SELECT wal_status = 'lost' FROM pg_replication_slots "+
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
				"gone. Add the option recopy to the address: the tables are compared then, and what differs "+
				"is brought in", pglogrepl.LSN(t.place.Next), s.slot)
		}
		t.place.Next = 0
	}
	if len(rows) > 0 {
		if err := pglogrepl.DropReplicationSlot(ctx, changes, s.slot,
			pglogrepl.DropReplicationSlotOptions{}); err != nil {
			return fmt.Errorf("drop the slot that has lost its changes: %w", err)
		}
	}
	s.log("making replication slot %s, which waits for transactions that are open", s.slot)
	_, err = pglogrepl.CreateReplicationSlot(ctx, changes, s.slot, "pgoutput",
		pglogrepl.CreateReplicationSlotOptions{SnapshotAction: "NOEXPORT_SNAPSHOT"})
	return explain(err)
}

// explain adds to an error of the server what its administrator can do.
func explain(err error) error {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return err
	}
	switch {
	case e.Code == "42501" || e.Code == "28000":
		return fmt.Errorf("%w. Replication takes a role with the right to it: ALTER ROLE ... REPLICATION",
			err)
	case e.Code == "53400" || e.Code == "53300":
		return fmt.Errorf("%w. A source takes one replication slot, and another one while it copies: "+
			"see max_replication_slots and max_wal_senders", err)
	}
	return err
}

// newer waits for a node that has what was written.
func (s *session) newer(ctx context.Context, height int64, sql string) (*api.Result, error) {
	for end := time.Now().Add(behind); ; {
		res, err := s.into.Client.Query(ctx, sql)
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

// behind is how long nodes may take to get to a block that another one has.
const behind = 30 * time.Second
