package nodetest_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/verdict"
	"weir/client/verify"
	"weir/protocol"
	"weir/stream/streamtest/postgres"
)

// settingsScript returns the lines of a file in testdata/settings, without comments.
func settingsScript(t *testing.T, name string) []string {
	t.Helper()
	b, err := os.ReadFile("testdata/settings/" + name + ".sql")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(strings.Split(strings.TrimSpace(string(b)), "\n"),
		func(line string) bool { return strings.HasPrefix(line, "--") })
}

// rowsOrState returns a server's response: rows, COPY data, or the SQLSTATE of the error.
func rowsOrState(t *testing.T, conn *pgconn.PgConn, text string) string {
	var copied bytes.Buffer
	var rows string
	var err error
	if strings.HasPrefix(text, "COPY") {
		_, err = conn.CopyTo(t.Context(), &copied, text)
	} else {
		rows, err = (&viewSession{t: t, conn: conn}).try(text)
	}
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	} else if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return fmt.Sprint(rows, &copied, " in ", conn.ParameterStatus("TimeZone"), " ",
		conn.ParameterStatus("DateStyle"), " ", conn.ParameterStatus("IntervalStyle"))
}

func TestSettingsEqualPostgres(t *testing.T) {
	pg := postgres.Start(t)
	for _, version := range []uint32{2, protocol.Newest} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			n := startViewNet(t, version)
			rowsOrState(t, pg, "DISCARD ALL")
			rowsOrState(t, pg, "DROP SCHEMA public CASCADE; CREATE SCHEMA public")
			n.write(settingsScript(t, "schema")...)
			(&viewSession{t: t, conn: pg}).run(settingsScript(t, "schema")...)
			var script []string
			for _, variant := range settingsScript(t, "variants") {
				script = slices.Concat(script, []string{"RESET ALL", variant}, settingsScript(t, "reads"))
			}
			script = slices.Concat(script, []string{"RESET ALL"}, settingsScript(t, "session"))
			if n.old == nil {
				script = slices.Concat(script, settingsScript(t, "writes"), settingsScript(t, "infinity"))
			}
			for _, text := range script {
				if got, want := rowsOrState(t, n.conn, text), rowsOrState(t, pg, text); got != want {
					t.Errorf("%s\n got %s\nwant %s", text, got, want)
				}
			}
		})
	}
}

// connectWith opens a session with parameters in its startup message.
func (n *viewNet) connectWith(params map[string]string) (*viewSession, error) {
	cfg, err := pgconn.ParseConfig(n.DSN("weir"))
	if err != nil {
		return nil, err
	}
	cfg.RuntimeParams = params
	conn, err := pgconn.ConnectConfig(n.t.Context(), cfg)
	if err == nil {
		n.t.Cleanup(func() { _ = conn.Close(n.t.Context()) })
	}
	return &viewSession{t: n.t, conn: conn}, err
}

// The parameters are those that JDBC sends for setObject with a LocalDateTime and for a plain
// string.
func TestStartupZoneReadsParameters(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE v (id int PRIMARY KEY, a timestamptz, b timestamptz)",
		"CREATE STREAM s (a timestamptz)")
	s, err := n.connectWith(map[string]string{
		"TimeZone": "Europe/Berlin", "options": `-c timezone=Asia/Tokyo -c datestyle=ISO,\ DMY`,
	})
	if err != nil {
		t.Fatal(err)
	}
	const timestampOID = 1114
	res := s.conn.ExecParams(t.Context(), "INSERT INTO v VALUES (1, $1, $2) RETURNING a",
		[][]byte{[]byte("2026-03-01 00:30"), []byte("03.04.2026")}, []uint32{timestampOID, 0}, nil,
		nil).Read()
	if res.Err != nil || string(res.Rows[0][0]) != "2026-03-01 00:30:00+01" {
		t.Fatalf("%s, %v", res.Rows, res.Err)
	}
	for _, into := range []string{"v (a, id)", "s"} {
		data := "01.07.2026 12:00" + map[bool]string{true: "\t2"}[into != "s"]
		_, err := s.conn.CopyFrom(t.Context(), strings.NewReader(data), "COPY "+into+" FROM STDIN")
		if err != nil {
			t.Fatal(err)
		}
	}
	n.await("SELECT a FROM s", "2026-07-01 10:00:00+00")
	n.await("SELECT a FROM v WHERE id = 2", "2026-07-01 10:00:00+00")
	n.expect("SELECT a, b FROM v WHERE id = 1", "2026-02-28 23:30:00+00|2026-04-02 22:00:00+00")
}

func TestLargeCopyFollowsTheZone(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE big (id int PRIMARY KEY, at timestamptz, made timestamp DEFAULT now())",
		"SET TIME ZONE 'Asia/Shanghai'")
	var data strings.Builder
	for id := range 30_000 {
		fmt.Fprintf(&data, "%d\t2026-03-01 07:00:00.000000\n", id)
	}
	_, err := n.conn.CopyFrom(t.Context(), strings.NewReader(data.String()),
		"COPY big (id, at) FROM STDIN")
	if err != nil {
		t.Fatal(err)
	}
	n.expect("SELECT DISTINCT at, made > localtimestamp - interval '1 hour' FROM big",
		"2026-03-01 07:00:00+08|t")
}

