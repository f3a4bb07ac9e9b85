package subscribe_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

// served is a test network with a listener for PostgreSQL clients.
type served struct {
	*feedtest.Network
	url  string
	stop func() // ends all statements that wait for changes
}

const tables = `CREATE TABLE t (id bigint PRIMARY KEY, v text);
	CREATE MATERIALIZED VIEW counts AS SELECT v, count(*) AS n FROM t GROUP BY v`

func serve(t *testing.T) *served {
	t.Helper()
	stopping, stop := context.WithCancel(context.Background())
	n := &served{Network: feedtest.New(t, tables), stop: stop}
	b := n.backend(n)
	b.Stopping = stopping
	srv := pgwire.New(pgwire.Config{Backend: b, Limits: pgwire.Limits{Write: 200 * time.Millisecond}})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n.url = fmt.Sprintf("postgres://ann@%s/weir?sslmode=disable", ln.Addr())
	ended := make(chan error, 1)
	go func() { ended <- srv.Serve(ln) }()
	t.Cleanup(func() {
		stop()
		wait, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
		defer cancel()
		if err := errors.Join(srv.Shutdown(wait), <-ended); err != nil {
			t.Error(err)
		}
		if open, opened := n.Feeds(); open != 0 {
			t.Errorf("%d of %d feeds are still open", open, opened)
		}
	})
	return n
}

// backend returns sessions over the network whose changefeeds come from a source.
func (n *served) backend(from subscribe.Source) *dispatch.Backend {
	return &dispatch.Backend{
		Sessions:   &session.Sessions{Node: n, Sender: sender{}},
		Extensions: []dispatch.Extension{subscribe.Extension{Source: from}},
	}
}

// sender is a stub, since these tests submit no transactions.
type sender struct{ session.Sender }

func (sender) ReleaseTxnID(uint64) {}

// put commits a block that inserts (id > 0) or deletes (id < 0) rows of t.
func (n *served) put(t *testing.T, v string, ids ...int64) int64 {
	t.Helper()
	var all []feedtest.Change
	for _, id := range ids {
		if id < 0 {
			all = append(all, change(-1, -id, v))
			continue
		}
		all = append(all, change(1, id, v))
	}
	return n.Block(t, "", all...)
}

func (n *served) connect(t *testing.T) *pgx.Conn {
	t.Helper()
	c, err := pgx.Connect(t.Context(), n.url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// respond runs text through the simple protocol, and returns each statement's rows and command tag,
// or the error.
func respond(t *testing.T, c *pgx.Conn, text string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var out []string
	all := c.PgConn().Exec(ctx, text)
	for all.NextResult() {
		r := all.ResultReader()
		one := ""
		for r.NextRow() {
			var row []string
			for _, v := range r.Values() {
				if v == nil {
					row = append(row, "-")
				} else {
					row = append(row, string(v))
				}
			}
			one += strings.Join(row, " ") + ", "
		}
		tag, err := r.Close()
		if err != nil {
			break
		}
		out = append(out, one+tag.String())
	}
	if err := all.Close(); err != nil {
		out = append(out, refused(err))
	}
	return strings.Join(out, "; ")
}

func refused(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return strings.TrimSpace(e.Code + " " + e.Message + " " + e.Hint)
	}
	return fmt.Sprint(err)
}

// step is a query text and its expected response.
type step struct{ text, want string }

func check(t *testing.T, c *pgx.Conn, steps []step) {
	t.Helper()
	for _, s := range steps {
		if got := respond(t, c, s.text); got != s.want {
			t.Errorf("%s:\n got %s\nwant %s", s.text, got, s.want)
		}
	}
}

// TestStatements checks the output of each form of SUBSCRIBE, up to a fixed height.
func TestStatements(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1, 2, 3, 4) // height 2
	n.put(t, "a", -2)         // height 3
	n.put(t, "b", 2)          // height 4
	n.put(t, "c", 9)          // height 5
	n.put(t, "c", -9)         // height 6
	c := n.connect(t)
	check(t, c, []step{
		{"SUBSCRIBE t UP TO HEIGHT 6", "6 1 1 a, 6 1 2 b, 6 1 3 a, 6 1 4 a, SUBSCRIBE 4"},
		{
			"SUBSCRIBE TO t AS OF HEIGHT 2 UP TO HEIGHT 4",
			"2 1 1 a, 2 1 2 a, 2 1 3 a, 2 1 4 a, 3 -1 2 a, 4 1 2 b, SUBSCRIBE 6",
		},
		{
			"SUBSCRIBE (SELECT v, id * 10 AS x FROM t WHERE id < 3) AS OF HEIGHT 2 UP TO HEIGHT 6 " +
				"WITH (SNAPSHOT = false)", "3 -1 a 20, 4 1 b 20, SUBSCRIBE 2",
		},
		{
			"SUBSCRIBE counts AS OF HEIGHT 4 UP TO HEIGHT 6 WITH (SNAPSHOT = false, PROGRESS)",
			"5 f 1 c 1, 5 t - - -, 6 f -1 c 1, 6 t - - -, SUBSCRIBE 2",
		},
		{
			"SUBSCRIBE counts ENVELOPE UPSERT AS OF HEIGHT 2 UP TO HEIGHT 6",
			"2 upsert a 4, 3 upsert a 3, 4 upsert b 1, 5 upsert c 1, 6 delete c -, SUBSCRIBE 5",
		},
		{
			"SUBSCRIBE (SELECT v, id FROM t) ENVELOPE UPSERT AS OF HEIGHT 5 UP TO HEIGHT 6 " +
				"WITH (SNAPSHOT = false)", "6 delete 9 -, SUBSCRIBE 1",
		},
		{"SUBSCRIBE t AS OF HEIGHT 6 UP TO HEIGHT 6 WITH (SNAPSHOT = false)", "SUBSCRIBE 0"},
		{
			"SELECT 1; SUBSCRIBE counts UP TO HEIGHT 6; SELECT 2",
			"1, SELECT 1; 6 1 a 3, 6 1 b 1, SUBSCRIBE 2; 2, SELECT 1",
		},
	})
}

