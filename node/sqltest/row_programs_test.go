package sqltest_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/node/nodetest"
)

var programRounds = flag.Int("program-rounds", 400, "statements that try row programs")

const programSchema = `
CREATE TABLE parent (k int PRIMARY KEY, n int NOT NULL CHECK (n < 40), s varchar(3) UNIQUE,
	twice int GENERATED ALWAYS AS (2 * n) STORED);
CREATE TABLE child (k int PRIMARY KEY, n int REFERENCES parent ON DELETE CASCADE, s text);
CREATE INDEX ON child (n);
CREATE TABLE guarded (k int PRIMARY KEY, n int, s text) WITH (history = true);
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY;
CREATE POLICY small ON guarded USING (n < 5);
CREATE TABLE keyless (k int, n int, s text);
CREATE TABLE log (id serial, line text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	INSERT INTO log (line) VALUES (concat(TG_OP, OLD, NEW));
	IF TG_WHEN = 'BEFORE' THEN
		IF NEW.k = 3 THEN RETURN NULL; END IF;
		NEW.s := upper(NEW.s);
	END IF;
	RETURN NEW;
END $$;
CREATE TRIGGER a BEFORE INSERT OR UPDATE ON child FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER b AFTER UPDATE OR DELETE ON parent FOR EACH ROW EXECUTE FUNCTION note();
GRANT ALL ON parent, child, guarded, keyless, log TO alice;
GRANT USAGE ON ALL SEQUENCES IN SCHEMA SCHEMA_NAME TO alice`

// programStatements have the variables a, b and c, and @ for a table.
var programStatements = []string{
	"INSERT INTO @ (k, n, s) VALUES (:a, :b, :c)",
	"INSERT INTO @ (k, n, s) VALUES (:a, 10 / :b, :c), (:a + 1, :b, NULL)",
	"INSERT INTO @ (k, n) VALUES (:a, :b) ON CONFLICT (k) DO UPDATE SET n = @.n + excluded.n",
	"UPDATE @ SET n = n + :b WHERE k = :a",
	"UPDATE @ SET n = 12 / :b, s = :c WHERE k = :a AND n > 0",
	"UPDATE @ SET n = CASE WHEN n > 2 THEN 7 / :b ELSE n END WHERE k = :a + 1",
	"UPDATE @ SET k = :b WHERE k = :a",
	"UPDATE @ SET n = :b WHERE s = :c",
	"UPDATE @ SET s = s || :c WHERE k > :a AND k < :a + 2",
	"DELETE FROM @ WHERE k = :a AND n <> :b",
	"DELETE FROM @ WHERE n = :b AND s = :c",
	"SELECT concat(n / :b, s, :c) FROM @ WHERE k = :a",
	"SELECT (SELECT n / :b FROM @ WHERE CAST(:a AS bigint) = k) WHERE true",
	"SELECT EXISTS (SELECT FROM @ WHERE k = :a AND s <> :c) WHERE true",
	"SELECT k + :a FROM @ WHERE s = :c AND k = :b",
}

var programTables = []string{"parent", "parent", "child", "guarded", "keyless"}

// programSide is a schema whose statements either have row programs, or are kept from having any.
type programSide struct {
	general     bool
	weir, alice *pgconn.PgConn
}

// direct returns a statement with literals. Templates do not take a comment.
func (s programSide) direct(text, a, b, c string) string {
	if text = strings.NewReplacer(":a", a, ":b", b, ":c", c).Replace(text); text[0] != 'S' {
		text += " RETURNING k, n, s"
	}
	if s.general {
		return "-- general\n" + text
	}
	return text
}

// routine returns a procedure that runs a statement. One with a subquery has no program.
func (s programSide) routine(name, text string) string {
	one := map[bool]string{false: "true", true: "(SELECT true)"}[s.general]
	if text = strings.ReplaceAll(text, ":", ""); text[0] == 'S' {
		text += " AND " + one
	} else {
		text += " RETURNING concat(k, n, s, " + one + ")"
	}
	return "CREATE PROCEDURE " + name + "(a int, b int, c text, INOUT r text) LANGUAGE plpgsql AS " +
		"$$ BEGIN " + text + " INTO r; END $$"
}

