package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/edge/sink"
)

// Target is a sink into a table.
type Target struct {
	name   string
	config *pgx.ConnConfig
	table  []string // empty: that of the relation's name
	key    []string // columns; empty: the relation's key
	rows   int64

	conn *pgx.Conn
	tx   pgx.Tx // nil: nothing has been written
	at   sink.Place
	rel  *api.Relation
	sql  statements
	copy []byte
}

var _ sink.Replacer = (*Target)(nil)

// busyRows is up to how many changes a transaction takes while more are waiting.
const busyRows = 50_000

// Group implements sink.Target.
func (t *Target) Group() sink.Group {
	if t.rows > 0 {
		return sink.Group{Rows: t.rows, Eager: true, Parts: true}
	}
	return sink.Group{Rows: busyRows, Eager: true}
}

// Place implements sink.Target.
func (t *Target) Place(ctx context.Context) (sink.Place, error) {
	t.drop(ctx)
	if t.conn == nil {
		conn, err := pgx.ConnectConfig(ctx, t.config)
		if no, ok := errors.AsType[*net.OpError](err); ok { // once, not for each way of connecting
			return sink.Place{}, fmt.Errorf("no answer from PostgreSQL: %w", no)
		}
		if err != nil {
			return sink.Place{}, judged(err)
		}
		t.conn = conn
	}
	t.at = sink.Place{}
	err := pgx.BeginFunc(ctx, t.conn, func(tx pgx.Tx) error {
		// Sinks that begin together must not make the table together.
		const make = `SELECT pg_advisory_xact_lock(hashtext('weir_position'));
			CREATE TABLE IF NOT EXISTS weir_position (
				sink text PRIMARY KEY, height bigint NOT NULL, index bigint NOT NULL,
				relation text NOT NULL)`
		var there bool
		err := tx.QueryRow(ctx, "SELECT to_regclass('weir_position') IS NOT NULL").Scan(&there)
		if err == nil && !there {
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
		t.at, err = t.locked(ctx, tx)
		return err
	})
	return t.at, judged(err)
}

// locked locks the sink's row and returns the place there. It waits for the transaction of a
// program that was killed.
func (t *Target) locked(ctx context.Context, tx pgx.Tx) (at sink.Place, err error) {
	const lock = "SELECT height, index, relation FROM weir_position WHERE sink = $1 FOR UPDATE"
	err = tx.QueryRow(ctx, lock, t.name).Scan(&at.Height, &at.Index, &at.Of)
	return at, err
}

// begin begins a transaction, if there is none.
func (t *Target) begin(ctx context.Context) error {
	if t.tx != nil {
		return nil
	}
	tx, err := t.conn.Begin(ctx)
	if err != nil {
		return judged(err)
	}
	t.tx = tx
	now, err := t.locked(ctx, tx)
	if err != nil {
		return judged(err)
	}
	if now != t.at {
		return sink.Refuse("another program writes as the sink %q: it has come to %v, and this one to "+
			"%v; give one of them another name", t.name, now, t.at)
	}
	return nil
}

// Begin implements sink.Target. It makes the table if there is none, and tries its statements.
func (t *Target) Begin(ctx context.Context, rel *api.Relation) error {
	t.rel = rel
	table := t.table
	if len(table) == 0 {
		if rel.Name == "" {
			return sink.Refuse("name the table for the rows of a query: ?table=usage")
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
	var there bool
	err = t.tx.QueryRow(ctx, "SELECT to_regclass($1) IS NOT NULL", t.sql.table).Scan(&there)
	if err != nil {
		return judged(err)
	}
	if !there {
		if _, err := t.tx.Exec(ctx, t.sql.create); err != nil {
			return judged(err)
		}
	} else if err := t.enums(ctx, key); err != nil {
		return judged(err)
	}
	if t.at.Height == 0 {
		var some bool
		err := t.tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM "+t.sql.table+")").Scan(&some)
		if err != nil {
			return judged(err)
		}
		if some {
			return sink.Refuse("table %s has rows already, and weir_position has no place of the sink %q: "+
				"empty the table, or name another one with ?table=", t.sql.table, t.name)
		}
	}
	if err := t.apply(ctx, nil, nil); err != nil { // whether it has these columns and this key
		return err
	}
	tx := t.tx
	t.tx = nil
	return judged(tx.Commit(ctx)) // the first change may be long in coming
}

// enums casts texts to the enums that a table has for them, as only it knows the names.
func (t *Target) enums(ctx context.Context, key []int) error {
	rows, err := t.tx.Query(ctx, "SELECT attname::text, format_type(atttypid, NULL) "+
		"FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid "+
		"WHERE attrelid = to_regclass($1) AND typtype = 'e' AND NOT attisdropped", t.sql.table)
	if err != nil {
		return err
	}
	var column, kind string
	rel := *t.rel
	rel.Columns = slices.Clone(rel.Columns)
	_, err = pgx.ForEachRow(rows, []any{&column, &kind}, func() error {
		for i := range rel.Columns {
			if c := &rel.Columns[i]; c.Name == column && c.Type == "text" {
				c.Type = kind
			}
		}
		return nil
	})
	t.sql = newStatements(t.sql.table, &rel, key)
	return err
}

// keyOf returns the columns by which rows are found, none for a stream that only grows.
func (t *Target) keyOf(rel *api.Relation) (key []int, err error) {
	if rel.Kind == "stream" && !rel.Corrections {
		return nil, nil
	}
	for _, name := range t.key {
		at := -1
		for i, c := range rel.Columns {
			if c.Name == name {
				at = i
			}
		}
		if at < 0 {
			return nil, sink.Refuse("key=%s: there is no such column", name)
		}
		key = append(key, at)
	}
	if len(key) == 0 {
		key = rel.Key
	}
	if len(key) == 0 {
		return nil, sink.Refuse("rows of %q have no key, by which PostgreSQL would find those that "+
			"change: name the columns that tell them apart with ?key=meter,day", rel.Name)
	}
	return key, nil
}

// Replace implements sink.Replacer.
func (t *Target) Replace(ctx context.Context) error {
	if err := t.begin(ctx); err != nil {
		return err
	}
	_, err := t.tx.Exec(ctx, "DELETE FROM "+t.sql.table)
	return judged(err)
}

// Commit implements sink.Target.
func (t *Target) Commit(ctx context.Context, at sink.Place) error {
	if err := t.begin(ctx); err != nil {
		return err
	}
	_, err := t.tx.Exec(ctx, "UPDATE weir_position SET height = $2, index = $3, relation = $4 "+
		"WHERE sink = $1", t.name, at.Height, at.Index, at.Of)
	if err == nil {
		err = t.tx.Commit(ctx)
	}
	if err != nil {
		return judged(err)
	}
	t.tx, t.at = nil, at
	return nil
}

// drop forgets a transaction, and a connection that may not be what it was.
func (t *Target) drop(ctx context.Context) {
	if t.tx != nil {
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

// judged makes a refusal of an error that comes again however long one waits.
func judged(err error) error {
	var pg *pgconn.PgError
	if !errors.As(err, &pg) {
		return err
	}
	switch pg.Code[:2] {
	case "08", "25", "40", "53", "55", "57", "58", "XX": // connections, locks, resources, restarts
		return err
	}
	text := strings.TrimSuffix(pg.Message, ".")
	if pg.Detail != "" {
		text += " (" + pg.Detail + ")"
	}
	if strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
		text = strconv.Quote(text) // it can have values of rows, which must not steer a terminal
	}
	return sink.Refuse("PostgreSQL says: %w", fmt.Errorf("%s (SQLSTATE %s)", text, pg.Code))
}
