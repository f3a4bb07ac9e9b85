package postgres_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

// hazards lists tables @, and changes that logical replication does not convey row by row.
var hazards = []struct{ name, create, change string }{
	{
		"identity_index", `CREATE TABLE @ (id int PRIMARY KEY, u text NOT NULL UNIQUE, v int);
		ALTER TABLE @ REPLICA IDENTITY USING INDEX @_u_key; INSERT INTO @ VALUES (1, 'a'), (2, 'b')`,
		"UPDATE @ SET id = 10 WHERE id = 1; DELETE FROM @ WHERE id = 2; INSERT INTO @ VALUES (3, 'c')",
	},
	{
		"identity_changed_and_back", `CREATE TABLE @ (id int PRIMARY KEY, u int NOT NULL UNIQUE);
		INSERT INTO @ VALUES (1, 1)`, `ALTER TABLE @ REPLICA IDENTITY USING INDEX @_u_key;
		UPDATE @ SET id = 2; ALTER TABLE @ REPLICA IDENTITY DEFAULT`,
	},
	{
		"included_column", `CREATE TABLE @ (id int, v int NOT NULL, PRIMARY KEY (id) INCLUDE (v));
		INSERT INTO @ VALUES (1, 1)`, "UPDATE @ SET v = 2; UPDATE @ SET v = 3",
	},
	{
		"deferrable_key", `CREATE TABLE @ (id int PRIMARY KEY DEFERRABLE, v int);
		ALTER TABLE @ REPLICA IDENTITY FULL; INSERT INTO @ VALUES (1, 1), (2, 2), (3, 3)`,
		`UPDATE @ SET id = id + 1; SET CONSTRAINTS ALL DEFERRED; INSERT INTO @ VALUES (2, 9);
		DELETE FROM @ WHERE v = 9`,
	},
	{
		"generated_column", `CREATE TABLE @ (id int PRIMARY KEY, v numeric, t text, c char(3),
		g numeric(6,1) GENERATED ALWAYS AS (v / 3) STORED,
		h text GENERATED ALWAYS AS (md5(t) || c || id) STORED, k int GENERATED ALWAYS AS (7) STORED);
		ALTER TABLE @ ALTER t SET STORAGE EXTERNAL; INSERT INTO @ VALUES (1, 1, repeat('x', 9000), 'a')`,
		`UPDATE @ SET v = 2; INSERT INTO @ VALUES (2, NULL, 'it''s \', 'b')`,
	},
	{"partition_truncated", partitioned, "TRUNCATE @_1"},
	{"partition_dropped", partitioned, "DROP TABLE @_1"},
	{"partition_detached", partitioned, "ALTER TABLE @ DETACH PARTITION @_1"},
	{
		"partition_attached", partitioned, `CREATE TABLE @_3 (v text, id int NOT NULL);
		INSERT INTO @_3 VALUES ('x', 3); ALTER TABLE @ ATTACH PARTITION @_3 FOR VALUES IN (3)`,
	},
	{
		"partition_changed_while_detached", partitioned, `ALTER TABLE @ DETACH PARTITION @_1;
		UPDATE @_1 SET v = 'new'; ALTER TABLE @ ATTACH PARTITION @_1 FOR VALUES IN (1)`,
	},
	{
		"full_root_only", partitioned + `; ALTER TABLE @ REPLICA IDENTITY FULL;
		ALTER TABLE @ ALTER v SET STORAGE EXTERNAL; INSERT INTO @ VALUES (4, repeat('x', 9000))`,
		"UPDATE @ SET id = 6 WHERE id = 4",
	},
	{
		"rewritten",
		"CREATE TABLE @ (id int PRIMARY KEY, v numeric(10,2)); INSERT INTO @ VALUES (1, 1.5)",
		"ALTER TABLE @ ALTER v TYPE numeric(10,2) USING v * 100",
	},
	{
		"column_replaced", "CREATE TABLE @ (id int PRIMARY KEY, v int); INSERT INTO @ VALUES (1, 1)",
		"ALTER TABLE @ DROP v, ADD v int DEFAULT 5",
	},
	{
		"label_renamed", `CREATE TYPE @_e AS ENUM ('b', 'a');
		CREATE TABLE @ (id @_e PRIMARY KEY, v @_e[]);
		INSERT INTO @ VALUES ('a', '{b}')`, "ALTER TYPE @_e RENAME VALUE 'b' TO 'c'",
	},
	{
		"address_key", `CREATE TABLE @ (id inet PRIMARY KEY, v int);
		INSERT INTO @ SELECT '9.0.0.0'::inet + i * 99991, i FROM generate_series(1, 1100) i`,
		"ALTER TABLE @ ALTER v TYPE int USING v % 1099",
	},
	{
		"wide_rows", `CREATE TABLE @ (id int PRIMARY KEY, v int, t text); -- 24 MB as JSON
		INSERT INTO @ SELECT i, i, repeat(chr(1), 60000) FROM generate_series(1, 66) i`,
		"ALTER TABLE @ ALTER v TYPE int USING v % 66",
	},
	{
		"array_key", "CREATE TABLE @ (id int[] PRIMARY KEY, v int); INSERT INTO @ VALUES ('{2}', 1), " +
			"('{1,3}', 2)", "ALTER TABLE @ ALTER v TYPE int USING -v; DELETE FROM @ WHERE v = -1",
	},
	{
		"infinity", "CREATE TABLE @ (id int PRIMARY KEY, v timestamptz); INSERT INTO @ VALUES (1, " +
			"'-infinity')", "INSERT INTO @ VALUES (2, 'infinity')",
	},
}

