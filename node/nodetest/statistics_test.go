package nodetest_test

import (
	"encoding/json"
	"fmt"
	"net"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"weir/app/auth"
	"weir/client"
	"weir/protocol"
)

// startWithRoles starts a network, and runs statements that need an admin key.
func startWithRoles(t *testing.T, statements ...string) *viewNet {
	key, err := client.GenerateKey("admin")
	if err != nil {
		t.Fatal(err)
	}
	n := startViewNet(t, protocol.Newest, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{{
			Key: auth.Key(key.Public()), Writers: []string{"*"}, Admin: true,
		}}
	})
	admin, err := n.web.NewSigner(t.Context(), key, "weir")
	for i := 0; i < len(statements) && err == nil; i++ {
		_, err = admin.Exec(t.Context(), statements[i])
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// sessionOf connects as another role.
func (n *viewNet) sessionOf(role string) *viewSession {
	conn, err := pgconn.Connect(n.t.Context(), n.DSN(role))
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = conn.Close(n.t.Context()) })
	return &viewSession{t: n.t, conn: conn}
}

func TestSizesFollowTheRows(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (id int PRIMARY KEY, v text)", "CREATE INDEX t_v ON t (v)",
		"CREATE STREAM s (v text)", "CREATE MATERIALIZED VIEW m AS SELECT id FROM t WHERE id <= 7")
	n.expect("SELECT pg_total_relation_size('t'), pg_relation_size('s')", "0|0")
	n.run("INSERT INTO t SELECT i, repeat('x', 100) FROM generate_series(1, 300) i")
	n.expect(
		"SELECT relname, reltuples, relpages FROM pg_class WHERE relname IN ('t', 'm') ORDER BY 1",
		"m|7|1;t|300|5")
	n.run("INSERT INTO t SELECT i, repeat('x', 100) FROM generate_series(301, 20000) i")
	for i := range 40 { // batches of very different sizes
		rows := 1 + i%8/7*999
		n.run(fmt.Sprintf("INSERT INTO s SELECT md5(i::text) FROM generate_series(1, %d) i", rows))
	}
	for _, c := range []struct {
		what string
		want int
	}{
		{"SELECT n_live_tup FROM pg_stat_user_tables WHERE relname = 't'", 20000},
		{"SELECT n_live_tup FROM pg_stat_user_tables WHERE relname = 's'", 5035},
		{"SELECT pg_table_size('t')", 20000 * 110},
		{"SELECT pg_relation_size('t_v')", 20000 * 215},
		{"SELECT pg_relation_size('s')", 5035 * 16}, // compressed
	} {
		got := n.run(c.what)
		n.expect(fmt.Sprintf("SELECT %s BETWEEN 0.75 * %d AND 1.25 * %[2]d", got, c.want), "t")
		t.Log(c.what, got, c.want)
	}
	n.expect(`SELECT pg_total_relation_size('t') = pg_table_size('t') + pg_indexes_size('t'),
		pg_indexes_size('t') = pg_relation_size('t_v'),
		pg_database_size(current_database()) > pg_total_relation_size('t')`, "t|t|t")
}

func TestStatisticsCountWrites(t *testing.T) {
	n := startWithRoles(t, "CREATE ROLE app")
	n.run("CREATE TABLE t (id int PRIMARY KEY, v int)", "CREATE STREAM s (v int)",
		"GRANT INSERT ON t TO app", "INSERT INTO t SELECT i, 0 FROM generate_series(1, 10) i",
		"UPDATE t SET v = 1 WHERE id <= 3", "BEGIN; DELETE FROM t WHERE id > 8; COMMIT",
		"INSERT INTO t VALUES (1, 2), (11, 2) ON CONFLICT (id) DO UPDATE SET v = 2",
		"INSERT INTO s VALUES (1), (2)")
	n.expect(`SELECT relname, n_tup_ins, n_tup_upd, n_tup_del, n_live_tup FROM pg_stat_user_tables
		ORDER BY 1`, "s|2|0|0|2;t|11|4|2|9")

	app := n.sessionOf("app")
	app.run("SELECT 1", "BEGIN", "INSERT INTO t VALUES (20, 0)", "COMMIT", "BEGIN", "ROLLBACK",
		"SELECT 1; SELECT 2")
	app.refuses("SELECT nothing", "42703", "")
	app.refuses("INSERT INTO t VALUES (20, 0)", "23505", "")
	app.refuses("SELECT 1; SELECT 1 / 0", "22012", "")
	app.refuses("SELECT nothing", "42703", "")
	app.expect("SELECT xact_commit, xact_rollback, sessions, numbackends FROM pg_stat_database",
		"3|5|1|2")

	n.run("CREATE TABLE big (id int PRIMARY KEY, v int)", // these take several blocks
		"INSERT INTO big SELECT i, 0 FROM generate_series(1, 120000) i",
		"UPDATE big SET v = 1 WHERE id > 5000")
	n.expect("SELECT n_tup_ins, n_tup_upd FROM pg_stat_user_tables WHERE relname = 'big'",
		"120000|115000")
}

