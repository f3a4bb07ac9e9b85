package node_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
)

var (
	templateTypes = []string{
		"smallint", "int", "bigint", "numeric", "numeric(6,2)", "real", "float8", "text", "varchar(3)",
		"char(3)", "bool", "uuid", "bytea", "json", "jsonb", "date", "timestamp(0)", "timestamptz",
		"interval", "int[]", "inet", "mood", "positive",
	}
	templateLiterals = []string{
		"0", "7", "-7", "40000", "2147483648", "-2147483648", "1.005", "-0.5", "16777217.0", "0.1", "7.",
		"'7'", "' 7 '", "'1.005'", "'NaN'", "'-0'", "''", "'ab'", "'ab '", "'abcd'", "'it''s'", `'\x01'`,
		"'t'", "'sad'", "'{1,2}'", `'{"b": 1.50, "a": 1e2}'`, "'10.0.0.1'", "'1 day'", "'2026-03-29'",
		"'2026-03-29 02:30:00.6'", "'2026-03-29 02:30:00+05'", "'epoch'", "'03/04/2026'", "'7'::int",
		"'ab '::text", "'ab'::varchar(1)", "'2026-01-02'::date", "'1.005'::numeric(4,2)", "NULL",
		"'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "1 / 0", "2147483647 + 1", "7 / 2", "'a' || 'b'",
		"1 / coalesce(0, 0)", "1 / CASE WHEN 1 = 1 AND 2 = 2 THEN 0 END", "coalesce(7, 1 / 0)",
	}
	templateForms = []string{
		"INSERT INTO t@ (c) VALUES (%s), (%s) RETURNING c", "UPDATE t@ SET c = %s WHERE c <> %s",
		"UPDATE t@ SET c = c + %s WHERE c >= %s", "DELETE FROM t@ WHERE c IN (%s, %s) RETURNING id",
		"UPDATE t@ SET n = %s WHERE c = %s RETURNING n", "CALL p@(%s, %s)",
		"INSERT INTO t@ (c, n) VALUES (%s, %s) ON CONFLICT (id) DO NOTHING",
		"DELETE FROM t@ WHERE c > %s AND c <= %s", "DELETE FROM t@ WHERE c BETWEEN %s AND %s",
		"DELETE FROM t@ WHERE %s IN (c, 1.005) OR c::text = c || %s",
		"UPDATE t@ SET n = 1 WHERE c = %s OR %s = c",
	}
)

// TestTemplatesChangeNoResult runs each statement twice in a transaction: as it is, and with a
// comment that keeps it from having a template.
func TestTemplatesChangeNoResult(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	runEach(t, c, "CREATE TYPE mood AS ENUM ('sad', 'ab')", "SET timezone = 'Europe/Berlin'",
		"CREATE DOMAIN positive AS int CHECK (VALUE > 0)", "SET datestyle = 'ISO, DMY'")
	random, succeeded := rand.New(rand.NewPCG(71, 1)), 0
	for i, typ := range templateTypes {
		named := func(text string) string { return strings.ReplaceAll(text, "@", fmt.Sprint(i)) }
		runEach(t, c, named("CREATE TABLE t@ (id int UNIQUE, n int, c "+typ+")"),
			named("CREATE PROCEDURE p@(a "+typ+", b "+typ+") LANGUAGE sql AS "+
				"'INSERT INTO t@ (c) VALUES (a), (b)'"), "BEGIN", "SAVEPOINT s")
		try := func(text string) string {
			got, err := outcomeOf(t, c, text)
			if e, failed := errors.AsType[*pgconn.PgError](err); failed {
				got += " " + e.Message
			} else {
				rows, _ := outcomeOf(t, c, named("SELECT n, c::text FROM t@"))
				got += rows
			}
			runEach(t, c, "ROLLBACK TO s")
			return got
		}
		var valid []string
		for _, literal := range templateLiterals {
			if _, err := outcomeOf(t, c, named("INSERT INTO t@ (c) VALUES ("+literal+") --")); err == nil {
				valid = append(valid, literal)
				runEach(t, c, "RELEASE s; SAVEPOINT s")
			}
			runEach(t, c, "ROLLBACK TO s")
		}
		for _, literal := range templateLiterals {
			for _, form := range templateForms {
				pair := []any{literal, valid[random.IntN(len(valid))]}
				random.Shuffle(2, func(i, j int) { pair[i], pair[j] = pair[j], pair[i] })
				text := named(fmt.Sprintf(form, pair...))
				got, want := try(text), try(text+" --")
				if got != want {
					t.Errorf("%s, with c %s\n got %s\nwant %s", text, typ, got, want)
				}
				succeeded += strings.Count(got, "SELECT")
			}
		}
		runEach(t, c, "ROLLBACK")
	}
	if succeeded < 1000 {
		t.Errorf("only %d statements succeeded", succeeded)
	}
}

// TestPassedLocksHideNoWrite has transactions add to one row, of which some then read it or write
// it in a way that does not commute. Each must see all that had the lock before it.
func TestPassedLocksHideNoWrite(t *testing.T) {
	const clients, rounds = 12, 6
	url := newNetwork(t).url()
	c := nodetest.Connect(t, url)
	runEach(t, c, "CREATE TABLE total (id int PRIMARY KEY, n int, paid numeric(10,2), seen int)",
		"INSERT INTO total VALUES (1, 0, 0, 0)", "CREATE TABLE log (client int, round int)")
	const add = "UPDATE total SET n = n + 1, paid = paid - 0.25 WHERE id = 1"
	var turn sync.Mutex // guards owners, which only the owner of the row lock uses
	owners := 0
	var running sync.WaitGroup
	for client := range clients {
		c := nodetest.Connect(t, url)
		running.Go(func() {
			for round := range rounds {
				_, err := nodetest.Answer(t, c, "BEGIN; "+add)
				turn.Lock()
				owners++
				want := fmt.Sprint(owners)
				turn.Unlock()
				_, logged := nodetest.Answer(t, c,
					fmt.Sprintf("INSERT INTO log VALUES (%d, %d)", client, round))
				got, read := want, error(nil)
				switch (client + round) % 9 {
				case 0:
					got, read = nodetest.Answer(t, c, "SELECT count(*) FROM log")
				case 1:
					got, read = nodetest.Answer(t, c, "UPDATE total SET seen = n WHERE id = 1 RETURNING seen")
				case 2:
					got, read = nodetest.Answer(t, c, "SELECT n FROM total FOR UPDATE")
				}
				_, committed := nodetest.Answer(t, c, "COMMIT")
				if err := errors.Join(err, logged, read, committed); err != nil || got != want {
					t.Errorf("owner %s of the lock has read %s: %v", want, got, err)
				}
			}
		})
	}
	running.Wait()
	nodetest.ExpectAll(t, c, "SELECT n, paid, (SELECT count(*) FROM log) FROM total", "72|-18.00|72")
}