const partitioned = `CREATE TABLE @ (id int PRIMARY KEY, v text) PARTITION BY LIST (id);
	CREATE TABLE @_1 PARTITION OF @ FOR VALUES IN (1);
	CREATE TABLE @_2 PARTITION OF @ FOR VALUES IN (2, 4, 6); INSERT INTO @ VALUES (1, 'a'), (2, 'b')`

// eachVersion runs a test with PostgreSQL 15, and as a long test with the oldest and the newest
// supported version.
func eachVersion(t *testing.T, test func(w *fixture, major int)) {
	t.Parallel()
	for _, major := range []int{13, 15, 18} {
		t.Run(fmt.Sprint(major), func(t *testing.T) {
			if major != 15 {
				longtest.Require(t, "it starts further versions of PostgreSQL")
			}
			test(newFixtureOf(t, major), major)
		})
	}
}

// TestUnsentChangesArrive checks that the rows are equal after each of the hazards.
func TestUnsentChangesArrive(t *testing.T) {
	eachVersion(t, func(w *fixture, major int) {
		var queries []string
		for _, h := range hazards {
			w.exec(strings.ReplaceAll(h.create, "@", h.name))
			queries = append(queries, "SELECT * FROM "+h.name+` ORDER BY concat(id) COLLATE "C"`)
		}
		if major >= 18 {
			w.exec("ALTER TABLE generated_column ADD virtual numeric GENERATED ALWAYS AS (v * 2) VIRTUAL")
		}
		w.start("")
		w.awaitEqual(queries...)
		for _, h := range hazards {
			w.exec(strings.ReplaceAll(h.change, "@", h.name))
		}
		w.awaitEqual(queries...)
		for _, name := range []string{"identity_index", "deferrable_key", "generated_column"} {
			if line := w.logged("table " + name + " with the database"); line != "" {
				w.Errorf("the changes were not streamed: %s", line)
			}
		}
	})
}

