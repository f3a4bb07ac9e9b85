package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/edge/source"
	"weir/internal/sqlquote"
)

// errRestart ends a session so that the next one starts at once, with a new view of the catalog.
var errRestart = errors.New("the tables have changed")

// restartPause is the time between two sessions, in which the server releases the slot.
const restartPause = 50 * time.Millisecond

// session is the state of one replication run, which lasts until an error occurs or a table
// changes.
type session struct {
	*replicator
	dest      source.Destination
	conn      *pgconn.PgConn // for queries
	system    string         // system identifier of the database cluster
	database  string
	slot      string
	tables    []*table
	unusable  []*table             // tables that "*" leaves out
	relations map[uint32]*relation // the tables and their partitions, by OID
	// resumeAt is an LSN before which an earlier session has applied all transactions, and reconnectAt
	// holds those at which this session must end. See reconnectIfStale.
	resumeAt    int64
	reconnectAt []int64
	decoded     pglogrepl.LSN // commit LSN of the last transaction that the server has sent
	decodedXID  uint32        // its ID, until it is known to be visible
	lastChecked int           // index of the table that checkReplicas has looked at last
	batch
}

// run replicates until an error occurs.
func (f *replicator) run(ctx context.Context, dest source.Destination) error {
	for s := (&session{}); ; {
		s = &session{replicator: f, dest: dest, resumeAt: s.resumeAt}
		if err := s.run(ctx); !errors.Is(err, errRestart) {
			return err
		}
		if err := sleep(ctx, restartPause); err != nil {
			return err
		}
	}
}

// run checks and publishes the tables, copies those that need it, and then streams changes.
func (s *session) run(ctx context.Context) error {
	watcher, err := s.connect(ctx, false)
	if err != nil {
		return err
	}
	defer watcher.Close(context.WithoutCancel(ctx))
	if err := s.withdraw(ctx, watcher); err != nil { // first, because it must not wait for the network
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { stop(s.watch(ctx, watcher)) })
	defer watching.Wait()
	defer stop(nil)
	err = s.replicate(ctx)
	return cmp.Or(context.Cause(ctx), err)
}

func (s *session) replicate(ctx context.Context) (err error) {
	if s.conn, err = s.connect(ctx, false); err != nil {
		return err
	}
	defer s.conn.Close(context.WithoutCancel(ctx))
	changes, err := s.connect(ctx, true)
	if err != nil {
		return explain(err)
	}
	defer changes.Close(context.WithoutCancel(ctx))
	if err := s.identify(ctx, changes); err != nil {
		return err
	}
	defer func() {
		for _, t := range s.tables {
			if t.w != nil {
				_ = t.w.Close() // unwritten changes will be read again
			}
		}
	}()
	slot, err := s.prepare(ctx)
	if err != nil {
		return err
	}
	if err := s.publish(ctx); err != nil {
		return err
	}
	if err := s.createSlot(ctx, changes, slot); err != nil {
		return err
	}
	if err := s.copy(ctx); err != nil {
		return err
	}
	return s.stream(ctx, changes)
}

// prepare finds and checks the tables on both sides, and determines which of them must be copied.
// It changes nothing in the database.
func (s *session) prepare(ctx context.Context) (slot slotState, err error) {
	if err := s.find(ctx); err != nil {
		return slot, err
	}
	if err := s.leaveOutKeyless(ctx); err != nil {
		return slot, err
	}
	s.leftOut.Store(int64(len(s.unusable)))
	for _, t := range s.unusable {
		if !slices.Contains(s.dest.Relations, "*") {
			return slot, fmt.Errorf("table %s cannot be replicated, since %w", t.name, t.fault)
		}
		s.logOnce("table %s is left out, since %v", t.name, t.fault)
	}
	switch n := len(s.tables); {
	case n == 0:
		return slot, errors.New("the database has no tables to follow")
	case n > MaxTables:
		return slot, fmt.Errorf("%d tables are more than the %d that a source can follow: name them, "+
			"and use several sources", n, MaxTables)
	}
	if slot, err = s.awaitSlot(ctx); err != nil {
		return slot, err
	}
	for _, t := range s.tables {
		if err := s.openTable(ctx, t); err != nil {
			return slot, err
		}
	}
	return slot, s.checkPositions(ctx, slot)
}

