package sqldiff

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A routine program replaces the routines and triggers of a fixed schema, calls them, and writes
// the tables. Its statements come from grammar/routines. Handlers make errors visible as values, so
// the two systems must also agree on SQLSTATEs, and on the messages and notices that it raises.
//
// The physical order of rows must not matter. The tables a and b are written one row at a time, or
// from an ordered list, so their triggers may do anything. Any number of rows of c and d change at
// once, so their triggers only change the new row, add to the unordered log, or fail with the code
// of a foreign key, which is the only other error of such a write.

const routineSetup = `CREATE TABLE log (what text);
	CREATE TABLE a (id int PRIMARY KEY, n int CHECK (n <> 5 OR id < 4), s text DEFAULT 'd');
	CREATE TABLE b (id int PRIMARY KEY, n int UNIQUE, s text DEFAULT 'd');
	CREATE TABLE c (id int PRIMARY KEY, n int, s text DEFAULT 'd');
	CREATE TABLE d (id int PRIMARY KEY, n int, s text DEFAULT 'd');
	INSERT INTO a SELECT g, g % 3, 'a' FROM generate_series(5, 0, -1) g;
	INSERT INTO b VALUES (3, 1, 'b'), (1, 2, NULL), (2, NULL, 'b'), (5, 4, '');
	INSERT INTO c SELECT g, g % 4, 'c' FROM generate_series(5, 0, -1) g;
	INSERT INTO d VALUES (4, 1, 'd'), (1, 1, NULL), (2, NULL, 'd'), (3, 2, ''), (0, 2, 'e');
	CREATE FUNCTION pure0(x int, y int DEFAULT 2) RETURNS int IMMUTABLE RETURN x;
	CREATE FUNCTION pure1(x int, y int DEFAULT 2) RETURNS int IMMUTABLE RETURN y;
	CREATE FUNCTION risky(x int, y int DEFAULT 2) RETURNS int RETURN x;
	CREATE FUNCTION spread(x int, VARIADIC ys int[]) RETURNS int IMMUTABLE RETURN ys[1];
	CREATE FUNCTION pair(x int, INOUT y int, OUT o int) IMMUTABLE LANGUAGE sql AS 'SELECT x, y';
	CREATE FUNCTION read0(x int, y int DEFAULT 2) RETURNS int STABLE LANGUAGE sql
		AS 'SELECT n FROM a WHERE id = x';
	CREATE FUNCTION one(x int, y int DEFAULT 2) RETURNS a STABLE LANGUAGE sql
		AS 'SELECT * FROM a WHERE id = x';
	CREATE FUNCTION numbers(x int, y int DEFAULT 2) RETURNS SETOF int STABLE LANGUAGE sql
		AS 'VALUES (x), (y)';
	CREATE FUNCTION rows_of(x int, y int DEFAULT 2) RETURNS SETOF a STABLE LANGUAGE sql
		AS 'SELECT * FROM a WHERE id > x ORDER BY id';
	CREATE FUNCTION listing(x int, y int DEFAULT 2) RETURNS TABLE (o int, u text) STABLE
		LANGUAGE sql AS 'SELECT n, s FROM b WHERE id > x ORDER BY id';
	CREATE FUNCTION write0(x int, y int DEFAULT 2) RETURNS int LANGUAGE sql
		AS 'UPDATE a SET n = abs(y) % 5 WHERE id = x RETURNING n';
	CREATE FUNCTION write1(x int, y int DEFAULT 2) RETURNS int LANGUAGE sql
		AS 'INSERT INTO log VALUES (x) RETURNING y';
	CREATE FUNCTION changed(x int, y int DEFAULT 2) RETURNS SETOF a LANGUAGE sql
		AS 'DELETE FROM a WHERE id = x RETURNING *';
	CREATE FUNCTION act(x int, y int DEFAULT 2) RETURNS void LANGUAGE sql
		AS 'DELETE FROM c WHERE id = x';
	CREATE PROCEDURE proc0(x int, INOUT y int) LANGUAGE sql AS 'SELECT x';
	CREATE PROCEDURE proc1(x int, OUT o int, y int DEFAULT 1) LANGUAGE sql AS 'SELECT y';
	CREATE FUNCTION summary() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		IF TG_OP <> 'INSERT' THEN INSERT INTO log
			SELECT concat(TG_NAME, ' old ', string_agg(o::text, '' ORDER BY o::text)) FROM old_rows o;
		END IF;
		IF TG_OP <> 'DELETE' THEN INSERT INTO log
			SELECT concat(TG_NAME, ' new ', count(*), ' ', sum(id * 7 + n)) FROM new_rows;
		END IF;
		RETURN NULL;
	END $$`

