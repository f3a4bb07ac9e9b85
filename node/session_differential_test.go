package node_test

import (
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"

	"weir/node/nodetest"
	"weir/testnet/sqldiff"
)

var searchSessions = flag.Uint64("sqldiff.sessions", 10, "the programs of TestSearchSessions")

func newSessionTester(t *testing.T) *sqldiff.SessionTester {
	return &sqldiff.SessionTester{
		Weir:     "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir",
		Postgres: referenceDatabase(t) + " timezone=UTC",
	}
}

// TestSearchSessions runs generated session programs. With -v it also shows those that end early,
// because only one system accepts a statement.
func TestSearchSessions(t *testing.T) {
	tester, seen, refused := newSessionTester(t), map[string]int{}, uint64(0)
	for seed := *searchSeed; seed < *searchSeed+*searchSessions; seed++ {
		program, err := sqldiff.GenerateSession(seed)
		if err == nil {
			err = tester.Run(t.Context(), program)
		}
		kind, report := failureKind(err), t.Errorf
		if errors.Is(err, sqldiff.ErrRefused) {
			refused, report = refused+1, t.Logf
		}
		if seen[kind]++; err != nil && seen[kind] <= *searchShrink && testing.Verbose() {
			program = tester.Shrink(t.Context(), program,
				func(err error) bool { return failureKind(err) == kind })
			report("seed %d: %q\n%v", seed, program, tester.Run(t.Context(), program))
		} else if err != nil {
			report("seed %d: %s", seed, kind)
		}
	}
	t.Logf("%d statements compared; %d programs ended early", tester.Statements, refused)
	if 3*refused > *searchSessions+3 {
		t.Error("the programs compare too little")
	}
}

func failureKind(err error) string {
	if d, ok := errors.AsType[*sqldiff.Difference](err); ok {
		return d.Kind
	}
	return fmt.Sprint(err)
}

// sessionRegressions are the programs whose results once differed, by symptom.
var sessionRegressions = map[string]string{
	"statements after a COMMIT in a message are not atomic": `
		simple: BEGIN; COMMIT; INSERT INTO p.t VALUES (2, 2); INSERT INTO p.t VALUES (1, 1)`,
	"a pipeline that begins with another statement than a write is not atomic": `
		pipeline: TRUNCATE p.t; INSERT INTO p.t VALUES (2, 2), (2, 2)
		pipeline: SELECT set_config('app.x', '1', true); SHOW app.x`,
	"Flush commits a pipeline": `
		flushed: INSERT INTO p.t VALUES (2, 2); INSERT INTO p.t VALUES (1, 1)`,
	"a transaction loses its isolation level": `
		simple: BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY; SET TRANSACTION DEFERRABLE
		simple: SHOW transaction_isolation; RESET ALL; SHOW transaction_isolation
		simple: SHOW transaction_read_only; COMMIT
		simple: BEGIN; BEGIN ISOLATION LEVEL SERIALIZABLE; SHOW transaction_isolation`,
	"a read-only transaction writes": `
		simple: BEGIN READ ONLY; SAVEPOINT s; SET TRANSACTION READ WRITE
		simple: ROLLBACK TO s; SELECT nextval('p.a_id_seq')`,
	"ROLLBACK TO keeps channels and cursors": `
		simple: LISTEN a; BEGIN; SAVEPOINT s; UNLISTEN a; LISTEN b
		simple: DECLARE c CURSOR WITH HOLD FOR SELECT 1; ROLLBACK TO s; COMMIT`,
	"cursors follow the message instead of the transaction": `
		simple: DECLARE c CURSOR WITH HOLD FOR SELECT 1; SELECT 1
		simple: BEGIN; DECLARE d CURSOR WITH HOLD FOR SELECT 1; ROLLBACK AND CHAIN; COMMIT`,
	"ROLLBACK does not undo DISCARD TEMP": `
		simple: CREATE TEMP TABLE tmp AS SELECT 1 AS n
		simple: BEGIN; DISCARD TEMP; ROLLBACK; TABLE tmp`,
	"currval forgets other sequences, and survives DISCARD": `
		simple: INSERT INTO p.a DEFAULT VALUES
		simple: INSERT INTO p.b DEFAULT VALUES
		simple: SELECT currval('p.a_id_seq'), lastval()
		simple: SELECT setval('p.a_id_seq', 50)
		simple: SELECT lastval()
		simple: DISCARD ALL
		simple: SELECT lastval()`,
	"a value in a result changes a setting": `
		simple: SELECT set_config('app.y', '', true), E'\x01false\x01app.x\x01injected'`,
	"set_config has no effect inside an expression": `
		simple: SELECT length(set_config('app.x', E'''a\nb''', false)), current_setting('app.x')`,
	"a missing setting is NULL": `
		simple: SELECT * FROM p.t WHERE id = current_setting('app.x')::int
		simple: SET app.x = 1; RESET app.x`,
	"coalesced INSERTs lose their WITH queries": `
		simple: BEGIN; INSERT INTO p.t VALUES (2, 2)
		simple: WITH d AS (DELETE FROM p.t WHERE id = 1) INSERT INTO p.t VALUES (3, 3); COMMIT`,
	"a NULL parameter of a write loses its type": `
		simple: PREPARE q (numeric) AS UPDATE p.t SET n = coalesce($1, 1) / 2 * 10; EXECUTE q (NULL)`,
	"the subscript of a parameter becomes a part of its type": `
		simple: PREPARE q (int[]) AS UPDATE p.t SET n = length($1[2]::text); EXECUTE q ('{4,5}')`,
	"a SKIP LOCKED subquery reads the table that a WITH query hides": `
		simple: SET search_path = p; BEGIN
		simple: WITH a AS (TABLE t) DELETE FROM t WHERE id = (SELECT id FROM a FOR UPDATE SKIP LOCKED)`,
	"now() is 1970 beside a volatile function": `
		simple: SELECT now() - random() * interval '1 day' > '2020-01-01'
		simple: SELECT set_config('app.x', (now() > '2020-01-01')::text, false)`,
}

func TestSessionsEqualPostgres(t *testing.T) {
	tester := newSessionTester(t)
	for symptom, program := range sessionRegressions {
		t.Run(symptom, func(t *testing.T) {
			if err := tester.Run(t.Context(), parseSession(program)); err != nil {
				t.Error(err)
			}
		})
	}
}

// parseSession parses a program that has one message on each line.
func parseSession(text string) (program []sqldiff.Message) {
	for line := range strings.Lines(strings.TrimSpace(text)) {
		framing, statements, _ := strings.Cut(strings.TrimSpace(line), ": ")
		program = append(program, sqldiff.Message{
			Framing: sqldiff.Framing(framing), Statements: strings.Split(statements, "; "),
		})
	}
	return program
}
