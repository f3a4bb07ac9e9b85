package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/edge/sink"
)

// Target is a sink.Target that writes to a PostgreSQL table.
type Target struct {
	name   string
	config *pgx.ConnConfig
	table  []string // empty means the relation's name
	key    []string // key columns; empty means the relation's key
	rows   int64

	conn *pgx.Conn
	tx   pgx.Tx // nil if no transaction is open
	at   sink.Position
	rel  *api.Relation
	sql  statements
	copy []byte

	constraints constraints
	conversions []conversion
	ownKey      bool // the option key names other columns than the relation's key
	pending     pending
	orphaned    time.Time // when a foreign key was first violated since the last commit, or zero
}

var _ sink.Replacer = (*Target)(nil)

// busyRows is the number of changes after which a transaction commits although more are waiting.
const busyRows = 50_000

// CommitPolicy implements sink.Target.
func (t *Target) CommitPolicy() sink.CommitPolicy {
	if t.rows > 0 {
		return sink.CommitPolicy{Rows: t.rows, Eager: true, SplitBlocks: !t.wholeBlocks()}
	}
	return sink.CommitPolicy{Rows: busyRows, Eager: true}
}

// Position implements sink.Target.
func (t *Target) Position(ctx context.Context) (sink.Position, error) {
	t.rollback(ctx)
	if t.conn == nil {
		conn, err := pgx.ConnectConfig(ctx, t.config)
		if netErr, ok := errors.AsType[*net.OpError](err); ok {
			// report one error, not one per connection attempt
			return sink.Position{}, fmt.Errorf("no answer from PostgreSQL: %w", netErr)
		}
		if err != nil {
			return sink.Position{}, classify(err)
		}
		t.conn = conn
	}
	t.at = sink.Position{}
	err := pgx.BeginFunc(ctx, t.conn, func(tx pgx.Tx) error {
		// The advisory lock keeps sinks that start together from racing to create the table.
		const make = `SELECT pg_advisory_xact_lock(hashtext('weir_position'));
			CREATE TABLE IF NOT EXISTS weir_position (
				sink text PRIMARY KEY, height bigint NOT NULL, index bigint NOT NULL,
				relation text NOT NULL)`
		var exists bool
		err := tx.QueryRow(ctx, "SELECT to_regclass('weir_position') IS NOT NULL").Scan(&exists)
		if err == nil && !exists {
			_, err = tx.Exec(ctx, make, pgx.QueryExecModeSimpleProtocol)
		}
		if err != nil {
			return err
		}
		const add = "INSERT INTO weir_position VALUES ($1, 0, 0, '') ON CONFLICT DO NOTHING"
		_, err = tx.Exec(ctx, add, t.name)
		if err != nil {
			return err
		}
		t.at, err = t.lockPosition(ctx, tx)
		return err
	})
	return t.at, classify(err)
}

// lockPosition locks the sink's row and returns its position. This waits for any transaction that a
// killed predecessor left open.
func (t *Target) lockPosition(ctx context.Context, tx pgx.Tx) (at sink.Position, err error) {
	const lock = "SELECT height, index, relation FROM weir_position WHERE sink = $1 FOR UPDATE"
	err = tx.QueryRow(ctx, lock, t.name).Scan(&at.Height, &at.Index, &at.Of)
	return at, err
}

// begin starts a transaction unless one is open, and checks that the stored position is unchanged.
func (t *Target) begin(ctx context.Context) error {
	if t.tx != nil {
		return nil
	}
	tx, err := t.conn.Begin(ctx)
	if err != nil {
		return classify(err)
	}
	t.tx = tx
	if t.constraints.any {
		if _, err := tx.Exec(ctx, "SET CONSTRAINTS ALL DEFERRED"); err != nil {
			return classify(err)
		}
	}
	now, err := t.lockPosition(ctx, tx)
	if err != nil {
		return classify(err)
	}
	if now != t.at {
		return sink.Permanent(
			"another program writes as the sink %q: its position is %v, and this one's is "+
				"%v; give one of them another name", t.name, now, t.at)
	}
	return nil
}

