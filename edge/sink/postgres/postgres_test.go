package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/client/changes"
	"weir/edge/sink"
	"weir/edge/sink/postgres"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
	server "weir/stream/streamtest/postgres"
)

func TestMain(m *testing.M) { sinktest.Main(m, postgres.Open) }

const ddl = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"

// address returns the sink address for the server that c is connected to.
func address(c *pgconn.PgConn, options string) string {
	host, _, _ := strings.Cut(c.Conn().RemoteAddr().String(), "/.s.PGSQL")
	return "postgres://weir@/postgres?host=" + url.QueryEscape(host) + options
}

// rows runs a query, and returns the multiplicity of each row by its text.
func rows(t *testing.T, c *pgconn.PgConn, sql string) map[string]int64 {
	t.Helper()
	got, err := c.Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]int64{}
	for _, r := range got[len(got)-1].Rows {
		out[string(r[0])]++
	}
	return out
}

// TestPostgres runs all subtests against one server.
func TestPostgres(t *testing.T) {
	c := server.Start(t)
	for name, test := range map[string]func(*testing.T, *pgconn.PgConn){
		"kills": kills, "types": types, "refusals": refusals, "two programs": twoPrograms,
		"restart": restart, "another network": foreign, "quiet": quiet, "enums": enums,
		"unique values change hands": uniqueValuesChangeHands, "random constraints": randomConstraints,
		"swap is refused with advice": swapIsRefusedWithAdvice, "own parent": ownParent,
		"new row before old row": newRowBeforeOldRow, "parent comes later": parentComesLater,
		"LATIN1 is not garbled": latin1IsNotGarbled, "duplicate keys": duplicateKeysAreNotMerged,
		"rounding": valuesAreNotRounded, "reload does not cascade": reloadDoesNotCascade,
	} {
		rows(t, c, "DROP TABLE IF EXISTS t, other, weir_position")
		t.Run(name, func(t *testing.T) { test(t, c) })
	}
}

// kills checks that the table equals the relation wherever the sink is killed.
func kills(t *testing.T, c *pgconn.PgConn) {
	for name, options := range map[string]string{"blocks": "", "parts": "&rows=3"} {
		t.Run(name, func(t *testing.T) {
			rows(t, c, "DROP TABLE IF EXISTS t, weir_position")
			n, all := feedtest.New(t, ddl), sinktest.NewRows()
			last := sinktest.Kills(t, n, all, address(c, options), "", 12)
			if got := rows(t, c, "SELECT id || '=' || v FROM t"); !maps.Equal(got, all.Count()) {
				t.Errorf("%v\nwant\n%v", got, all.Count())
			}
			want := fmt.Sprintf("t %d 0", last)
			got := rows(t, c, "SELECT concat_ws(' ', sink, height, index) FROM weir_position")
			if len(got) != 1 || got[want] != 1 {
				t.Errorf("the place is %v, want %s", got, want)
			}
		})
	}
}

// foreign checks that a table accepts changes from only one relation.
func foreign(t *testing.T, c *pgconn.PgConn) {
	sinktest.Foreign(t, postgres.Open, address(c, ""), "")
}

// quiet checks that an idle sink holds no transaction open, which would hinder VACUUM.
func quiet(t *testing.T, c *pgconn.PgConn) {
	rel := &api.Relation{Name: "t", Key: []int{0}, Columns: []api.RelationColumn{
		{Name: "id", Type: "bigint", NotNull: true}, {Name: "v", Type: "text"},
	}}
	if err := open(t, c).Begin(t.Context(), rel); err != nil {
		t.Fatal(err)
	}
	got := rows(t, c, "SELECT state FROM pg_stat_activity WHERE application_name = 'weir t'")
	if got["idle"] != 1 {
		t.Errorf("the connection is %v", got)
	}
}