// TestWritesAfterAttachAndDetach checks that later changes follow the new membership of partitions,
// although the server has decoded changes from before.
func TestWritesAfterAttachAndDetach(t *testing.T) {
	eachVersion(t, func(w *fixture, _ int) {
		w.exec(strings.ReplaceAll(partitioned, "@", "t") + "; CREATE TABLE other (id int PRIMARY KEY)")
		w.into.Relations = []string{"other", "t"}
		stop := w.start("")
		w.awaitLog("copied table t")
		stop()
		w.exec(`CREATE TABLE t_3 (id int NOT NULL, v text); INSERT INTO t_3 VALUES (3, 'c');
			UPDATE t SET v = 'before'; ALTER TABLE t DETACH PARTITION t_1;
			ALTER TABLE t ATTACH PARTITION t_3 FOR VALUES IN (3)`)
		w.start("")
		w.awaitEqual("TABLE t ORDER BY id")
		w.exec("UPDATE t_1 SET v = 'detached'; UPDATE t SET v = 'after'")
		w.awaitEqual("TABLE t ORDER BY id")
	})
}

// TestEmptyPartitionNeedsNoComparison checks that creating a partition in advance is cheap.
func TestEmptyPartitionNeedsNoComparison(t *testing.T) {
	w := newFixture(t)
	w.exec(strings.ReplaceAll(partitioned, "@", "t"))
	w.start("")
	for _, sql := range []string{
		"SELECT", "DELETE FROM t WHERE id = 1",
		"CREATE TABLE t_3 PARTITION OF t DEFAULT; DELETE FROM t", "INSERT INTO t VALUES (3, 'c')",
	} {
		w.exec(sql)
		w.awaitEqual("TABLE t ORDER BY id")
	}
	if line := w.logged("comparing"); line != "" {
		t.Error(line)
	}
}

// TestChangeArrivesBeforeItsCommitIsVisible holds a commit after its flush, by making it wait for a
// standby that does not exist.
func TestChangeArrivesBeforeItsCommitIsVisible(t *testing.T) {
	w := newFixture(t)
	w.exec("SET synchronous_commit = local")
	w.exec("ALTER SYSTEM SET synchronous_commit = local")
	w.exec("ALTER SYSTEM SET synchronous_standby_names = absent")
	w.exec("SELECT pg_reload_conf(); " + strings.ReplaceAll(partitioned, "@", "t"))
	w.start("")
	w.awaitLog("copied table t")
	held := w.server.Connect(t, "postgres").Exec(t.Context(), `SET synchronous_commit = on;
		CREATE TABLE t_3 PARTITION OF t DEFAULT; DELETE FROM t`)
	w.exec(`DO $$ BEGIN LOOP
		PERFORM pg_sleep(0.3), pg_stat_clear_snapshot();
		PERFORM pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep';
		EXIT WHEN found OR EXISTS (SELECT FROM pg_class WHERE relname = 't_3');
		END LOOP; END $$`)
	if err := held.Close(); err != nil {
		t.Fatal(err)
	}
	w.awaitEqual("TABLE t ORDER BY id")
	w.exec("INSERT INTO t VALUES (3, 'c')")
	w.awaitEqual("TABLE t ORDER BY id")
	if line := w.logged("comparing"); line != "" {
		t.Error(line)
	}
}

