package node_test

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"weir/app/auth"
	"weir/internal/longtest"
	"weir/node"
	"weir/protocol"
	"weir/testnet/sqldiff"
)

var restorePrograms = flag.Int("sqldiff.restores", longtest.Choose(0, 2),
	"the programs of TestSearchRestores")

// serveRoles starts a network without consensus, whose organisation weir has the sub-roles beta and
// gamma.
func serveRoles(t *testing.T, version uint32, more ...auth.Role) string {
	return serveOriginal(t, version, more...).address
}

// serveOriginal is like serveRoles, for a network that can also import its own relations.
func serveOriginal(t *testing.T, version uint32, more ...auth.Role) *selfLinked {
	for _, program := range []string{"pg_dump", "pg_restore", "psql"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed", program)
		}
	}
	return newSelfLinked(node.ServeGateway(t, func(g *auth.Genesis) {
		g.ProtocolVersion, g.Parameters = version, auth.ParametersOf(version)
		g.Parameters.GatewayIdleMS = g.Parameters.IdleTimeoutMS // no producer idles during a test
		g.Parameters.SegmentLeaves = 1                          // single statements can expire
		for _, name := range sqldiff.RestoreRoles[1:] {
			g.Roles = append(g.Roles, auth.Role{
				Name: name, In: "weir", Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
			})
		}
		g.Roles = append(g.Roles, more...)
	}))
}

// TestSearchRestores sends generated databases through a dump and a restore:
//
//	go test ./node -v -timeout 0 -run TestSearchRestores -sqldiff.restores 1000000 -sqldiff.time 4h
func TestSearchRestores(t *testing.T) {
	if *restorePrograms == 0 {
		longtest.Require(t, "runs pg_dump for each program")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // catalog queries allocate much
	var tester sqldiff.RestoreTester
	start := time.Now()
	for seed := *searchSeed; seed < *searchSeed+uint64(*restorePrograms) &&
		(*searchTime == 0 || time.Since(start) < *searchTime); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			original, restored := serveOriginal(t, protocol.Newest), serveRoles(t, protocol.Newest)
			if err := tester.Run(t.Context(), seed, original, restored, t.TempDir()); err != nil {
				t.Error(err)
			}
		})
	}
	t.Logf("%+v", tester)
	if tester.Programs > 5 && (tester.Accepted < tester.Statements/4 || tester.Views < tester.Warned) {
		t.Error("the programs compare too little")
	}
	if tester.Programs > 50 && min(tester.Models, tester.Imported, tester.Expired) == 0 {
		t.Error("the programs lack models, imported rows or expired rows")
	}
}

func roleURL(role, address string) string { return "postgres://" + role + "@" + address + "/weir" }

// acceptingLosses returns the URL with which pg_dump succeeds although a restore would differ.
func acceptingLosses(url string) string { return url + "?options=-c%20weir.dump_loses%3Don" }

// expectRows runs statements with psql, and compares the rows that they print.
func expectRows(t *testing.T, url, statements, want string) {
	t.Helper()
	out := runProgram(t, "psql", statements, "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", url)
	var rows []string
	for line := range strings.Lines(out) {
		if !strings.Contains(line, "NOTICE: ") && !strings.HasPrefix(line, "HINT: ") {
			rows = append(rows, strings.TrimSpace(line))
		}
	}
	if got := strings.Join(rows, " "); got != want {
		t.Errorf("%s\ngot  %s\nwant %s", statements, got, want)
	}
}

func expectText(t *testing.T, out string, parts ...string) {
	t.Helper()
	for _, want := range parts {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}

// A slow producer keeps the first day open. The rows of the other one must not close it during the
// restore, nor become late although they are inserted one by one.
func TestRestoreKeepsOrderWatermarkAndOwners(t *testing.T) {
	original, restored := serveRoles(t, protocol.Newest), serveRoles(t, protocol.Newest)
	from, to := roleURL("weir", original), roleURL("weir", restored)
	runPSQL(t, from, `CREATE SCHEMA b AUTHORIZATION beta; SET timezone = 'Asia/Tokyo';
		CREATE STREAM s (n int, at timestamptz, day date GENERATED ALWAYS AS (at::date) STORED,
			WATERMARK FOR at AS at);
		GRANT INSERT, SELECT ON s TO gamma, beta;`)
	runPSQL(t, roleURL("beta", original), `CREATE FUNCTION b.one() RETURNS int RETURN 1;
		CREATE MATERIALIZED VIEW b.days AS SELECT sum(n) FROM TUMBLE(s, at, INTERVAL '1 day')
			GROUP BY window_end EMIT ON WINDOW CLOSE;
		INSERT INTO s VALUES (9, '2025-01-01 20:00Z'), (5, '2025-01-02 01:00Z');`)
	runPSQL(t, from, "INSERT INTO s VALUES (7, '2025-01-09Z'), (1, '2025-01-02 02:00Z')")
	file := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "--inserts", "-f", file, "-d", from)
	runPSQL(t, to, `\i `+file)
	expectRows(t, to, `SELECT n, day FROM s WHERE weir_offset = 0;
		TABLE b.days; SELECT count(*) FROM s_late; \dn b`, "9|2025-01-02 9 0 b|beta")
	expectRows(t, to, "COPY s (n) TO STDOUT", "9 5 7 1")
	expectText(t, runPSQL(t, to, "SHOW CREATE STREAM s"),
		"SET STATEMENT timezone = 'Asia/Tokyo' FOR CREATE STREAM")
}