const triggerSetup = `CREATE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	INSERT INTO log VALUES (concat_ws(' ', TG_NAME, TG_WHEN, TG_OP, TG_TABLE_NAME, OLD, NEW));
	RETURN coalesce(NEW, OLD);
END $$`

// NewForRoutines returns a tester that runs routine programs. Both connections must pass their
// notices to RecordNotice.
func NewForRoutines(weir, postgres *pgconn.PgConn) (*Tester, error) {
	t, err := newTester(weir, postgres, routineGrammar)
	if err == nil {
		t.routines = true
	}
	return t, err
}

func (r *run) defineRoutines(ctx context.Context) (err error) {
	sql := routineSetup
	for _, name := range []string{"any1", "any2", "any3", "each1", "each2"} {
		sql += ";" + fmt.Sprintf(triggerSetup, name)
	}
	if err = r.both(ctx, sql); err == nil {
		r.schema, err = readSchema(ctx, r.postgres)
	}
	return err
}

// A program begins with these rules, and then has only definitions up to firstDefinitions.
var foreignKeys = []string{"foreign_key_of_b", "foreign_key_of_d"}

const firstDefinitions = 24

const noticesKey = "sqldiff.notices"

// RecordNotice keeps the notices that a program raises, until the tester compares them.
func RecordNotice(c *pgconn.PgConn, n *pgconn.Notice) {
	if strings.HasPrefix(n.Message, "note ") {
		earlier, _ := c.CustomData()[noticesKey].([]string)
		c.CustomData()[noticesKey] = append(earlier, describe((*pgconn.PgError)(n)))
	}
}

func (s *server) takeNotices() []string {
	notices, _ := s.CustomData()[noticesKey].([]string)
	delete(s.CustomData(), noticesKey)
	return notices
}

func describe(e *pgconn.PgError) string {
	return fmt.Sprintf("%s %s %q", e.Severity, e.Code,
		[]string{e.Message, e.Detail, e.Hint, e.ConstraintName, e.ColumnName})
}

// raised describes the error of a result if the program has raised it.
func (r *result) raised() string {
	if e, ok := errors.AsType[*pgconn.PgError](r.err); ok && strings.HasPrefix(e.Message, "raised") {
		return describe(e)
	}
	return ""
}

// refusals are the SQLSTATEs of what Weir does not support, such as a LIMIT that is not constant.
var refusals = []string{"0A000", "2BP01", "42P10", "42P17"}

// compareMessages compares the errors and notices of a statement, unless Weir has refused it.
func (r *run) compareMessages(weir, postgres *result) error {
	a, b := r.weir.takeNotices(), r.postgres.takeNotices()
	switch w, p := weir.state(), postgres.state(); {
	case slices.Contains(refusals, w), w == "" && p != "": // outcome has dealt with the latter
	case w != p:
		return differ(fmt.Sprintf("error %s, not %q", w, p), weir, postgres)
	case weir.raised() != postgres.raised():
		return &Difference{Kind: "message", Weir: weir.raised(), Postgres: postgres.raised()}
	case !slices.Equal(a, b):
		for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
			a, b = a[1:], b[1:]
		}
		return &Difference{Kind: "notices " + w, Weir: fmt.Sprint(a), Postgres: fmt.Sprint(b)}
	}
	return nil
}
