package node_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/client"
	"weir/client/api"
	"weir/node"
	"weir/node/maintenance"
	"weir/protocol"
)

func queryInt(t *testing.T, c *pgx.Conn, sql string) (n int64) {
	t.Helper()
	if err := c.QueryRow(t.Context(), sql).Scan(&n); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return n
}

func execAll(t *testing.T, c *pgx.Conn, list ...string) {
	t.Helper()
	for _, sql := range list {
		if _, err := c.Exec(t.Context(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}

// eraseAndWait erases the first batch of a stream and waits until that is complete.
func eraseAndWait(t *testing.T, c *pgx.Conn, stream string) {
	t.Helper()
	execAll(t, c, "ERASE FROM "+stream+" WHERE weir_offset BETWEEN 0 AND 1")
	awaitErasure(t, c, stream)
}

// awaitErasure waits for the checkpoint that completes the erasures of a stream.
func awaitErasure(t *testing.T, c *pgx.Conn, stream string) {
	t.Helper()
	for pending := true; pending; time.Sleep(10 * time.Millisecond) {
		rows, _ := c.Query(t.Context(), "SHOW ERASURES")
		all, err := pgx.CollectRows(rows, pgx.RowToMap)
		if err != nil {
			t.Fatal(err)
		}
		pending = false
		for _, e := range all {
			pending = pending || e["stream"] == stream && e["in_ledger"] == true
		}
	}
}

// executePortal runs a bound portal for one more row, and returns that row or the SQLSTATE.
func executePortal(t *testing.T, c *pgx.Conn, first ...pgproto3.FrontendMessage) (got string) {
	t.Helper()
	wire := c.PgConn().Frontend()
	for _, m := range append(first, &pgproto3.Execute{Portal: "p", MaxRows: 1}, &pgproto3.Sync{}) {
		wire.Send(m)
	}
	if err := wire.Flush(); err != nil {
		t.Fatal(err)
	}
	for {
		switch m, err := wire.Receive(); m := m.(type) {
		case *pgproto3.DataRow:
			got += string(m.Values[0])
		case *pgproto3.ErrorResponse:
			got += m.Code
		case *pgproto3.ReadyForQuery:
			return got
		case nil:
			t.Fatal(err)
		}
	}
}

// Regression test: erased rows were visible AS OF an earlier height and to open transactions and
// cursors. Those of a dropped stream were visible even after a restart.
func TestErasedRowsAreUnreadableAtEveryHeight(t *testing.T) {
	for _, version := range []uint32{protocol.First, 2, 3, protocol.Newest} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) { testErasedRows(t, version) })
	}
}