// Begin implements sink.Target. It creates the table if necessary, and checks that its statements
// work on it.
func (t *Target) Begin(ctx context.Context, rel *api.Relation) error {
	t.rel = rel
	table := t.table
	if len(table) == 0 {
		if rel.Name == "" {
			return sink.Permanent("name the table for the rows of a query: ?table=usage")
		}
		table = []string{rel.Name}
	}
	key, err := t.keyOf(rel)
	if err != nil {
		return err
	}
	t.sql = newStatements(pgx.Identifier(table).Sanitize(), rel, key)
	if err := t.begin(ctx); err != nil {
		return err
	}
	var exists bool
	err = t.tx.QueryRow(ctx, "SELECT to_regclass($1) IS NOT NULL", t.sql.table).Scan(&exists)
	if err != nil {
		return classify(err)
	}
	if !exists {
		if _, err := t.tx.Exec(ctx, t.sql.create); err != nil {
			return classify(err)
		}
	} else if err := t.checkColumns(ctx); err != nil {
		return err
	} else if err := t.castEnums(ctx, key); err != nil {
		return classify(err)
	}
	t.ownKey = len(key) > 0 && !slices.Equal(key, rel.Key)
	if t.constraints, err = readConstraints(ctx, t.tx, t.sql.table, rel, key); err != nil {
		return classify(err)
	}
	if t.conversions, err = t.readConversions(ctx); err != nil {
		return classify(err)
	}
	if t.at.Height == 0 {
		var hasRows bool
		err := t.tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM "+t.sql.table+")").Scan(&hasRows)
		if err != nil {
			return classify(err)
		}
		if hasRows {
			return sink.Permanent(
				"table %s has rows already, and weir_position has no position for the sink %q: "+
					"empty the table, or name another one with ?table=", t.sql.table, t.name)
		}
	}
	if len(key) > 0 {
		if err := t.write(ctx, nil, nil, nil); err != nil { // checks the columns and the key
			return classify(err)
		}
	}
	tx := t.tx
	t.tx = nil
	return classify(tx.Commit(ctx)) // the first change may not arrive for a long time
}

// checkColumns returns sink.ErrNoColumn if the table lacks a column of the relation.
func (t *Target) checkColumns(ctx context.Context) error {
	var names []string
	err := t.tx.QueryRow(ctx, "SELECT array_agg(attname::text) FROM pg_attribute "+
		"WHERE attrelid = to_regclass($1) AND NOT attisdropped", t.sql.table).Scan(&names)
	if err != nil {
		return classify(err)
	}
	for _, c := range t.rel.Columns {
		if !slices.Contains(names, c.Name) {
			return sink.Permanent("%w: add %q of type %s to table %s", sink.ErrNoColumn, c.Name, c.Type,
				t.sql.table)
		}
	}
	return nil
}

// castEnums adds casts for text columns that are enums, or arrays of them, in the target table.
// Only the target knows the names of those types.
func (t *Target) castEnums(ctx context.Context, key []int) error {
	rows, err := t.tx.Query(ctx, "SELECT attname::text, format_type(atttypid, NULL) "+
		"FROM pg_attribute JOIN pg_type ON atttypid IN (pg_type.oid, typarray) "+
		"WHERE attrelid = to_regclass($1) AND typtype = 'e' AND NOT attisdropped", t.sql.table)
	if err != nil {
		return err
	}
	var column, kind string
	rel := *t.rel
	rel.Columns = slices.Clone(rel.Columns)
	_, err = pgx.ForEachRow(rows, []any{&column, &kind}, func() error {
		for i := range rel.Columns {
			if c := &rel.Columns[i]; c.Name == column && (c.Type == "text" || c.Type == "text[]") {
				c.Type = kind
			}
		}
		return nil
	})
	t.sql = newStatements(t.sql.table, &rel, key)
	return err
}