// leaveOutKeyless moves the tables that have a key on neither side to s.unusable.
func (s *session) leaveOutKeyless(ctx context.Context) error {
	for _, t := range s.tables {
		if t.newKey() != nil {
			continue
		}
		if _, err := s.dest.Client.Relation(ctx, t.name); notFound(err) {
			t.fault, s.unusable = t.keyFault(), append(s.unusable, t)
		} else if err != nil {
			return err
		}
	}
	s.tables = slices.DeleteFunc(s.tables, func(t *table) bool { return t.fault != nil })
	return nil
}

// recompare ends the session, and makes the next one compare the tables with a new snapshot. That
// skips the change that could not be applied.
func (s *session) recompare(cause error, tables ...*table) error {
	for _, t := range tables {
		s.stale[t.name] = true
	}
	s.log("%v; comparing %s with the database", cause, describeTables(tables))
	return errRestart
}

// identify checks the server's settings, and determines the identity of the database.
func (s *session) identify(ctx context.Context, changes *pgconn.PgConn) error {
	rows, err := query(ctx, s.conn, "SHOW wal_level")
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
	s.system, s.database = id.SystemID, id.DBName
	return s.identifyNetwork(ctx)
}

// identifyNetwork determines the name of the slot. The name includes the
// genesis hash, so that each network has its own slot.
func (s *session) identifyNetwork(ctx context.Context) error {
	status, err := s.dest.Client.Status(ctx)
	if err != nil {
		return err
	}
	s.slot = fmt.Sprintf("%s_%.8s", s.ownName(), status.History())
	return nil
}

// openTable finds or creates the table in the network, checks that it fits, and loads its position.
func (s *session) openTable(ctx context.Context, t *table) error {
	_, err := s.dest.Client.Relation(ctx, t.name)
	if notFound(err) {
		if !s.dest.Create {
			return fmt.Errorf("the network has no table %s: use --create, or create = true in the file, or "+
				"run %s", t.name, t.createTable())
		}
		err = s.create(ctx, t)
	}
	if err != nil {
		return err
	}
	if err := s.openWriter(ctx, t); err != nil {
		return err
	}
	return s.bind(t, t.w.Schema())
}

func notFound(err error) bool {
	var e *api.Error
	return errors.As(err, &e) && e.Status == http.StatusNotFound
}

func (s *session) create(ctx context.Context, t *table) error {
	signer, err := s.dest.Client.NewSigner(ctx, s.dest.Writer.Key, s.dest.Writer.Role)
	if err != nil {
		return err
	}
	run := []string{t.createTable()}
	if schema, _, ok := strings.Cut(t.name, "."); ok {
		run = append([]string{"CREATE SCHEMA IF NOT EXISTS " + sqlquote.Ident(schema)}, run...)
	}
	for _, sql := range run {
		if _, err := signer.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%w. The statement was: %s", err, sql)
		}
	}
	s.log("created table %s", t.name)
	if key := t.newKey(); !t.keys[0].Primary || !slices.Equal(key, t.keys[0].Columns) {
		s.log("the primary key of the network's table %s is (%s), by which the database identifies "+
			"changed rows", t.name, identList(key))
	}
	for _, c := range t.columns {
		if c.generated() {
			s.log("generated column %s of table %s is an ordinary column in the network, which receives "+
				"the values of the database", c.Name, t.name)
		}
	}
	return nil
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
		if err := sleep(ctx, 10*time.Millisecond); err != nil {
			return nil, err
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

// catchUpTimeout is how long a node may take to reach a block that another node has committed.
const catchUpTimeout = 30 * time.Second
