package sink_test

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/changes"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/sink/postgres"
	"weir/node/nodetest"
	server "weir/stream/streamtest/postgres"
)

// source is a validator from which sinks are run up to its newest block.
type source struct {
	t      *testing.T
	conn   *pgconn.PgConn
	client *client.Client
	sink.Options
}

func newSource(t *testing.T) *source {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	s := &source{t: t}
	key, err := client.GenerateKey("k")
	s.must(err)
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	s.conn, err = pgconn.Connect(t.Context(), n.DSN("weir"))
	s.must(err)
	s.client, err = client.New(n.URL())
	s.must(err)
	t.Cleanup(s.client.Close)
	return s
}

func (s *source) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// exec runs statements, each in its own block, and returns the first value of the last one.
func (s *source) exec(conn *pgconn.PgConn, text string) (value string) {
	s.t.Helper()
	for statement := range strings.SplitSeq(text, "; ") {
		results, err := conn.Exec(s.t.Context(), statement).ReadAll()
		if s.must(err); len(results) > 0 && len(results[0].Rows) > 0 {
			value = string(results[0].Rows[0][0])
		}
	}
	return value
}

// export runs a new process's sink up to the newest block.
func (s *source) export(relation string, open sink.Open, address string) error {
	s.t.Helper()
	at, err := settings.Parse(address)
	s.must(err)
	to, err := open(s.t.Context(), strings.Fields(relation)[0], at, sink.Env{})
	s.must(err)
	defer to.Close()
	now, err := s.client.Status(s.t.Context())
	s.must(err)
	f := changes.Feed{
		Relation: relation, From: changes.Position{Height: now.Height, Snapshot: true}, UpTo: now.Height,
	}
	if strings.HasPrefix(relation, "SELECT ") {
		f.Relation, f.Query = "", relation
	}
	return sink.Run(s.t.Context(), s.client, f, to, s.Options)
}

const pricedView = "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1); " +
	"CREATE MATERIALIZED VIEW v AS SELECT id, n FROM t"

// compatibleChanges lists changes of pricedView, each with the rows (id, n) after it.
var compatibleChanges = [][2]string{
	{"", "1,1"},
	{"CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, 2 * n AS n, 7 AS more FROM t", "1,2"},
	{"ALTER MATERIALIZED VIEW v RENAME id TO k; UPDATE t SET n = 2", "1,4"},
	{"ALTER MATERIALIZED VIEW v RENAME TO w; UPDATE t SET n = 3", "1,6"},
	{"UPDATE t SET n = 4", "1,8"},
}

func TestFilesKeepTheirColumns(t *testing.T) {
	s, dir := newSource(t), t.TempDir()
	s.KeepColumns = true
	s.exec(s.conn, pricedView)
	address := "files:" + dir + "?format=csv"
	for i, step := range compatibleChanges {
		s.exec(s.conn, step[0])
		s.must(s.export("v", files.Open, address))
		names, err := filepath.Glob(filepath.Join(dir, "v-*.csv"))
		s.must(err)
		text, err := os.ReadFile(names[i])
		s.must(err)
		lines := strings.Fields(string(text))
		if !strings.HasSuffix(lines[0], "weir_diff,id,n") ||
			!strings.HasSuffix(lines[len(lines)-1], ",1,"+step[1]) {
			t.Errorf("after %s:\n%s", step[0], text)
		}
	}
	s.exec(s.conn, "CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT id AS k, n, more FROM t, "+
		"(VALUES (1), (2)) AS two (more)")
	err := fmt.Sprint(s.export("v", files.Open, address))
	if !strings.Contains(err, "changed its key") || !strings.Contains(err, "export to a new target") {
		t.Error(err)
	}
}

func TestTableKeepsItsColumnsUntilItHasTheNewOnes(t *testing.T) {
	s, target := newSource(t), server.Start(t)
	host, _, _ := strings.Cut(target.Conn().RemoteAddr().String(), "/.s.PGSQL")
	address := "postgres://weir@/postgres?host=" + url.QueryEscape(host)
	expect := func(want string) {
		t.Helper()
		s.must(s.export("v", postgres.Open, address))
		if got := s.exec(target, "SELECT string_agg(v::text, ' ') FROM v"); got != "("+want+")" {
			t.Errorf("the table has %s, want %s", got, want)
		}
	}
	s.exec(s.conn, pricedView)
	s.KeepColumns = true
	for _, step := range compatibleChanges {
		s.exec(s.conn, step[0])
		expect(step[1])
	}
	s.KeepColumns = false
	s.exec(s.conn, "UPDATE t SET n = 0")
	if err := s.export("v", postgres.Open, address); !errors.Is(err, sink.ErrNoColumn) {
		t.Fatal(err)
	}
	s.exec(target, "ALTER TABLE v RENAME id TO k; ALTER TABLE v ADD more int")
	for _, n := range []int{5, 6} {
		s.exec(s.conn, fmt.Sprint("UPDATE t SET n = ", n))
		expect(fmt.Sprintf("1,%d,7", 2*n))
	}
}

func TestAddedColumnStopsASink(t *testing.T) {
	s, target := newSource(t), server.Start(t)
	host, _, _ := strings.Cut(target.Conn().RemoteAddr().String(), "/.s.PGSQL")
	s.exec(s.conn, "CREATE TABLE t (n int PRIMARY KEY); CREATE STREAM s (n int); "+
		"INSERT INTO t VALUES (1); INSERT INTO s VALUES (1)")
	folder := func() string { return "files:" + t.TempDir() + "?format=csv" }
	cases := []struct {
		from    string
		open    sink.Open
		address string
		stops   bool
	}{
		{"t", files.Open, folder(), true},
		{"s", files.Open, folder(), true},
		{"s", postgres.Open, "postgres://weir@/postgres?host=" + url.QueryEscape(host), true},
		{"SELECT * FROM s", files.Open, folder(), true},
		{"SELECT n * 2 AS n FROM s", files.Open, folder(), false},
	}
	for _, c := range cases {
		s.must(s.export(c.from, c.open, c.address))
	}
	s.exec(s.conn, "ALTER TABLE t ADD more int; ALTER STREAM s ADD more int")
	for n := 2; n <= 3; n++ { // in the second round, the position is past the change
		s.exec(s.conn, fmt.Sprintf("INSERT INTO t VALUES (%d, 7); INSERT INTO s VALUES (%[1]d, 7)", n))
		for _, c := range cases {
			s.KeepColumns = false
			err := s.export(c.from, c.open, c.address)
			if c.stops != (err != nil) || c.stops && !strings.Contains(err.Error(), "keep_columns") {
				t.Errorf("round %d, %s to %s: %v", n, c.from, c.address, err)
			}
			s.KeepColumns = true
			s.must(s.export(c.from, c.open, c.address))
		}
	}
}