// TestRefusals checks the error messages of invalid statements.
func TestRefusals(t *testing.T) {
	const onlyStored = "0A000 only queries over stored relations can be followed " +
		"Poll the system catalogs with ordinary queries."
	n := serve(t)
	n.Block(t, "CREATE TABLE secret (id int PRIMARY KEY)")
	n.put(t, "a", 1)
	n.Forget(2)
	c := n.connect(t)
	const another = "Try another node, or start with a snapshot at a newer height."
	check(t, c, []step{
		{"SUBSCRIBE nowhere", `42P01 relation "nowhere" does not exist`},
		{"SUBSCRIBE (SELECT nothing FROM t)", `42703 column "nothing" does not exist`},
		{
			"SUBSCRIBE (SELECT count(*) FROM t)",
			"0A000 the query needs state of its own Make it a materialized view.",
		},
		{"SUBSCRIBE (DELETE FROM t)", onlyStored},
		{"SUBSCRIBE secret", `42501 permission denied for relation "secret"`},
		{"SUBSCRIBE pg_class", onlyStored},
		{
			"SUBSCRIBE t UP TO HEIGHT 2",
			"22023 UP TO HEIGHT 2 is below the starting height 3",
		},
		{"SUBSCRIBE t AS OF HEIGHT 1", "55000 height 1 is not kept " + another},
		{
			"SUBSCRIBE t AS OF HEIGHT 99999",
			"55000 block 99999 has not been committed yet: the newest is 3",
		},
		{
			"SUBSCRIBE (SELECT v FROM t) ENVELOPE UPSERT",
			"0A000 ENVELOPE UPSERT needs a query that shows the key of its relation " +
				"Select the key columns, or omit ENVELOPE UPSERT to get the old and the new rows.",
		},
		{"SUBSCRIBE (SELECT id FROM t WHERE id = $1)", "42P02 there is no parameter $1"},
		{"FETCH c", `34000 cursor "c" does not exist`},
		{"CLOSE c", `34000 cursor "c" does not exist`},
		{
			"SELECT 1; CREATE SUBSCRIPTION s FROM t",
			"0A000 CREATE SUBSCRIPTION is not supported A relation needs no subscription object. " +
				"Follow its changes with SUBSCRIBE v, or with DECLARE c CURSOR FOR SUBSCRIBE v.",
		},
		{"BEGIN", "BEGIN"},
		{"SUBSCRIBE nowhere", `42P01 relation "nowhere" does not exist`},
		{
			"CLOSE ALL",
			"25P02 current transaction is aborted, commands ignored until end of transaction block",
		},
		{"ROLLBACK", "ROLLBACK"},
	})
	_, err := c.PgConn().Exec(t.Context(), "SELECT 'ä'; SUBSCRIBE (SELECT nothing FROM t)").ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Position != 31 {
		t.Errorf("%#v, want character 31", err)
	}
}

