package abcisim

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/value"
)

// TestRareKinds exercises the kinds of view and transaction that no scenario uses, so that the
// recorded chains of a protocol version cover all kinds. The views are compared with the oracle
// after each block.
func TestRareKinds(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.ExecAndRestart("CREATE TABLE edges (a int, b int, at timestamptz, PRIMARY KEY (a, b))", "ok")
	x.ExecAndRestart("CREATE STREAM s (n int)", "ok")
	for _, query := range [][2]string{
		{"united", "SELECT a FROM edges UNION ALL SELECT n FROM s"},
		{"named", "SELECT * FROM edges JOIN (VALUES (1, 'one'), (2, 'two')) v (a, name) USING (a)"},
		{"recent", "SELECT a, b FROM edges WHERE at > now() - interval '30 seconds'"},
		{"reached", "WITH RECURSIVE r (a, b) AS (SELECT a, b FROM edges UNION " +
			"SELECT r.a, e.b FROM r JOIN edges e ON e.a = r.b) SELECT * FROM r"},
	} {
		x.ExecAndRestart("CREATE MATERIALIZED VIEW "+query[0]+" AS "+query[1], "ok")
	}
	x.ExecAndRestart(
		"INSERT INTO edges VALUES (1, 2, now()), (2, 3, now()), (3, 1, now() - interval '1 h')",
		"ok 3")

	sent := func(op *weirv1.Operation, payload []byte) {
		t.Helper()
		if said := x.Send([]*weirv1.Operation{op}, payload); !strings.HasPrefix(said, "ok") {
			t.Fatal(said)
		}
	}
	op, payload, err := x.AppendOp(x.nodes[0].app.Snapshot().Catalog.Lookup("s"),
		[][]value.Datum{{value.NewInt4(7)}})
	if err != nil {
		t.Fatal(err)
	}
	op.GetAppend().Rows.RowRoot = bytes.Repeat([]byte{1}, tx.HashSize)
	sent(op, payload)

	sent(tx.SuspendOp(x.RelationID("reached"), "for a while"), nil)
	x.ExecAndRestart("DELETE FROM edges WHERE a = 3", "ok 1")
	sent(tx.ResumeOp(x.RelationID("reached")), nil)
	for range 30 {
		x.Block(nil)
	}
	const count = "SELECT (SELECT count(*) FROM united), (SELECT count(*) FROM named), " +
		"(SELECT count(*) FROM recent), (SELECT count(*) FROM reached)"
	if said := x.Query(count); !strings.Contains(said, "3 | 2 | 0 | 3") {
		t.Error(said)
	}
}

// TestRareKindsOfLoads sends what only loaders do: a batch that holds back the watermark, and a
// compressed part.
func TestRareKindsOfLoads(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec("CREATE STREAM s (at timestamp, WATERMARK FOR at AS at)")
	hour := time.Hour.Microseconds()
	for _, b := range []struct{ at, hold int64 }{{9 * hour, 2 * hour}, {2 * hour, 0}, {3 * hour, 0}} {
		op, payload, err := x.AppendOp(x.nodes[0].app.Snapshot().Catalog.Lookup("s"),
			[][]value.Datum{{{Kind: value.Timestamp, I: b.at}}})
		if err != nil {
			t.Fatal(err)
		}
		op.GetAppend().Hold = b.hold
		if got := x.Send([]*weirv1.Operation{op}, payload); !strings.HasPrefix(got, "ok") {
			t.Fatal(got)
		}
	}
	if got := x.Query("SELECT array_agg(at::time) FROM s_late"); !strings.Contains(got, "{03:00:00}") {
		t.Errorf("only the row after the hold is late, but got %s", got)
	}

	x.MustExec("CREATE TABLE t (id int PRIMARY KEY, note text)")
	x.Command("stage load=1 of=t", "SELECT g, repeat('ab', g) FROM generate_series(1, 200) g")
	x.ExecAndRestart("COPY t FROM 'load:1'", "ok")
	if got := x.Query("SELECT sum(length(note)) FROM t"); !strings.Contains(got, "40200") {
		t.Error(got)
	}
}

