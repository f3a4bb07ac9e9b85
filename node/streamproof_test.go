package node_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/api"
	"weir/client/verify"
	"weir/ledger/proof"
	"weir/stream/value"
)

// TestStreamProofs proves answers over a stream and what stands beside it on a real node, and
// compares each with what the node answers at the same height.
func TestStreamProofs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := newNetwork(t)
	c := n.connect(t)
	fillFlights(t, n, c)
	height := int64(0) // of the first proof; the others need not wait for a header
	for _, q := range []struct {
		text string
		rows int // -1: any
	}{
		{"SELECT * FROM flights WHERE weir_offset BETWEEN 2 AND 5", 3},
		{"SELECT id, weir_offset, weir_height, weir_time, weir_producer FROM flights", 11},
		{"SELECT * FROM flights WHERE weir_offset = 4", 1},
		{"SELECT * FROM flights WHERE weir_offset = 3", 1}, // it was late
		{"SELECT * FROM flights_on_time WHERE weir_offset BETWEEN 2 AND 5", 2},
		{"SELECT * FROM flights WHERE weir_offset > 1000", 0},
		{"SELECT * FROM flights WHERE weir_offset < 0", 0},
		{"SELECT id FROM flights WHERE weir_height <= 6", -1},
		{"SELECT id FROM flights WHERE weir_height >= 7 AND weir_height < 1000000", -1},
		{"SELECT id FROM flights WHERE weir_time > '2020-01-01Z' AND weir_offset > 3", -1},
		{"SELECT origin, count(*), sum(delay), max(gate) FROM flights GROUP BY origin", 2},
		{"SELECT * FROM flights_late", 1},
		{"SELECT id FROM flights_late WHERE weir_offset BETWEEN 0 AND 2", 0},
		{"SELECT * FROM flights_rejected", 2},
		{`SELECT a.city, f.id, d.n FROM flights f JOIN airports a ON a.code = f.origin
			JOIN delays d ON d.origin = f.origin WHERE f.weir_offset >= 4 ORDER BY f.id LIMIT 3`, 3},
		{`SELECT x.id, y.id FROM flights x JOIN flights y ON y.id = x.id + 1
			WHERE x.weir_offset < 6 AND y.weir_offset > 3`, -1},
		{`SELECT id FROM flights UNION ALL SELECT id FROM flights_late
			UNION ALL SELECT id FROM flights_rejected`, 14},
		{"SELECT * FROM quiet", 0},
		{"SELECT origin FROM flights ORDER BY origin FETCH FIRST 2 ROWS WITH TIES", 9},
		{"SELECT id FROM flights ORDER BY delay DESC NULLS LAST, id OFFSET 1 LIMIT 4", 4},
	} {
		if height > 0 {
			q.text += fmt.Sprint(" AS OF HEIGHT ", height)
		}
		file, root := n.prove(t, q.text)
		rep, err := verify.Verify(file, root, verify.Options{})
		if err != nil {
			t.Errorf("%s: %v", q.text, err)
			continue
		}
		if height == 0 {
			height = rep.Height
			q.text += fmt.Sprint(" AS OF HEIGHT ", height)
		}
		got, want := proven(rep), answered(t, c, q.text)
		if got != want || q.rows >= 0 && len(rep.Answer.Rows) != q.rows {
			t.Errorf("%s\nproven:\n%s\nanswered:\n%s", q.text, got, want)
		}
	}
	testFewLeaves(t, n, height)
	testPastStream(t, n, c)
	testFlippedStream(t, n)
	testMissingRows(t, n, c)
}