func TestNoSettingIsAcceptedAndIgnored(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	for name, to := range map[string]string{
		"standard_conforming_strings": "off", "array_nulls": "off",
		"transform_null_equals": "on", "lc_numeric": "de_DE", "session_replication_role": "replica",
		"timezone_abbreviations": "India",
	} {
		n.refuses(fmt.Sprintf("SET %s = '%s'", name, to), "0A000", name)
		if _, err := n.connectWith(map[string]string{name: to}); err == nil {
			t.Errorf("a connection with %s = %s was accepted", name, to)
		}
	}
	n.run("SET ROLE weir", "SET ROLE NONE", "RESET ROLE", "SET SESSION AUTHORIZATION DEFAULT")
	n.refuses("SET SESSION AUTHORIZATION other", "0A000", "role")
	n.refuses("SET TIME ZONE 'Europe/Berlin'; "+
		"SELECT count(*) OVER (ORDER BY now() RANGE interval '1 day' PRECEDING)", "0A000", "local time")
	if _, err := n.connectWith(map[string]string{"TimeZone": "Mars/Olympus"}); err == nil {
		t.Error("a connection with an unknown zone was accepted")
	}
}

func TestViewKeepsItsZone(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE STREAM s (at timestamptz, WATERMARK FOR at AS at)", "SET TIME ZONE 'Europe/Berlin'",
		"CREATE MATERIALIZED VIEW days AS SELECT at::date AS day, count(*) FROM s GROUP BY 1",
		"CREATE MATERIALIZED VIEW closed AS SELECT date_trunc('day', at) AS day, count(*) FROM s "+
			"GROUP BY 1 EMIT ON WINDOW CLOSE",
		"CREATE MATERIALIZED VIEW tokyo WITH (timezone = 'Asia/Tokyo') AS SELECT at::date FROM s",
		"SET TIME ZONE 'America/Lima'",
		"INSERT INTO s VALUES ('2025-06-30 21:59Z'), ('2025-06-30 22:00Z')")
	n.await("SELECT string_agg(day::text, ' ' ORDER BY day) FROM days", "2025-06-30 2025-07-01")
	n.expect("SELECT DISTINCT at FROM tokyo", "2025-07-01")
	n.await("SELECT * FROM closed", "2025-06-29 17:00:00-05|1")
	n.expect("SELECT reloptions FROM pg_class WHERE relname = 'days'", "{timezone=Europe/Berlin}")
}

// At any time of day, the date in one of the two zones differs from that in UTC.
func TestViewComparesWithTheLocalDate(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE due (d date PRIMARY KEY, ts timestamp)", "INSERT INTO due "+
		"SELECT current_date + i, localtimestamp + i * interval '5 hours' FROM generate_series(-4, 4) i")
	for i, zone := range []string{"Etc/GMT-14", "Etc/GMT+12"} {
		for j, where := range []string{
			"d >= current_date - 1", "d = current_date", "ts < localtimestamp", "ts < now()",
			"ts > now() - interval '1 day'", "ts < now() AT TIME ZONE 'UTC' + interval '1 hour'",
		} {
			view := fmt.Sprintf("v%d%d", i, j)
			n.run("SET TIME ZONE '"+zone+"'",
				"CREATE MATERIALIZED VIEW "+view+" AS SELECT d FROM due WHERE "+where)
			n.await("SELECT array(TABLE "+view+" ORDER BY 1) = array(SELECT d FROM due WHERE "+where+
				" ORDER BY 1)", "t")
		}
	}
}

func TestProofCarriesItsZone(t *testing.T) {
	n := startViewNet(t, 2)
	n.write("CREATE TABLE v (at timestamptz PRIMARY KEY)",
		"INSERT INTO v VALUES ('2026-02-28 20:00Z')")
	v, file := n.proven("SET STATEMENT timezone = 'Asia/Shanghai' FOR SELECT at, at::date FROM v")
	if row := v.Answer.Rows[0]; *row[0] != "2026-03-01 04:00:00+08" || *row[1] != "2026-03-01" ||
		!strings.Contains(strings.Join(v.ReliedOn, " "), "Asia/Shanghai") {
		t.Errorf("%s, %s under %q", *row[0], *row[1], v.ReliedOn)
	}
	e, err := verify.Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	e.SQL = strings.Replace(e.SQL, "Asia/Shanghai", "America/Lima", 1)
	if file, err = verify.Build(e); err != nil {
		t.Fatal(err)
	}
	if _, err := verdict.VerifyWithRoot(file, n.Root(t), verify.Options{}); err == nil {
		t.Error("a proof whose text names another zone than its plan was accepted")
	}
}

func TestInfinityInBinaryFormat(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE STREAM s (at timestamptz, d date)")
	params := [][]byte{
		binary.BigEndian.AppendUint64(nil, math.MaxInt64), binary.BigEndian.AppendUint32(nil, 1<<31),
	}
	binaries := []int16{1}
	res := n.conn.ExecParams(t.Context(), "INSERT INTO s VALUES ($1, $2)", params, nil, binaries, nil)
	if err := res.Read().Err; err != nil {
		t.Fatal(err)
	}
	n.await("SELECT at, d FROM s", "infinity|-infinity")
	got := n.conn.ExecParams(t.Context(), "SELECT at, d FROM s", nil, nil, nil, binaries).Read()
	if got.Err != nil || !slices.EqualFunc(got.Rows[0], params, bytes.Equal) {
		t.Errorf("%x, %v", got.Rows, got.Err)
	}
}

func TestInfinityIsInNoWindow(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE STREAM s (at timestamptz, WATERMARK FOR at AS at)",
		"CREATE TABLE t (at timestamptz PRIMARY KEY)",
		"CREATE MATERIALIZED VIEW v AS SELECT window_start FROM TUMBLE(t, at, interval '1 hour')",
		"INSERT INTO t VALUES ('-infinity'), ('2026-01-01 00:30'), ('infinity')")
	n.await("TABLE v", "2026-01-01 00:00:00+00")
	n.refuses("INSERT INTO s VALUES ('-infinity')", "22008", "cannot be infinite")
	n.refuses("INSERT INTO s VALUES ('infinity')", "22008", "cannot be infinite")
}