func outcomeOf(t *testing.T, c *pgconn.PgConn, text string) string {
	answer, err := nodetest.Answer(t, c, text)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return "error " + e.Code + " " + e.Message
	} else if err != nil {
		t.Fatal(err)
	}
	return answer
}

func startProgramSides(t *testing.T) (sides []programSide) {
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Roles = append(g.Roles,
			auth.Role{Name: "alice", In: "weir", Gateways: []string{auth.AnyWriter}})
	})
	for _, schema := range []string{"fast", "general"} {
		s := programSide{
			schema == "general", nodetest.Connect(t, n.DSN("weir")), nodetest.Connect(t, n.DSN("alice")),
		}
		setup := []string{"CREATE SCHEMA " + schema, "SET search_path = " + schema}
		setup = append(setup, strings.ReplaceAll(programSchema, "SCHEMA_NAME", schema))
		var routines string
		for i, text := range programStatements {
			for _, table := range programTables[1:] {
				if table != "keyless" || !strings.Contains(text, "CONFLICT") {
					routines += s.routine(fmt.Sprint(table, i), strings.ReplaceAll(text, "@", table)) + ";"
				}
			}
		}
		for _, text := range append(setup, routines) {
			if _, err := nodetest.Answer(t, s.weir, text); err != nil {
				t.Fatal(text, err)
			}
		}
		outcomeOf(t, s.alice, setup[1])
		sides = append(sides, s)
	}
	return sides
}

func TestRowProgramsMatchTheGeneralPath(t *testing.T) {
	sides := startProgramSides(t)
	compare := func(as func(programSide) (*pgconn.PgConn, string)) string {
		fast, text := as(sides[0])
		general, other := as(sides[1])
		got, want := outcomeOf(t, fast, text), outcomeOf(t, general, other)
		if fast.TxStatus() != 'I' {
			got, want = got+outcomeOf(t, fast, "COMMIT"), want+outcomeOf(t, general, "COMMIT")
		}
		if got != want {
			t.Fatalf("%s\ngives %q, but the general path %q", text, got, want)
		}
		return got
	}
	r, states := rand.New(rand.NewPCG(1, 2)), map[string]bool{}
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	for range *programRounds {
		i, table := r.IntN(len(programStatements)+4)%len(programStatements), pick(programTables...)
		a, b := fmt.Sprint(r.IntN(6)), pick("0", "1", "2", "3", "4", "30", "2147483647", "NULL")
		c, asAlice, way := pick("'x'", "'y'", "'long'", "NULL"), r.IntN(3) == 0, r.IntN(25)
		change := pick("REVOKE UPDATE ON @ FROM", "REVOKE SELECT ON @ FROM", "GRANT ALL ON @ TO")
		got := compare(func(s programSide) (*pgconn.PgConn, string) {
			conn := map[bool]*pgconn.PgConn{false: s.weir, true: s.alice}[asAlice]
			switch {
			case way == 0:
				return s.weir, strings.ReplaceAll(change, "@", table) + " alice"
			case way%4 == 0:
				return conn, s.direct(strings.ReplaceAll(programStatements[i], "@", table), a, b, c)
			case way%2 == 0: // the session runs it too, and validators repeat even a query
				text := s.direct(strings.ReplaceAll(programStatements[i], "@", table), a, b, c)
				outcomeOf(t, conn, "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO log (line) VALUES ('')")
				return conn, text
			}
			return conn, fmt.Sprintf("CALL %s%d(%s, %s, %s, NULL)", table, i, a, b, c)
		})
		if state, failed := strings.CutPrefix(got, "error "); failed {
			states[state[:5]] = true
		}
	}
	for _, query := range []string{
		"TABLE parent", "TABLE child", "TABLE guarded", "TABLE keyless", "SELECT line FROM log",
		"SELECT k, n, s, weir_deleted FROM guarded_history",
	} {
		if got := compare(func(s programSide) (*pgconn.PgConn, string) {
			return s.weir, query
		}); strings.HasPrefix(got, "error") {
			t.Error(query, got)
		}
	}
	for _, state := range []string{"22001", "22012", "23502", "23503", "23505", "42501"} {
		if !states[state] {
			t.Errorf("no statement has failed with %s, only with %v", state, states)
		}
	}
}