func TestStatisticsRevealNoHiddenRows(t *testing.T) {
	n := startWithRoles(t, "CREATE ROLE guest")
	n.run("CREATE TABLE closed (id text PRIMARY KEY, v int UNIQUE)",
		"CREATE TABLE guarded (id text PRIMARY KEY, v int)", "CREATE TABLE partly (id text, v int)",
		"CREATE STREAM events (id text, v int)", "CREATE VIEW few AS SELECT v FROM closed WHERE v < 0",
		"CREATE MATERIALIZED VIEW copied AS SELECT * FROM closed",
		"REVOKE SELECT ON closed, partly, events FROM PUBLIC", "GRANT SELECT (v) ON partly TO guest",
		"GRANT SELECT ON few, guarded TO guest", "ALTER TABLE guarded ENABLE ROW LEVEL SECURITY",
		"CREATE POLICY own ON guarded USING (id = current_user)")
	guest := n.sessionOf("guest")
	seen := func() (all string) {
		for _, query := range []string{
			`SELECT relname, reltuples, relpages, pg_total_relation_size(oid), pg_relation_size(oid)
				FROM pg_class WHERE relnamespace = 2200 ORDER BY 1`,
			"TABLE pg_stat_user_tables ORDER BY 1",
			`SELECT tup_inserted, pg_database_size('weir') - (SELECT sum(pg_relation_size(oid))
				FROM pg_class WHERE relnamespace <> 2200) FROM pg_stat_database`,
			"EXPLAIN (FORMAT JSON) TABLE few", "EXPLAIN (FORMAT JSON) TABLE guarded",
			"EXPLAIN (FORMAT JSON) SELECT v FROM partly",
		} {
			all += guest.run(query) + "\n"
		}
		return all
	}
	before := seen()
	for _, name := range []string{"closed", "guarded", "partly", "events"} {
		n.run("INSERT INTO " + name + " SELECT md5(i::text), i FROM generate_series(1, 50) i")
		n.expect("SELECT reltuples FROM pg_class WHERE relname = '"+name+"'", "50")
	}
	if after := seen(); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func TestExplainReturnsOneJSONValue(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (id int PRIMARY KEY, v int)",
		"INSERT INTO t SELECT i, i % 4 FROM generate_series(1, 100) i")
	for options, key := range map[string]string{"": "Plan Rows", "ANALYZE, ": "Actual Rows"} {
		text := "EXPLAIN (" + options + "FORMAT JSON) SELECT id FROM t WHERE v = 1"
		r := n.conn.ExecParams(t.Context(), text, nil, nil, nil, nil).Read()
		var plans []struct{ Plan map[string]any }
		if r.Err != nil || len(r.Rows) != 1 || r.FieldDescriptions[0].DataTypeOID != pgtype.JSONOID ||
			json.Unmarshal(r.Rows[0][0], &plans) != nil || len(plans) != 1 ||
			plans[0].Plan[key] != 25.0 || plans[0].Plan["Node Type"] == nil {
			t.Errorf("%s: %s, %v", text, r.Rows, r.Err)
		}
	}
}

func TestSettingsDescribeTheNode(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	_, port, _ := net.SplitHostPort(n.PG)
	n.expect("SELECT inet_server_addr(), inet_server_port(), current_setting('port')",
		"127.0.0.1|"+port+"|"+port)
	n.refuses("SET max_connections = 1", "55P02", "")
	n.run("SET statement_timeout = '2min'", "SET application_name = 'x'",
		"BEGIN; SET LOCAL work_mem = '1MB'; COMMIT")
	n.expect("SHOW max_connections", "2000")
	n.expect(`SELECT name, setting, unit, source, reset_val FROM pg_settings
		WHERE name IN ('statement_timeout', 'work_mem') ORDER BY 1`,
		"statement_timeout|120000|ms|session|0;work_mem|1048576|kB|default|1048576")
	n.expect("SELECT name FROM pg_settings WHERE short_desc = '' AND category <> 'Network'", "")
	n.expect(`SELECT application_name, client_port = inet_client_port(), ssl,
		pg_postmaster_start_time() < backend_start FROM pg_stat_activity JOIN pg_stat_ssl USING (pid)`,
		"x|t|f|t")
}

// TestSchemaPrivilegesPredictCreate compares the privilege functions with what the network allows.
func TestSchemaPrivilegesPredictCreate(t *testing.T) {
	n := startWithRoles(t, "CREATE ROLE plain", "CREATE ROLE granted", "CREATE ROLE member",
		"CREATE ROLE maker", "ALTER ROLE maker SET may_create = on", "CREATE ROLE owner",
		"GRANT granted TO member", "CREATE SCHEMA a", "CREATE SCHEMA b",
		"GRANT CREATE ON SCHEMA a TO granted", "ALTER SCHEMA b OWNER TO owner")
	for _, role := range []string{"weir", "plain", "granted", "member", "maker", "owner"} {
		s := n.sessionOf(role)
		predicts := func(function, statement string) {
			_, err := s.try(statement)
			n.expect("SELECT "+function, fmt.Sprint(err == nil)[:1])
		}
		for _, schema := range []string{"public", "a", "b"} {
			predicts(fmt.Sprintf("has_schema_privilege('%s', '%s', 'CREATE')", role, schema),
				fmt.Sprintf("CREATE TABLE %s.of_%s (id int)", schema, role))
		}
		predicts("has_database_privilege('"+role+"', 'weir', 'CREATE')", "CREATE SCHEMA of_"+role)
	}
}