// fillFlights makes a stream with late and rejected rows and batches of two schema versions.
func fillFlights(t *testing.T, n *network, c *pgx.Conn) {
	t.Helper()
	run(t, c, "CREATE STREAM", `CREATE STREAM flights (id bigint NOT NULL, origin text, delay int,
		ts timestamptz, CHECK (delay > -1000), WATERMARK FOR ts AS ts - INTERVAL '5 minutes')`)
	run(t, c, "CREATE STREAM", "CREATE STREAM quiet (n int)")
	run(t, c, "CREATE TABLE", "CREATE TABLE airports (code text PRIMARY KEY, city text)")
	run(t, c, "INSERT 0 2", "INSERT INTO airports VALUES ('ATL', 'Atlanta'), ('LAX', 'Los Angeles')")
	run(t, c, "CREATE MATERIALIZED VIEW", `CREATE MATERIALIZED VIEW delays AS
		SELECT origin, count(*) AS n FROM flights GROUP BY origin`)
	const add = "INSERT INTO flights (id, origin, delay, ts) VALUES "
	run(t, c, "INSERT 0 3", add+`(1, 'ATL', 5, '2026-01-01 10:00Z'), (2, 'LAX', NULL,
		'2026-01-01 10:01Z'), (3, 'ATL', 0, '2026-01-01 10:30Z')`)
	run(t, c, "INSERT 0 2", add+`(4, 'ATL', 1, '2026-01-01 10:00Z'),
		(5, 'ATL', 1, '2026-01-01 11:00Z')`)
	run(t, c, "ALTER STREAM", "ALTER STREAM flights ADD COLUMN gate text DEFAULT 'none'")
	n.device(t, "flights", `{"id": 6, "origin": "LAX", "delay": -2000, "ts": "2026-01-01 11:00Z"}
		{"id": 7, "origin": "LAX", "delay": 9, "ts": "2026-01-01 11:01Z"}
		{"id": 8, "origin": "LAX", "delay": 9, "ts": null}`)
	for i := 9; i < 14; i++ {
		run(t, c, "INSERT 0 1", `INSERT INTO flights VALUES ($1, 'ATL', 2, '2026-01-01 12:00Z', 'B7')`, i)
	}
}

// proven writes the rows of a report, answered those that the node gives, as text.
func proven(rep *verify.Report) string {
	var out strings.Builder
	for _, r := range rep.Answer.Rows {
		for _, d := range r {
			if d.IsNull() {
				out.WriteString(" NULL")
			} else {
				fmt.Fprintf(&out, " %s", value.Format(d))
			}
		}
		out.WriteString("\n")
	}
	return out.String()
}

func answered(t *testing.T, c *pgx.Conn, query string) string {
	t.Helper()
	res := c.PgConn().ExecParams(t.Context(), query, nil, nil, nil, nil).Read()
	if res.Err != nil {
		t.Fatalf("%s: %v", query, res.Err)
	}
	var out strings.Builder
	for _, r := range res.Rows {
		for _, v := range r {
			if v == nil {
				out.WriteString(" NULL")
			} else {
				fmt.Fprintf(&out, " %s", v)
			}
		}
		out.WriteString("\n")
	}
	return out.String()
}

// testFewLeaves: a file has the batches that the query needs, and at most a neighbour of them.
func testFewLeaves(t *testing.T, n *network, height int64) {
	t.Helper()
	for where, want := range map[string][2]int{ // leaves, payloads
		"":                                    {8, 8},
		"WHERE weir_offset BETWEEN 2 AND 5":   {3, 2}, // one has rejected rows there
		"WHERE 4 = weir_offset AND delay = 1": {1, 1},
		"WHERE weir_offset >= 12":             {1, 1},
		"WHERE weir_height < 2":               {1, 0},
		"WHERE weir_time < '2020-01-01Z'":     {1, 0},
		"WHERE weir_offset > 100":             {0, 0},
	} {
		file, _ := n.prove(t, fmt.Sprintf("SELECT id FROM flights %s AS OF HEIGHT %d", where, height))
		e, err := verify.Decode(file)
		if err != nil {
			t.Fatal(err)
		}
		leaves, err := proof.DecodeLeaves(e.Logs[0].Leaves)
		if err != nil || len(leaves.Run) != want[0] || len(e.Logs[0].Payloads) != want[1] {
			t.Errorf("%q: %d leaves, %d payloads, %v", where, len(leaves.Run), len(e.Logs[0].Payloads), err)
		}
	}
}