func TestRevokedPrivilegeIsNotRemembered(t *testing.T) {
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "alice", In: "weir", Rights: []string{"CREATE"}})
	})
	c := nodetest.Connect(t, n.DSN("weir"))
	if _, err := nodetest.Answer(t, c, `CREATE TABLE t (k int PRIMARY KEY, n int);
		CREATE PROCEDURE bump() LANGUAGE plpgsql SECURITY DEFINER AS
			'BEGIN UPDATE t SET n = n + 1 WHERE k = 1; END';
		ALTER PROCEDURE bump OWNER TO alice; GRANT SELECT, UPDATE ON t TO alice`); err != nil {
		t.Fatal(err)
	}
	for _, privilege := range []string{"SELECT", "UPDATE"} {
		got := outcomeOf(t, c,
			"DO 'BEGIN CALL bump(); REVOKE "+privilege+" ON t FROM alice; CALL bump(); END'")
		if !strings.HasPrefix(got, "error 42501 permission denied for t") {
			t.Errorf("without %s: %q", privilege, got)
		}
	}
}

func TestPreparedWritesUseTheValuesOfEachExecution(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	outcomeOf(t, c, `CREATE TABLE t (k int PRIMARY KEY, n int, s varchar(3));
		CREATE SCHEMA other; CREATE TABLE other.t (LIKE t);
		CREATE PROCEDURE put(k int) LANGUAGE plpgsql AS
			$$ BEGIN INSERT INTO t VALUES (k, 0, current_setting('my.tag', true)); END $$`)
	for name, text := range map[string]string{
		"insert": "INSERT INTO t VALUES ($1, 10 / $2, $3)", "call": "CALL put($1)",
		"update": "UPDATE t SET n = n + $2 WHERE k >= $1",
	} {
		if _, err := c.Prepare(t.Context(), name, text, nil); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range [][2]string{
		{"insert 1 1 a", "INSERT 0 1"},
		{"insert 2 2 b", "INSERT 0 1"},
		{"insert 2 5 c", "23505"},
		{"insert 3 0 c", "22012"},
		{"insert 3 5 long", "22001"},
		{"insert 3 5 c", "INSERT 0 1"},
		{"update 1 1", "UPDATE 3"},
		{"update 3 7", "UPDATE 1"},
		{"update 3 2147483647", "22003"},
		{"call 4", "CALL"},
		{"SET my.tag = 'x'"},
		{"call 5", "CALL"},
		{"SET my.tag = 'y'"},
		{"call 6", "CALL"},
		{"SET search_path = other"},
		{"insert 7 1 d", "INSERT 0 1"},
		{"RESET search_path"},
		{"BEGIN"},
		{"insert 8 1 e", "INSERT 0 1"},
		{"insert 9 2 f", "INSERT 0 1"},
		{"COMMIT"},
		{"SET default_transaction_read_only = on"},
		{"update 1 1", "25006"},
	} {
		if step[1] == "" {
			outcomeOf(t, c, step[0])
			continue
		}
		words := bytes.Fields([]byte(step[0]))
		res := c.ExecPrepared(t.Context(), string(words[0]), words[1:], nil, nil).Read()
		got := res.CommandTag.String()
		if e, ok := errors.AsType[*pgconn.PgError](res.Err); ok {
			got = e.Code
		}
		if got != step[1] {
			t.Errorf("%s: got %s, want %s", step[0], got, step[1])
		}
	}
	const want = "(1,11,a)(2,6,b)(3,10,c)(4,0,)(5,0,x)(6,0,y)(8,10,e)(9,5,f)"
	got := outcomeOf(t, c, "SELECT string_agg(t::text, '' ORDER BY k) FROM t")
	if !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