func testErasedRows(t *testing.T, version uint32) {
	n := makeNetworkOf(t, version, func(*parameters) {})
	n.history, n.adjust = 1000, func(o *node.Options) { o.AdmitOnOldVersions = true }
	n.start(t)
	c, operator := n.connect(t), n.operator(t)
	streams := []string{"kept", "dropped", "at_once"}
	for _, s := range streams {
		operator.Exec("CREATE STREAM "+s+" (who text)",
			"INSERT INTO "+s+" VALUES ('secret ada'), ('secret bob')",
			"INSERT INTO "+s+" VALUES ('eve')")
	}
	// The checkpoints that a second erasure causes flush the payloads to the store.
	const erase = "ERASE FROM %s WHERE weir_offset BETWEEN 0 AND 1"
	operator.Exec("CREATE STREAM other (n int)", "INSERT INTO other VALUES (1), (2)",
		fmt.Sprintf(erase, "other"))
	awaitErasure(t, c, "other")
	operator.Exec("INSERT INTO other VALUES (3)")
	height := queryInt(t, c, "SELECT max(weir_height) FROM other")

	var later []func()
	for _, s := range streams {
		all := "SELECT who FROM " + s
		open, cursor, portal, feed := n.connect(t), n.connect(t), n.connect(t), n.connect(t)
		execAll(t, open, "BEGIN ISOLATION LEVEL REPEATABLE READ", all) // fills the column cache
		execAll(t, cursor, "DECLARE c CURSOR WITH HOLD FOR "+all,
			"DECLARE rest CURSOR WITH HOLD FOR "+all+" WHERE weir_offset > 1")
		execAll(t, feed, "DECLARE c CURSOR FOR SUBSCRIBE "+s, "FETCH 1 FROM c")
		execAll(t, portal, "BEGIN")
		if got := executePortal(t, portal, &pgproto3.Parse{Query: all + " ORDER BY who DESC"},
			&pgproto3.Bind{DestinationPortal: "p"}); got != "secret bob" {
			t.Fatalf("the portal begins with %q", got)
		}
		execAll(t, c, fmt.Sprintf("%s AS OF HEIGHT %d", all, height))
		later = append(later, func() {
			wantState(t, open, "55000", all)
			wantState(t, cursor, "55000", "FETCH ALL FROM c")
			run(t, cursor, "FETCH 1", "FETCH ALL FROM rest")
			wantState(t, feed, "55000", "FETCH 1 FROM c")
			if got := executePortal(t, portal); got != "55000" {
				t.Errorf("the suspended portal over %s goes on with %q", s, got)
			}
		})
	}

	// The erasure deadline of one dropped stream passes after the DROP. The other erasure never
	// appears in a committed state.
	operator.Exec(fmt.Sprintf(erase+" WITHIN '1 second'", "dropped"), "DROP STREAM dropped")
	operator.ExecAll(fmt.Sprintf(erase, "at_once"), "DROP STREAM at_once")
	time.Sleep(time.Second) // block time is not ahead of the clock
	operator.Exec(fmt.Sprintf(erase, "kept"))
	awaitErasure(t, c, "kept")
	for _, check := range later {
		check()
	}
	for _, s := range streams {
		checkErasedAt(t, n, s, height)
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	r, err := maintenance.Check(t.Context(), n.home, 10, nil)
	if err != nil || r.Problems > 0 {
		t.Fatalf("fsck: %+v, %v", r, err)
	}
	n.start(t)
	for _, s := range streams {
		checkErasedAt(t, n, s, height)
	}
}

// checkErasedAt tries every way of reading the rows that a stream had at a height.
func checkErasedAt(t *testing.T, n *network, stream string, height int64) {
	t.Helper()
	c := n.connect(t)
	from := fmt.Sprintf("FROM %s WHERE %%s AS OF HEIGHT %d", stream, height)
	wantState(t, c, "55000", "SELECT who "+fmt.Sprintf(from, "true"))
	wantState(t, c, "55000", "SELECT who "+fmt.Sprintf(from, "weir_offset = 1"))
	wantState(t, c, "55000", "EXPLAIN ANALYZE SELECT who "+fmt.Sprintf(from, "who > 's'"))
	run(t, c, "SELECT 1", "SELECT who "+fmt.Sprintf(from, "weir_offset > 1"))

	cl, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	_, queried := cl.Query(t.Context(), "SELECT who "+fmt.Sprintf(from, "true"))
	_, proven := cl.ProveRanges(t.Context(), "SELECT who "+fmt.Sprintf(from, "true"))
	for _, err := range []error{queried, proven} {
		if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "55000" {
			t.Errorf("%s over HTTP: %v", stream, err)
		}
	}
	res, err := http.Get(fmt.Sprintf("http://%s%s?relation=%s&after=%d&snapshot=true&upto=%d",
		n.http, api.PathChanges, stream, height, height))
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || strings.Contains(string(body), "secret") ||
		stream == "kept" && !strings.Contains(string(body), "eve") {
		t.Errorf("the feed of %s: %s, %v", stream, body, err)
	}
}

// Regression test: the audit stopped at a block in which a statement or a new view read rows that
// were erased later.
func TestAuditGetsPastErasure(t *testing.T) {
	n := makeNetwork(t, func(*parameters) {})
	n.history = 1000
	n.start(t)
	c := n.connect(t)
	execAll(t, c, "CREATE TABLE copied (who text)")
	for _, s := range []string{"first", "a", "b"} {
		execAll(t, c, "CREATE STREAM "+s+" (who text)", "INSERT INTO "+s+" VALUES ('ada'), ('bob')")
	}
	// the audit starts at a checkpoint that contains the other streams' rows
	eraseAndWait(t, c, "first")
	execAll(t, c, "INSERT INTO copied SELECT who FROM a")
	eraseAndWait(t, c, "a")
	execAll(t, c, "CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM b")
	eraseAndWait(t, c, "b")
	execAll(t, c, "INSERT INTO copied VALUES ('eve')", "INSERT INTO copied VALUES ('max')")
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	r, err := maintenance.Audit(t.Context(), n.home, maintenance.AuditOptions{})
	if err != nil || r.Fault != nil || len(r.Skipped) != 2 {
		t.Fatalf("%+v, %v", r, err)
	}
	covered := r.Blocks
	for i, gap := range r.Skipped {
		covered += gap.To - gap.From + 1
		if !strings.Contains(gap.Reason, []string{`"a"`, `"b"`}[i]) || gap.To >= r.To {
			t.Errorf("gap %+v of blocks up to %d", gap, r.To)
		}
	}
	if covered != r.To-r.From {
		t.Errorf("%d blocks are executed or skipped: %+v", covered, r)
	}
	to := r.Skipped[0].From
	r, err = maintenance.Audit(t.Context(), n.home, maintenance.AuditOptions{To: to})
	if err != nil || r.Fault != nil || len(r.Skipped) != 1 || r.Skipped[0].To != to {
		t.Errorf("up to the first gap: %+v, %v", r, err)
	}
}

// Regression test: if a stream grew after the last checkpoint and was then dropped, reading it at
// the heights in between returned an internal error after a restart.
func TestDroppedStreamBetweenCheckpoints(t *testing.T) {
	n := makeNetwork(t, func(*parameters) {})
	n.history = 1000
	n.start(t)
	c := n.connect(t)
	for _, s := range []string{"erased", "plain", "other"} {
		execAll(t, c, "CREATE STREAM "+s+" (n int)", "INSERT INTO "+s+" VALUES (1), (2)")
	}
	asOf := fmt.Sprint(" AS OF HEIGHT ", queryInt(t, c, "SELECT max(weir_height) FROM other"))
	execAll(t, c, "ERASE FROM erased WHERE weir_offset BETWEEN 0 AND 1", "DROP STREAM erased",
		"DROP STREAM plain")
	eraseAndWait(t, c, "other")
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	n.start(t)
	c = n.connect(t)
	wantState(t, c, "55000", "SELECT * FROM erased"+asOf)
	wantState(t, c, "22023", "SELECT * FROM plain"+asOf)
}