// TestTransactionAfterLargeOne checks that the position within a split transaction does not apply
// to the next transaction, which arrives before the batch is sent.
func TestTransactionAfterLargeOne(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE t (id int PRIMARY KEY, v int, long text);
		ALTER TABLE t ALTER long SET STORAGE EXTERNAL;
		INSERT INTO t SELECT -i, 0, repeat('x', 9000) FROM generate_series(1, 80) i`)
	const sums = "SELECT count(*), sum(v), sum(length(long)) FROM t"
	w.into.Wait = 500 * time.Millisecond
	w.start("")
	w.awaitLog("copied table t")
	w.exec(`BEGIN; INSERT INTO t SELECT i, 1 FROM generate_series(1, 9000) i; COMMIT;
		UPDATE t SET v = 7 WHERE id < 0`) // the unsent TOAST values exceed one transaction
	w.awaitEqual(sums)
}

// TestTableLeavesAndReturns checks that a table receives the changes of its absence, with the
// source's publication and with the user's.
func TestTableLeavesAndReturns(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE a (id int PRIMARY KEY, v int, secret int);
		CREATE TABLE b (id int PRIMARY KEY);
		CREATE PUBLICATION p FOR TABLE a (id, v) WHERE (id < 100), b; INSERT INTO a VALUES (1), (100)`)
	for i, options := range []string{"&publication=p", "&omit=a.secret"} {
		a := "SELECT id, v FROM a WHERE id < 100 ORDER BY id"
		w.into.Relations = []string{"a", "b"}
		stop := w.start(options)
		w.awaitEqual(a)
		stop()
		w.into.Relations = []string{"b"}
		stop = w.start(strings.TrimSuffix(options, "&omit=a.secret"))
		for round := range 2 {
			w.exec(fmt.Sprintf("UPDATE a SET v = %d; INSERT INTO b VALUES (%[1]d)", 2*i+round))
			w.awaitEqual("TABLE b ORDER BY id")
		}
		lsn := w.database("SELECT pg_current_wal_lsn()")[1:]
		w.await("the slot's advance", func() bool {
			return w.database("SELECT confirmed_flush_lsn >= '"+lsn+"' FROM pg_replication_slots") == "|t"
		})
		stop()
		w.into.Relations = []string{"a", "b"}
		stop = w.start(options)
		w.awaitEqual(a)
		stop()
		if got, want := w.network("SELECT * FROM a ORDER BY id DESC LIMIT 1"),
			[]string{"|1|1", "|100|3"}[i]; got != want {
			t.Errorf("%s: the last row is %s, want %s", options, got, want)
		}
	}
}

// TestRefusedBeforePublishing checks that tables whose rows would differ are refused with the
// cause, and that nothing is left in the database.
func TestRefusedBeforePublishing(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE ROLE shop LOGIN REPLICATION; GRANT CREATE ON DATABASE postgres TO shop;
		CREATE TABLE hidden (id int PRIMARY KEY); INSERT INTO hidden VALUES (1);
		ALTER TABLE hidden OWNER TO shop, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
		CREATE TABLE yearly (id int, v int, g int GENERATED ALWAYS AS (v) STORED, PRIMARY KEY (id, g));
		CREATE TABLE pair (a int, b int, PRIMARY KEY (a, b));
		CREATE TABLE fleeting (id int PRIMARY KEY) PARTITION BY LIST (id);
		CREATE UNLOGGED TABLE fleeting_1 PARTITION OF fleeting DEFAULT;
		GRANT SELECT ON yearly, pair, fleeting TO shop`)
	w.inNetwork("CREATE TABLE pair (a int PRIMARY KEY, b int)")
	for name, want := range map[string]string{
		"hidden": "BYPASSRLS", "yearly": `key column "g" is generated`, "pair": "not unique",
		"fleeting": "SET LOGGED",
	} {
		w.into.Relations = []string{name}
		if err := w.follow(t.Context(), "&user=shop&application_name=once"); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
	if made := w.database(ownObjects); made != "" {
		t.Errorf("the database has %s", made)
	}
	w.exec("ALTER ROLE shop BYPASSRLS")
	w.into.Relations = []string{"hidden"}
	w.start("&user=shop")
	w.awaitEqual("TABLE hidden")
}

func TestWideNumericsAndRangesAreCopied(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE t (id numeric PRIMARY KEY, p numeric(65,30), list numeric[], r tstzrange);
		INSERT INTO t VALUES (1e60, 1e34 + 1e-30, '{NaN,1e-70}', '[2026-01-01,)')`)
	defer w.start("")()
	w.awaitEqual("TABLE t")
	w.exec("INSERT INTO t VALUES ('NaN', 'NaN'), ('-Infinity', 1); UPDATE t SET id = id + 1")
	w.awaitEqual("SELECT * FROM t ORDER BY id")
}

// advice matches a statement that the source asks the user to run in the network.
var advice = regexp.MustCompile(`run (ALTER TABLE .*?) (in the network|there)`)