// keyOf returns the columns that identify a row, or nil for an append-only stream.
func (t *Target) keyOf(rel *api.Relation) (key []int, err error) {
	if rel.Kind == "stream" && !rel.Corrections {
		return nil, nil
	}
	for _, name := range t.key {
		at := slices.IndexFunc(rel.Columns, func(c api.RelationColumn) bool { return c.Name == name })
		if at < 0 {
			return nil, sink.Permanent("key=%s: there is no such column", name)
		}
		key = append(key, at)
	}
	if len(key) == 0 {
		key = rel.Key
	}
	if len(key) == 0 {
		return nil, sink.Permanent("rows of %q have no key, which PostgreSQL needs to apply changes: "+
			"name the columns that identify a row with ?key=meter,day", rel.Name)
	}
	return key, nil
}

// Replace implements sink.Replacer.
func (t *Target) Replace(ctx context.Context) error {
	if err := t.begin(ctx); err != nil {
		return err
	}
	var cascading *string
	if err := t.tx.QueryRow(ctx, cascadingKeys, t.sql.table).Scan(&cascading); err != nil {
		return classify(err)
	}
	if cascading != nil {
		return sink.Permanent("reloading table %s would delete or change rows of other tables: drop "+
			"these foreign keys until it is reloaded: %q", t.sql.table, *cascading)
	}
	_, err := t.tx.Exec(ctx, "DELETE FROM "+t.sql.table)
	return classify(err)
}

// Commit implements sink.Target.
func (t *Target) Commit(ctx context.Context, at sink.Position) error {
	if err := t.begin(ctx); err != nil {
		return err
	}
	if err := t.flush(ctx, 0); err != nil {
		return err
	}
	_, err := t.tx.Exec(ctx, "UPDATE weir_position SET height = $2, index = $3, relation = $4 "+
		"WHERE sink = $1", t.name, at.Height, at.Index, at.Of)
	if err == nil {
		err = t.tx.Commit(ctx)
	}
	if err != nil {
		return t.classify(err)
	}
	t.tx, t.at, t.orphaned = nil, at, time.Time{}
	return nil
}

// rollback aborts the open transaction, and forgets the connection if it has been closed.
func (t *Target) rollback(ctx context.Context) {
	if t.pending = (pending{}); t.tx != nil {
		_ = t.tx.Rollback(ctx)
		t.tx = nil
	}
	if t.conn != nil && t.conn.IsClosed() {
		t.conn = nil
	}
}

// Close implements sink.Target.
func (t *Target) Close() error {
	if t.conn == nil {
		return nil
	}
	return t.conn.Close(context.Background())
}

// foreignKeyWait is how long a change that violates a foreign key is retried. The other table may
// be written by another sink, which is just behind.
const foreignKeyWait = 5 * time.Minute

// classify classifies an error from writing rows.
func (t *Target) classify(err error) error {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	switch {
	case !ok:
		return err
	case errors.Is(err, errNoTemporaryValue) && (pg.Code[:2] == "22" || pg.Code[:2] == "23"):
		return fmt.Errorf("%w; %w", errNoTemporaryValue, classify(pg))
	case isConflict(err) && len(t.constraints.uniques) > 0:
		return fmt.Errorf("%w; drop that constraint if the rows of %s violate it, or else make it "+
			"DEFERRABLE", classify(pg), cmp.Or(t.rel.Name, "the query"))
	case isConflict(err) && len(t.sql.key) > 0:
		return fmt.Errorf("%w; %s", classify(pg), uniqueKeyAdvice)
	case pg.Code == "23503":
		if t.orphaned.IsZero() {
			t.orphaned = time.Now()
		}
		if time.Since(t.orphaned) < foreignKeyWait {
			return errors.New(classify(pg).Error())
		}
	}
	return classify(err)
}

// classify marks the PostgreSQL errors that a retry cannot fix as permanent.
func classify(err error) error {
	var pg *pgconn.PgError
	if !errors.As(err, &pg) {
		return err
	}
	switch pg.Code[:2] {
	case "08", "25", "40", "53", "55", "57", "58", "XX": // connections, locks, resources and restarts
		return err
	}
	text := strings.TrimSuffix(pg.Message, ".")
	if pg.Detail != "" {
		text += " (" + pg.Detail + ")"
	}
	if strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
		text = strconv.Quote(text) // row values must not inject terminal escapes
	}
	return sink.Permanent("PostgreSQL says: %w", fmt.Errorf("%s (SQLSTATE %s)", text, pg.Code))
}