func TestDumpWarnsOfLossesAndRestoresNoRowTwice(t *testing.T) {
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, url, `CREATE STREAM s (n int, at timestamp, WATERMARK FOR at AS at)
			WITH (corrections = true);
		CREATE TABLE h (id int PRIMARY KEY) WITH (history = true);
		CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM s;
		CREATE MATERIALIZED VIEW above AS TABLE total;
		CREATE MATERIALIZED VIEW stopped AS TABLE h; ALTER MATERIALIZED VIEW stopped SUSPEND;
		CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:`+strings.Repeat("AB", 32)+`');
		CREATE STREAM sales (network text, n int) FROM NETWORK north STREAM sales;
		INSERT INTO s VALUES (5, '2025-01-01'); INSERT INTO s VALUES (7, '2025-01-02'), (1, '2025-01-03');
		DELETE FROM s WHERE n = 1; ERASE FROM s WHERE weir_offset = 0;
		GRANT INSERT ON s TO beta WRITERS (m1);`)
	file := filepath.Join(t.TempDir(), "dump")
	expectText(t, runProgram(t, "pg_dump", "", "-t", "s", "-f", file, "-d", acceptingLosses(url)),
		"expired or erased rows: public.total, public.above\n", "after a restore: public.stopped\n",
		"their corrections: public.s\n", "their history: public.h\n", "no more rows: public.sales\n",
		"these servers: north\n", "grants on these streams: public.s\n")
	expectText(t, runProgram(t, "psql", "", "-X", "-f", file, "-d", url), "existed before")
	expectRows(t, url, "SELECT count(*) FROM s WHERE n = 7", "1")
}

// The options may come from ALTER, and need not be in the text of a definition. A dump qualifies
// all names, also before MATCH_RECOGNIZE.
func TestDumpKeepsOptionsAndPatterns(t *testing.T) {
	from := roleURL("weir", serveRoles(t, protocol.Newest))
	to := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, from, `CREATE STREAM s (at timestamp, WATERMARK FOR at AS at)
			WITH (backlog_retention = '1 hour');
		CREATE TABLE t (n int) WITH (backlog_retention = 0);
		CREATE MATERIALIZED VIEW v AS TABLE t;
		CREATE MATERIALIZED VIEW pairs AS SELECT * FROM s
			MATCH_RECOGNIZE (ORDER BY at MEASURES count(*) AS n PATTERN (a b) DEFINE b AS b.at > a.at);
		ALTER MATERIALIZED VIEW v SET (backlog_retention = '2 days', state_entries = 9);
		create materialized view w with (allowed_lateness = interval '3' hour) as
			select window_end from tumble(s, at, interval '1 day') group by 1;`)
	file := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "-f", file, "-d", from)
	runPSQL(t, to, `\i `+file)
	expectRows(t, to, "SELECT reloptions FROM pg_class WHERE relname ~ '^[stvw]$' ORDER BY relname",
		"{backlog_retention=01:00:00} {backlog_retention=00:00:00} "+
			`{state_entries=9,backlog_retention=48:00:00} {"allowed_lateness=3 hour"}`)
}

// The workers of pg_restore have sessions of their own, which have not seen the failed CREATE.
func TestParallelRestoreAppendsNoRowTwice(t *testing.T) {
	longtest.Require(t, "runs pg_dump")
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, url, `CREATE STREAM s (n int); CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM s;
		INSERT INTO s VALUES (5)`)
	file := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "-Fc", "-t", "s", "-f", file, "-d", url)
	runProgram(t, "pg_restore", "", "-j2", "--data-only", "-d", url, file)
	out, _ := exec.CommandContext(t.Context(), "pg_restore", "-j2", "--clean", "-d", url, file).
		CombinedOutput()
	expectText(t, string(out), "existed before")
	expectRows(t, url, "TABLE v", "10")
}

// Each organisation restores its own schema, which the network has already created.
func TestOrganisationRestoresItsSchema(t *testing.T) {
	longtest.Require(t, "runs pg_dump")
	url := roleURL("other", serveRoles(t, protocol.Newest, auth.Role{
		Name: "other", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
	}))
	runPSQL(t, url, "CREATE STREAM s (n int); INSERT INTO s VALUES (1);")
	runPSQL(t, strings.Replace(url, "other", "weir", 1), "CREATE TABLE t (n int)")
	file := filepath.Join(t.TempDir(), "dump")
	expectText(t, runProgram(t, "pg_dump", "", "--clean", "-n", "other", "-f", file, "-d", url),
		"restore its own schemas: other, weir\n")
	runPSQL(t, url, `INSERT INTO s VALUES (2); \i `+file)
	expectRows(t, url, "TABLE s", "1")
}