// TestRareKindsOfBatches sends a batch as a node's sessions do: compressed and atomic.
func TestRareKindsOfBatches(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec("CREATE STREAM s (n bigint, f float8, note text)")
	x.MustExec("CREATE MATERIALIZED VIEW v AS " +
		"SELECT sum(n) AS n, sum(f) AS f, sum(length(note)) AS l FROM s")
	const n = 200
	types := []value.Type{value.Of(value.Int8), value.Of(value.Float8), value.Of(value.Text)}
	rows := batch.NewBuilder(types, n)
	for i := 1; i <= n; i++ {
		rows.Add([]value.Datum{
			value.NewInt8(int64(i)),
			{Kind: value.Float8, F: float64(i) / 4},
			value.NewText(strings.Repeat("ab", i)),
		}, 1)
	}
	s := tx.Spec{
		Relation: x.RelationID("s"), SchemaVersion: 1, Writer: "w", FirstSeq: 1, Rows: n, Whole: true,
	}
	if s.SetRows(protocol.For(protocol.Newest), rows.Cols, n); s.RawLength == 0 {
		t.Fatal("the batch is not compressed")
	}
	if got := x.Send([]*weirv1.Operation{tx.AppendOp(s)}, s.Payload); !strings.HasPrefix(got, "ok") {
		t.Fatal(got)
	}
	if got := x.Query("TABLE v"); !strings.Contains(got, "20100 | 5025 | 40200") {
		t.Error(got)
	}
}

// TestRareKindsOfStatements uses the features of version 4 that no other recorded test sends to
// validators.
func TestRareKindsOfStatements(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec("CREATE STREAM s (n int, at timestamptz, WATERMARK FOR at AS at)")
	x.MustExec("CREATE TABLE t (n int)")
	for _, step := range [][2]string{
		{"SET STATEMENT app.n = '7' FOR INSERT INTO t VALUES (current_setting('app.n')::int)", "ok"},
		{"COPY s TO STDOUT", "0A000"},
		{"COPY t FROM STDIN WHERE missing > 0", "42703"},
		{`CREATE MATERIALIZED VIEW rises AS SELECT * FROM public.s MATCH_RECOGNIZE
			(ORDER BY at MEASURES b.n AS n PATTERN (a b) DEFINE b AS b.n > a.n)`, "ok"},
		{`CREATE MATERIALIZED VIEW quarters AS SELECT window_start, sum(n)
			FROM HOP(s, at, '1 month', '3 months', '0 days', 'Europe/Berlin') GROUP BY 1`, "ok"},
		{`CREATE MATERIALIZED VIEW steps AS
			SELECT n - lag(n) OVER (ORDER BY weir_time) AS step FROM s JOIN t USING (n)`, "ok"},
	} {
		x.ExpectResults(step[1], x.SignSQL(step[0]))
	}
	x.MustExec("INSERT INTO s VALUES (1, '2025-01-31 23:30Z'), (7, '2025-02-02Z'), (7, '2025-06-01Z')")
	x.RequireViewsLive()
}

// TestRareKindsOfLargeTables reaches the rules that apply only to tables of many leaves.
func TestRareKindsOfLargeTables(t *testing.T) {
	const rows = 300_000
	x := SingleNode(t)
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY)")
	for first := 0; first < rows; first += rows / 4 {
		x.MustExec(fmt.Sprintf("INSERT INTO t SELECT generate_series(%d, %d)", first, first+rows/4-1))
	}
	scattered := fmt.Sprintf("INSERT INTO t SELECT 32 * g %% %d FROM generate_series(1, 62000) g "+
		"ON CONFLICT DO NOTHING", rows)
	x.ExpectResults("ok ok", x.SignSQL(scattered), x.SignSQL(scattered))
	x.MustExec("ALTER TABLE t ADD COLUMN code text UNIQUE")
}
