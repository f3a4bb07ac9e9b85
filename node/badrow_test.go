package node_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/tx"
	"weir/consensus"
)

// refusal formats an error as a client sees it.
func refusal(err error) string {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return fmt.Sprint(err)
	}
	out := e.Code + " " + e.Message
	for _, part := range []string{e.Detail, e.Where} {
		if part != "" {
			out += " | " + part
		}
	}
	return out
}

// meterNetwork starts a network with one stream. The connection's notices are appended to told.
func meterNetwork(t *testing.T, told *[]string) (*network, *pgx.Conn) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := makeNetwork(t, func(*parameters) {})
	n.start(t)
	config, err := pgx.ParseConfig(n.url())
	if err != nil {
		t.Fatal(err)
	}
	config.OnNotice = func(_ *pgconn.PgConn, m *pgconn.Notice) {
		*told = append(*told, strings.TrimSpace(m.Severity+" "+m.Message+" "+m.Detail))
	}
	c, err := pgx.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(t.Context()) })
	run(t, c, "CREATE STREAM", `CREATE STREAM readings (id int NOT NULL, kwh int CHECK (kwh >= 0),
		at timestamptz, WATERMARK FOR at AS at)`)
	return n, c
}

// wantRows fails the test unless the stream has the given number of rows and no rejected ones.
func wantRows(t *testing.T, c *pgx.Conn, want int) {
	t.Helper()
	var rows, rejected int
	err := c.QueryRow(t.Context(), `SELECT (SELECT count(*) FROM readings),
		(SELECT count(*) FROM readings_rejected)`).Scan(&rows, &rejected)
	if err != nil || rows != want || rejected != 0 {
		t.Errorf("the stream has %d rows, want %d, and %d rejected, want none: %v", rows, want, rejected,
			err)
	}
}

// TestInsertOfABadRowFailsAndChangesNothing checks that an INSERT with an invalid row fails with
// PostgreSQL's message and inserts none of its rows.
func TestInsertOfABadRowFailsAndChangesNothing(t *testing.T) {
	var told []string
	_, c := meterNetwork(t, &told)
	run(t, c, "INSERT 0 1", "INSERT INTO readings VALUES (1, 5, now())")
	for _, bad := range []struct{ rows, want string }{
		{
			"(2, 5, now()), (NULL, 6, NULL)", `23502 null value in column "id" of relation "readings" ` +
				"violates not-null constraint | Failing row contains (null, 6, null).",
		},
		{
			"(2, 5, now()), (3, -1, '2026-01-01Z')", `23514 new row for relation "readings" violates ` +
				`check constraint "readings_kwh_check" | Failing row contains (3, -1, ` +
				"2026-01-01 00:00:00+00).",
		},
		{
			"(2, 5, NULL)", `23502 null value in column "at" of relation "readings" violates ` +
				"not-null constraint | Failing row contains (2, 5, null).",
		},
	} {
		_, err := c.Exec(t.Context(), "INSERT INTO readings VALUES "+bad.rows)
		if got := refusal(err); got != bad.want {
			t.Errorf("%s:\n%s, want\n%s", bad.rows, got, bad.want)
		}
	}
	_, err := c.Exec(t.Context(), "INSERT INTO readings VALUES (2, 5, now() + interval '2 hours')")
	if got := refusal(err); !strings.HasPrefix(got, "22008 ") ||
		!strings.Contains(got, "the limit is 01:00:00 after block time") {
		t.Errorf("two hours ahead: %s", got)
	}
	block, err := c.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, good := block.Exec(t.Context(), "INSERT INTO readings VALUES (2, 5, now())")
	_, bad := block.Exec(t.Context(), "INSERT INTO readings VALUES (2, -5, now())")
	if good != nil || !strings.HasPrefix(refusal(bad), "23514 ") {
		t.Errorf("in a block: %v, %v", good, bad)
	}
	if err := block.Commit(t.Context()); err == nil {
		t.Error("a block with a bad row was committed")
	}
	wantRows(t, c, 1)
	if len(told) > 0 {
		t.Errorf("notices: %q", told)
	}
}