// The workers of pg_restore copy in a transaction, which holds only one batch of a stream. These
// rows also take more than one part, and have descending times and another owner.
func TestParallelRestoreOfLongStream(t *testing.T) {
	longtest.Require(t, "runs pg_dump")
	from := roleURL("weir", serveRoles(t, protocol.Newest))
	to := roleURL("weir", serveRoles(t, protocol.Newest))
	script := "CREATE STREAM s (n int, at timestamptz, WATERMARK FOR at AS at);"
	for n := 21000; n > 0; n -= 7000 {
		script += fmt.Sprintf(
			"INSERT INTO s SELECT n, to_timestamp(n) FROM generate_series(%d, %d, -1) n;", n, n-6999)
	}
	runPSQL(t, from, script+`CREATE TABLE h (n int PRIMARY KEY) WITH (history = true);
		INSERT INTO h SELECT generate_series(1, 20001); ALTER TABLE s OWNER TO beta`)
	dir := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "-Fd", "-f", dir, "-d", acceptingLosses(from))
	runProgram(t, "pg_restore", "", "-j2", "-d", to, dir)
	expectRows(t, to, `SELECT count(*) FROM s_on_time WHERE n + weir_offset = 21000;
		SELECT count(*) FROM h_history; SELECT has_table_privilege('s', 'INSERT')`, "21000 20001 f")
}

// Rows that are loaded after the definitions must not be behind the dump's watermark.
func TestRestoreOfDefinitionsLeavesWatermark(t *testing.T) {
	longtest.Require(t, "runs pg_dump")
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, url, `CREATE STREAM s (at timestamp, WATERMARK FOR at AS at);
		INSERT INTO s VALUES ('2025-01-01'), ('2025-02-02');`)
	if out := runProgram(t, "pg_dump", "", "-s", "-d", url); strings.Contains(out, "2025-") {
		t.Errorf("the definitions contain a watermark:\n%s", out)
	}
	file := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "-Fc", "-f", file, "-d", url)
	runProgram(t, "pg_restore", "", "--clean", "--schema-only", "-d", url, file)
	runProgram(t, "pg_restore", "", "--data-only", "-d", url, file)
	expectRows(t, url, "SELECT count(*) FROM s_on_time", "2")
}

func TestRandomValuesIntoStream(t *testing.T) {
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	expectRows(t, url, `CREATE STREAM s (id uuid, n int); CREATE SEQUENCE q;
		INSERT INTO s VALUES (gen_random_uuid(), 3), (gen_random_uuid(), 1 + (random() > 2)::int);
		INSERT INTO s SELECT gen_random_uuid(), n FROM generate_series(9, 7, -1) n;
		SELECT count(DISTINCT id), array_agg(n ORDER BY weir_offset) FROM s`, "5|{3,1,9,8,7}")
	expectText(t, runProgram(t, "psql", "INSERT INTO s (n) VALUES (nextval('q'))", "-X", "-d", url),
		"sequences in INSERT into a stream are not supported")
}

// A dump has an empty search path, and the schema of a model exists before the restore.
func TestDumpQualifiesModels(t *testing.T) {
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	expectRows(t, url, `CREATE SCHEMA p; SET search_path = p; CREATE TABLE t (m int);
		CREATE MODEL m WITH (kind = 'linear', label = 'y') AS SELECT 1 AS m, 2 AS y;
		INSERT INTO t VALUES (1); INSERT INTO t VALUES (2); INSERT INTO t VALUES (3);
		CREATE VIEW v AS SELECT predict(m, m) FROM ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(m));
		ALTER TABLE t RENAME TO u; SET search_path = ''; SELECT pg_get_viewdef('p.v'::regclass)`,
		"SELECT predict(p.m, m) FROM ml_predict(TABLE p.u, model p.m, descriptor(m));")
}

// pg_dump postpones the query of the plain view, and --clean begins by replacing it.
func TestCleanRestoreOfPostponedViewIntoEmptyNetwork(t *testing.T) {
	longtest.Require(t, "runs pg_dump")
	from := roleURL("weir", serveRoles(t, protocol.Newest))
	to := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, from, `CREATE SCHEMA p; CREATE TABLE p.t (k int PRIMARY KEY);
		INSERT INTO p.t VALUES (4);
		CREATE MATERIALIZED VIEW p.v AS TABLE p.t; CREATE VIEW p.w AS TABLE p.v;`)
	file := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "-Fc", "-f", file, "-d", from)
	runProgram(t, "pg_restore", "", "--clean", "--if-exists", "-d", to, file)
	expectRows(t, to, "TABLE p.w", "4")
}