// TestCursors checks that FETCH returns complete heights where possible, and that a cursor is
// closed with its transaction or session.
func TestCursors(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1, 2, 3, 4, 5) // height 2
	n.put(t, "b", 6, 7)          // height 3
	n.put(t, "c", 8, 9)          // height 4
	c := n.connect(t)
	check(t, c, []step{
		{"DECLARE c CURSOR FOR SUBSCRIBE t AS OF HEIGHT 2 UP TO HEIGHT 5", "DECLARE CURSOR"},
		{"DECLARE c CURSOR FOR SUBSCRIBE t", `42P03 cursor "c" already exists`},
		{"FETCH 0 c", "FETCH 0"},
		{"FETCH c", "2 1 1 a, FETCH 1"},
		{"FETCH 2 c", "2 1 2 a, 2 1 3 a, FETCH 2"},
		// Height 3 has two rows, but only one more fits.
		{"FETCH 3 FROM c", "2 1 4 a, 2 1 5 a, FETCH 2"},
		{"FETCH 3 FROM c", "3 1 6 b, 3 1 7 b, FETCH 2"},
		{"FETCH ALL c", "4 1 8 c, 4 1 9 c, FETCH 2"},
		{"FETCH 1 c WITH (timeout = '20ms')", "FETCH 0"},
	})
	n.put(t, "d", 10) // height 5
	n.put(t, "e", 11) // height 6
	check(t, c, []step{
		{"FETCH ALL c WITH (timeout = 0)", "5 1 10 d, FETCH 1"},
		{"FETCH 1 c", `24000 cursor "c" has returned all changes up to height 5 CLOSE it.`},
		{"FETCH 1 c", `24000 cursor "c" has returned all changes up to height 5 CLOSE it.`},
		{"CLOSE c; FETCH c", `CLOSE CURSOR; 34000 cursor "c" does not exist`},
		{
			"BEGIN; DECLARE a CURSOR FOR SUBSCRIBE t; " +
				"DECLARE b CURSOR WITH HOLD FOR SUBSCRIBE counts; FETCH 1 a; COMMIT",
			"BEGIN; DECLARE CURSOR; DECLARE CURSOR; 6 1 1 a, FETCH 1; COMMIT",
		},
		{"FETCH 1 a", `34000 cursor "a" does not exist`},
		{"FETCH 1 b", "6 1 a 5, FETCH 1"},
		{
			"BEGIN; DECLARE a CURSOR WITH HOLD FOR SUBSCRIBE t; ROLLBACK",
			"BEGIN; DECLARE CURSOR; ROLLBACK",
		},
		{"FETCH 1 a", `34000 cursor "a" does not exist`},
		{
			"BEGIN; SAVEPOINT s; FETCH 1 b; ROLLBACK TO s; FETCH 1 b; END",
			"BEGIN; SAVEPOINT; 6 1 b 2, FETCH 1; ROLLBACK; 6 1 c 2, FETCH 1; COMMIT",
		},
		{"DISCARD ALL; CLOSE b", `DISCARD ALL; 34000 cursor "b" does not exist`},
	})
	for i := range subscribe.MaxCursors {
		check(t, c, []step{{fmt.Sprintf("DECLARE c%d CURSOR FOR SUBSCRIBE t", i), "DECLARE CURSOR"}})
	}
	check(t, c, []step{
		{
			"DECLARE more CURSOR FOR SUBSCRIBE t",
			"53400 the session has reached the fixed limit of 16 cursors CLOSE those that you do not need.",
		},
		{"CLOSE ALL", "CLOSE CURSOR ALL"},
		{"DECLARE more CURSOR FOR SUBSCRIBE t", "DECLARE CURSOR"},
	})
}

type datum = value.Datum

// change returns an insertion or deletion of a row of t.
func change(weight, id int64, v string) feedtest.Change {
	row := []datum{value.NewInt8(id), value.NewText(v)}
	return feedtest.Change{Table: "t", Weight: weight, Row: row}
}

func text(d datum) string { return string(value.AppendText(nil, d)) }