// testPastStream: a proof AS OF an earlier height has what the stream had then.
func testPastStream(t *testing.T, n *network, c *pgx.Conn) {
	t.Helper()
	var h int64
	err := c.QueryRow(t.Context(), "SELECT weir_height FROM flights WHERE weir_offset = 8").Scan(&h)
	if err != nil {
		t.Fatal(err)
	}
	file, root := n.prove(t, fmt.Sprint("SELECT max(weir_offset) FROM flights AS OF HEIGHT ", h))
	rep, err := verify.Verify(file, root, verify.Options{})
	if err != nil || rep.Height != h || rep.Answer.Rows[0][0].I != 8 {
		t.Errorf("height %d: %+v, %v", h, rep, err)
	}
}

// testFlippedStream: no flipped byte of a file gives another answer, and few are not noticed: those
// of the text, which the command binds again, and of what the plan says beside the answer.
func testFlippedStream(t *testing.T, n *network) {
	t.Helper()
	file, root := n.prove(t, "SELECT id, gate FROM flights WHERE weir_offset BETWEEN 4 AND 9")
	rep, err := verify.Verify(file, root, verify.Options{})
	if err != nil {
		t.Fatal(err)
	}
	e, err := verify.Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	unnoticed := 0
	for i := range file {
		file[i] ^= 0x10
		got, err := verify.Verify(file, root, verify.Options{})
		if err == nil && proven(got) != proven(rep) {
			t.Errorf("byte %d flipped: accepted with the answer %s", i, proven(got))
		}
		if err == nil {
			unnoticed++
		}
		file[i] ^= 0x10
	}
	if unnoticed > len(e.SQL)+len(e.Plan)/2 {
		t.Errorf("%d of %d bytes make no difference", unnoticed, len(file))
	}
}

// testMissingRows: what was forgotten or erased is not proven, and who asks is told what is there.
func testMissingRows(t *testing.T, n *network, c *pgx.Conn) {
	t.Helper()
	cl, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(query, state, message, hint string) {
		t.Helper()
		_, err := cl.ProveRanges(t.Context(), query)
		var e *api.Error
		if !errors.As(err, &e) || e.SQLState != state || e.Message != message || e.Hint != hint {
			t.Errorf("%s: %+v", query, err)
		}
	}
	refused("SELECT id FROM flights WHERE weir_time > now()", "0A000",
		"the query depends on the current time, which cannot be proven", "")
	run(t, c, "ERASE", "ERASE FROM flights WHERE weir_offset BETWEEN 3 AND 4")
	refused("SELECT id FROM flights", "55000",
		`the answer needs rows of "flights" that were erased: offsets 3 to 4`,
		"Ask only for rows before or after them: WHERE weir_offset < 3, or weir_offset > 4.")
	partial := func(query string, rows int, want string) {
		t.Helper()
		file, root := n.prove(t, query)
		rep, err := verify.Verify(file, root, verify.Options{})
		if err != nil || len(rep.Answer.Rows) != rows || len(rep.Partial) != 1 ||
			rep.Partial[0].String() != want {
			t.Errorf("%s: %+v, %v", query, rep, err)
		}
	}
	partial("SELECT id FROM flights WHERE weir_offset < 3", 3,
		"flights has lost some of its rows below offset 5")
	run(t, c, "CREATE STREAM", "CREATE STREAM brief (n int) WITH (retention = '1 ms')")
	run(t, c, "INSERT 0 2", "INSERT INTO brief VALUES (1), (2)")
	time.Sleep(50 * time.Millisecond)
	run(t, c, "INSERT 0 1", "INSERT INTO brief VALUES (3)")
	time.Sleep(50 * time.Millisecond)
	run(t, c, "INSERT 0 1", "INSERT INTO quiet VALUES (20)") // a block later all are forgotten
	refused("SELECT n FROM brief", "55000",
		`the answer needs rows below offset 3, which "brief" no longer has`,
		"Ask only for stored rows: WHERE weir_offset >= 3.")
	refused("SELECT n FROM brief_rejected", "55000",
		`the answer needs rows below offset 3, which "brief" no longer has`,
		"Rejected rows have no offset, so a query cannot ask for fewer.")
	partial("SELECT n FROM brief WHERE weir_offset >= 3", 0,
		"brief has no rows below offset 3 any more; the answer needs none")
}