// each has a sample value of every type.
var each = []struct{ sql, value string }{
	{"bigint", "-5"},
	{"boolean", "t"},
	{"numeric(10,2)", "1.50"},
	{"numeric", "1.500"},
	{"double precision", "0.1"},
	{"text", "a\\b\tc\nd\r'\"{},é"},
	{"bytea", `\x00ff`},
	{"date", "2026-03-04"},
	{"timestamp with time zone", "2026-03-04 05:06:07.5+00"},
	{"interval", "1 mon 02:03:04"},
	{"uuid", "00112233-4455-6677-8899-aabbccddeeff"},
	{"jsonb", `{"a": [1, null]}`},
	{"text[]", `{a,NULL,"b c"}`},
}

// types checks that every type round-trips, and that keys may be NULL.
func types(t *testing.T, c *pgconn.PgConn) {
	rel := &api.Relation{Name: `Odd "one`, Kind: "view", Key: []int{0, 1}}
	var row, other []*string
	for i, one := range each {
		name := fmt.Sprintf("c%d", i)
		rel.Columns = append(rel.Columns, api.RelationColumn{Name: name, Type: one.sql})
		row, other = append(row, &one.value), append(other, &one.value)
	}
	row[1], other[0] = nil, nil
	to, err := sinktest.Open(t.Context(), postgres.Open, address(c, ""), "")
	if err != nil {
		t.Fatal(err)
	}
	defer to.Close()
	write := func(height int64, snapshot bool, all ...api.RowChange) {
		t.Helper()
		p := &sink.Chunk{Changes: &api.Changes{Height: height, Snapshot: snapshot, Changes: all}}
		err := errors.Join(to.Write(t.Context(), p),
			to.Commit(t.Context(), sink.Position{Height: height}))
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := to.Position(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := to.Begin(t.Context(), rel); err != nil {
		t.Fatal(err)
	}
	want := map[string]int64{texts(row): 1, texts(other): 1}
	show := ""
	for i := range each {
		show += fmt.Sprintf(" || '|' || coalesce(c%d::text, '-')", i)
	}
	check := func() {
		t.Helper()
		got := rows(t, c, `SELECT `+strings.ReplaceAll(show[4:], "c1::text", "left(c1::text, 1)")+
			` FROM "Odd ""one"`)
		if !maps.Equal(got, want) {
			t.Errorf("%v\nwant\n%v", got, want)
		}
	}
	write(2, true, api.RowChange{Diff: 1, Row: row}, api.RowChange{Diff: 1, Row: other})
	check()
	write(3, false, api.RowChange{Diff: -1, Row: row}, api.RowChange{Diff: -1, Row: other})
	if got := rows(t, c, `SELECT c0 FROM "Odd ""one"`); len(got) > 0 {
		t.Errorf("%v are left", got)
	}
	write(4, false, api.RowChange{Diff: 1, Row: row}, api.RowChange{Diff: 1, Row: other})
	old := slices.Clone(row)
	old[2] = nil
	write(5, false, api.RowChange{Diff: -1, Row: old}, api.RowChange{Diff: 1, Row: row})
	check()
}

func texts(row []*string) (text string) {
	for _, v := range row {
		if v == nil {
			text += "|-"
		} else {
			text += "|" + *v
		}
	}
	return text
}

// refusals checks that permanent errors stop the sink with a clear message.
func refusals(t *testing.T, c *pgconn.PgConn) {
	n, all, r := feedtest.New(t, ddl), sinktest.NewRows(), rand.New(rand.NewPCG(3, 4))
	client := sinktest.Client(t, n)
	last := n.Block(t, "", all.Change(r)...)
	run := func(options string) error {
		to, err := sinktest.Open(t.Context(), postgres.Open, address(c, options), "")
		if err != nil {
			return err
		}
		defer to.Close()
		f := changes.Feed{Relation: "t", UpTo: last}
		return sink.Run(t.Context(), client, f, to, sink.Options{Retry: true})
	}
	rows(t, c, `CREATE TABLE narrow (id bigint PRIMARY KEY); CREATE TABLE keyless (id bigint, v text);
		CREATE TABLE full_one (id bigint PRIMARY KEY, v text); INSERT INTO full_one VALUES (1, 'x')`)
	for options, want := range map[string]string{
		"&table=narrow":    `add "v" of type text to table "narrow"`,
		"&table=keyless":   "no unique or exclusion constraint",
		"&table=full_one":  "has rows already",
		"&table=no.schema": `schema "no" does not exist`,
		"&key=x":           "there is no such column",
		"&rows=0":          "how many rows a transaction may have",
		"&user=nobody":     `role "nobody" does not exist`,
		"&user=no%1bbody":  `role \"no\x1bbody\" does not exist`,
	} {
		if err := run(options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", options, err, want)
		}
	}
	if err := run(""); err != nil {
		t.Fatal(err)
	}
}

// open opens a sink named t and reads its position.
func open(t *testing.T, c *pgconn.PgConn) sink.Target {
	t.Helper()
	to, err := sinktest.Open(t.Context(), postgres.Open, address(c, ""), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = to.Close() }) // the connection may have been terminated
	if _, err := to.Position(t.Context()); err != nil {
		t.Fatal(err)
	}
	return to
}

// enums checks that text can be written to an enum column.
func enums(t *testing.T, c *pgconn.PgConn) {
	rows(t, c, "CREATE TYPE state AS ENUM ('new', 'paid'); "+
		"CREATE TABLE t (id bigint, s state, past state[], PRIMARY KEY (id, s))")
	to := open(t, c)
	rel := &api.Relation{Name: "t", Kind: "table", Key: []int{0, 1}, Columns: []api.RelationColumn{
		{Name: "id", Type: "bigint", NotNull: true},
		{Name: "s", Type: "text", NotNull: true},
		{Name: "past", Type: "text[]"},
	}}
	if err := to.Begin(t.Context(), rel); err != nil {
		t.Fatal(err)
	}
	one, fresh, paid, past := "1", "new", "paid", "{new}"
	old, now := []*string{&one, &fresh, nil}, []*string{&one, &paid, &past}
	for i, all := range [][]api.RowChange{
		{{Diff: 1, Row: old}}, {{Diff: -1, Row: old}, {Diff: 1, Row: now}},
	} {
		p := &sink.Chunk{Changes: &api.Changes{Height: int64(i + 1), Changes: all}}
		err := errors.Join(to.Write(t.Context(), p),
			to.Commit(t.Context(), sink.Position{Height: p.Height}))
		if err != nil {
			t.Fatal(err)
		}
	}
	want := map[string]int64{"(1,paid,{new})": 1}
	if got := rows(t, c, "SELECT t::text FROM t"); !maps.Equal(got, want) {
		t.Error(got)
	}
}

// twoPrograms checks that the second of two sinks with the same name finds an unexpected position
// and stops.
func twoPrograms(t *testing.T, c *pgconn.PgConn) {
	a, b := open(t, c), open(t, c)
	if err := a.Commit(t.Context(), sink.Position{Height: 7}); err != nil {
		t.Fatal(err)
	}
	err := b.Commit(t.Context(), sink.Position{Height: 7})
	if err == nil || !strings.Contains(err.Error(), "another program writes as the sink") {
		t.Error(err)
	}
}

// restart checks that the sink continues after the server terminates its connection.
func restart(t *testing.T, c *pgconn.PgConn) {
	n, all, r := feedtest.New(t, ddl), sinktest.NewRows(), rand.New(rand.NewPCG(3, 4))
	client, last := sinktest.Client(t, n), n.Block(t, "", all.Change(r)...)
	ctx, stop := context.WithCancel(t.Context())
	to, lost := open(t, c), false
	o := sink.Options{
		Retry: true,
		Log: func(format string, args ...any) {
			lost = true
			t.Logf(format, args...)
		},
		Committed: func(at sink.Position, _ int64) {
			if at.Height == last {
				stop()
			}
		},
	}
	rows(t, c, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "+
		"WHERE application_name = 'weir t'")
	last = n.Block(t, "", all.Change(r)...)
	err := sink.Run(ctx, client, changes.Feed{Relation: "t"}, to, o)
	if !errors.Is(err, context.Canceled) || !lost {
		t.Error(err, lost)
	}
	if got := rows(t, c, "SELECT id || '=' || v FROM t"); !maps.Equal(got, all.Count()) {
		t.Errorf("%v\nwant\n%v", got, all.Count())
	}
}