// TestUnstorableValues checks that a value that the network cannot store stops the source, and that
// each remedy in the message works.
func TestUnstorableValues(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE t (id int PRIMARY KEY, until timestamptz, n numeric, price numeric(10,2),
		at timestamp(0), list numeric[], needed int NOT NULL DEFAULT 0, code int, body text);
		INSERT INTO t VALUES (1)`)
	stop := w.start("")
	w.awaitEqual("TABLE t")
	w.exec("UPDATE t SET until = 'infinity', n = 'NaN'")
	w.awaitEqual("TABLE t")
	for _, c := range []struct{ change, cause, correction string }{
		{"ALTER TABLE t ALTER n TYPE text; UPDATE t SET n = 'x'", `(id)=(1): "x"`, "UPDATE t SET n = 1"},
		{
			"ALTER TABLE t ALTER list TYPE text[]; UPDATE t SET list = '{1,x}'", "column list",
			"UPDATE t SET list = '{1.50}'",
		},
		{"ALTER TABLE t ALTER price TYPE numeric(12,4); UPDATE t SET price = 0.0049", "0.0049", ""},
		{"ALTER TABLE t ALTER at TYPE timestamp; UPDATE t SET at = '2026-01-01 0:0:0.4'", "00.4", ""},
		{"ALTER TABLE t ALTER code TYPE text; UPDATE t SET code = '007'", `"007" would be`, ""},
		{"ALTER TABLE t ALTER needed DROP NOT NULL; UPDATE t SET needed = NULL", "is NULL", ""},
	} {
		before := w.network("TABLE t")
		w.exec(c.change)
		line := w.awaitLog(c.cause)
		if got := w.network("TABLE t"); got != before {
			t.Errorf("%s: the network has %s", c.change, got)
		}
		if c.correction != "" {
			w.exec(c.correction)
		} else {
			w.inNetwork(advice.FindStringSubmatch(line)[1])
		}
		w.exec("UPDATE t SET body = concat(body, 'x')")
		w.awaitEqual("TABLE t")
	}
	w.exec("UPDATE t SET body = repeat('x', 2 << 20); INSERT INTO t (id) VALUES (2)")
	w.awaitLog("add omit=t.body to the address")
	stop()
	w.start("&omit=t.body")
	w.awaitEqual("SELECT id, n FROM t ORDER BY id")
}

// TestUnenforcedKey checks that a key that only the network's table has never merges rows.
func TestUnenforcedKey(t *testing.T) {
	w := newFixture(t)
	w.exec("CREATE TABLE t (id int, v int); ALTER TABLE t REPLICA IDENTITY FULL; " +
		"INSERT INTO t VALUES (1, 1)")
	w.inNetwork("CREATE TABLE t (id int PRIMARY KEY, v int)")
	w.start("")
	w.awaitLog("copied table t")
	w.exec("INSERT INTO t VALUES (1, 2)")
	w.awaitLog("several rows with the key (id)=(1)")
	w.exec("UPDATE t SET id = v")
	w.awaitEqual("TABLE t ORDER BY id")
	w.inNetwork("TRUNCATE t") // which the idle source notices
	w.awaitEqual("TABLE t ORDER BY id")
}

func TestRowThatEntersTheFilterKeepsItsLargeValue(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE t (id int PRIMARY KEY, n int, v text);
		ALTER TABLE t ALTER v SET STORAGE EXTERNAL; CREATE PUBLICATION p FOR TABLE t WHERE (id < 10);
		INSERT INTO t VALUES (1, 1, 'a'), (20, 2, repeat('b', 9000))`)
	w.start("&publication=p")
	w.awaitLog("copied table t")
	w.exec("DELETE FROM t WHERE id = 1; UPDATE t SET id = 1")
	w.awaitEqual("SELECT id, n FROM t")
	if got := w.network("SELECT left(v, 1) FROM t"); got != "|b" {
		t.Errorf("the row has the value %s", got)
	}
}