// TestCopyOfABadRowFailsAndSaysTheLine checks that one invalid row fails the entire COPY, even if
// the COPY needs several transactions.
func TestCopyOfABadRowFailsAndSaysTheLine(t *testing.T) {
	var told []string
	_, c := meterNetwork(t, &told)
	var data strings.Builder
	data.WriteString("id,kwh,at\n")
	for i := range 20_000 {
		kwh := i
		if i == 19_500 {
			kwh = -1
		}
		fmt.Fprintf(&data, "%d,%d,%s\n", i, kwh, time.Now().UTC().Format(time.RFC3339))
	}
	send := func(data string) (pgconn.CommandTag, error) {
		return c.PgConn().CopyFrom(t.Context(), strings.NewReader(data),
			"COPY readings FROM STDIN WITH (FORMAT csv, HEADER)")
	}
	_, err := send(data.String())
	if got := refusal(err); !strings.HasPrefix(got, "23514 ") ||
		!strings.HasSuffix(got, " | COPY readings, line 19502") {
		t.Errorf("a COPY with a bad row: %s", got)
	}
	wantRows(t, c, 0)
	tag, err := send(strings.ReplaceAll(data.String(), ",-1,", ",1,"))
	if err != nil || tag.String() != "COPY 20000" {
		t.Errorf("without it: %v, %v", tag, err)
	}
	wantRows(t, c, 20_000)
}

// TestInsertOfLateRowsSaysSo checks that late rows are not an error, and that a notice tells the
// client where to find them.
func TestInsertOfLateRowsSaysSo(t *testing.T) {
	var told []string
	n, c := meterNetwork(t, &told)
	n.device(t, "readings", `{"id": 9, "kwh": 5, "at": "2026-01-02Z"}`)
	run(t, c, "INSERT 0 1", "INSERT INTO readings VALUES (1, 5, '2026-01-01Z')")
	want := "NOTICE 1 row is late: results that are already final leave it out " +
		"(see readings_late) This " +
		"producer is new, and others have sent later times: its rows are on time from " +
		"2026-01-02 00:00:00 UTC on."
	if len(told) != 1 || told[0] != want {
		t.Errorf("notices %q, want %q", told, want)
	}
	told = nil
	run(t, c, "INSERT 0 1", "INSERT INTO readings VALUES (1, 5, '2026-01-02Z')")
	run(t, c, "INSERT 0 3", "INSERT INTO readings VALUES (1, 5, '2026-01-01Z'), "+
		"(1, 6, '2026-01-03Z'), (1, 7, '2026-01-01Z')")
	want = "NOTICE 2 rows are late: results that are already final leave them out (see readings_late)"
	if len(told) != 1 || told[0] != want {
		t.Errorf("notices %q, want %q", told, want)
	}
}

// TestStatementsSendWholeAppends checks that statements mark their batches as atomic, although the
// node has already validated the rows.
func TestStatementsSendWholeAppends(t *testing.T) {
	var told []string
	n, c := meterNetwork(t, &told)
	run(t, c, "INSERT 0 1", "INSERT INTO readings VALUES (1, 5, now())")
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	stores, err := consensus.OpenStores(n.home)
	if err != nil {
		t.Fatal(err)
	}
	appends, lim := 0, tx.DefaultLimits()
	for h := stores.Base(); h <= stores.Height(); h++ {
		b, err := stores.Block(h)
		if err != nil {
			t.Fatal(err)
		}
		for _, raw := range b.Txs {
			sent, err := tx.Decode(raw, lim)
			if err != nil {
				t.Fatal(err)
			}
			for _, op := range sent.Batches {
				appends++
				if !op.Whole {
					t.Error("an Append is not whole")
				}
			}
		}
	}
	if err := stores.Close(); err != nil || appends != 1 {
		t.Errorf("%d appends, %v", appends, err)
	}
}

// TestReceiptsCountRejectedRowsByReason checks that the receipt of a device's batch reports how
// many rows were rejected, and why.
func TestReceiptsCountRejectedRowsByReason(t *testing.T) {
	var told []string
	n, c := meterNetwork(t, &told)
	r := n.device(t, "readings", `{"id": 1, "kwh": 5, "at": "2026-01-02Z"}
		{"id": 2, "kwh": -5, "at": "2026-01-02Z"}
		{"id": 3, "kwh": -6, "at": "2026-01-02Z"}
		{"id": 4, "kwh": 6, "at": null}
		{"id": 5, "kwh": 6, "at": "2999-01-02Z"}`)
	want := map[string]uint64{"CHECK": 2, "NULL_TIME": 1, "TIME_AHEAD": 1}
	if r.Rejected != 4 || !maps.Equal(r.Reasons, want) || r.Late != 0 || r.OnTimeFrom != nil {
		t.Errorf("%+v, want the reasons %v", r, want)
	}
	run(t, c, "SELECT 1", "SELECT * FROM readings")
}
