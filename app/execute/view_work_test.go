package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/testnet/abcisim"
)

// slowBlock is an attempt to make a block slow: views, rows for them, and statements that all go
// into one block.
type slowBlock struct {
	name, views, rows string
	block             []string
}

// TestNobodyMakesBlocksLong checks that, whatever one member sends, the views of a block do at most
// twice view_work. A view that would do more is suspended mid-step, and the statements are still
// applied. The limits are a tenth of the defaults, to keep the test fast.
func TestNobodyMakesBlocksLong(t *testing.T) {
	longtest.Require(t, "fills blocks with work")
	thousand := many(5, "INSERT INTO a SELECT n, 1, 'a' FROM generate_series(%d000, %[1]d999) AS n")
	for _, l := range []slowBlock{
		{
			name: "join", block: many(60, "INSERT INTO a VALUES (%d, 1, 'a')"),
			views: "CREATE MATERIALIZED VIEW v AS SELECT a.k, b.k AS other FROM a JOIN b USING (g)",
			rows:  series(1, 10_100, "b", "'b'"),
		},
		{
			name: "judged join", block: many(120, "INSERT INTO a VALUES (%d, 1, 'a')"),
			views: "CREATE MATERIALIZED VIEW v AS SELECT a.k, b.k AS other FROM a JOIN b USING (g) " +
				"WHERE a.k * b.k < -1",
			rows: series(1, 10_100, "b", "'b'"),
		},
		{
			name: "cross join", block: []string{series(1, 20_000, "a", "'a'")},
			views: "CREATE MATERIALIZED VIEW v AS SELECT a.k, b.k AS other FROM a CROSS JOIN b",
			rows:  series(1, 20_000, "b", "'b'"),
		},
		{
			name: "wide rows", block: []string{series(1, 20_000, "a", "'a'")},
			views: "CREATE MATERIALIZED VIEW v AS SELECT a.k, b.s FROM a JOIN b USING (g)",
			rows:  "INSERT INTO b VALUES (1, 1, repeat('b', 60000))",
		},
		{
			name: "pattern", block: thousand,
			views: "CREATE MATERIALIZED VIEW v AS SELECT k, repeat(s, 60000) ~ 'a*a*a*b' AS x FROM a",
		},
		{
			name: "numbers", block: thousand,
			views: "CREATE MATERIALIZED VIEW v AS SELECT k, " + strings.Repeat("sin(", 90) + "k" +
				strings.Repeat(")", 90) + " AS x FROM a",
		},
		{
			name: "texts", block: thousand,
			views: "CREATE MATERIALIZED VIEW v AS SELECT k, length(" + strings.Repeat("reverse(", 90) +
				"repeat(s, 60000)" + strings.Repeat(")", 90) + ") AS x FROM a",
		},
		{
			name: "small calls", block: []string{series(1, 20_000, "a", "'a'")},
			views: "CREATE MATERIALIZED VIEW v AS SELECT k, " + strings.Join(
				many(60, "k"+strings.Repeat(" + g", 100)+" AS x%d"), ", ") + " FROM a",
		},
		{
			name: "many views", block: thousand,
			views: strings.Join(many(30, "CREATE MATERIALIZED VIEW v%d AS SELECT k, sin(k) + sin(g) + "+
				"cos(k) + cos(g) AS x FROM a"), ";"),
		},
	} {
		t.Run(l.name, l.send)
	}
}

// TestRowsThatAreReadAgainStopAView checks that rereading is metered. A small change to a large
// group or partition makes a view reread all of it, although it emits few rows.
func TestRowsThatAreReadAgainStopAView(t *testing.T) {
	for _, l := range []slowBlock{
		{
			name: "ordered aggregate", block: many(240, "INSERT INTO b VALUES (%d, 1, 'a')"),
			views: "CREATE MATERIALIZED VIEW v AS SELECT g, " +
				"percentile_cont(0.5) WITHIN GROUP (ORDER BY k) AS half FROM b GROUP BY g",
			rows: series(1000, 20_900, "b", "'b'"),
		},
		{
			name: "window function", block: many(600, "INSERT INTO b VALUES (%d, 1, 'a')"),
			views: "CREATE MATERIALIZED VIEW v AS SELECT k, last_value(k) OVER (PARTITION BY g ORDER BY k " +
				"ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) AS last FROM b",
			rows: series(1000, 5000, "b", "'b'"),
		},
		{
			name: "frame", block: []string{series(1, 20_000, "a", "'a'")},
			views: "CREATE MATERIALIZED VIEW v AS SELECT k, max(s) OVER (ORDER BY k " +
				"ROWS BETWEEN 10000 PRECEDING AND CURRENT ROW EXCLUDE CURRENT ROW) AS m FROM a",
		},
	} {
		t.Run(l.name, l.send)
	}
}

func many(n int, format string) (out []string) {
	for i := range n {
		out = append(out, fmt.Sprintf(format, i))
	}
	return out
}

// series returns an INSERT of the rows with keys from through to.
func series(from, to int, table, s string) string {
	return fmt.Sprintf("INSERT INTO %s SELECT n, 1, %s FROM generate_series(%d, %d) AS n", table, s,
		from, to)
}

func (l *slowBlock) send(t *testing.T) {
	p := auth.ParametersOf(protocol.Newest)
	p.StepRows, p.ViewWork = p.StepRows/10, p.ViewWork/10
	x := abcisim.NewScript(t, fmt.Sprintf("step_rows=%d view_work=%d", p.StepRows, p.ViewWork))
	run := func(text string) {
		if out := x.Exec(text, false); strings.Contains(out, "ERROR") {
			t.Fatal(out)
		}
	}
	run("CREATE TABLE a (k int PRIMARY KEY, g int, s text);" +
		"CREATE TABLE b (k int PRIMARY KEY, g int, s text);")
	run(l.views)
	if l.rows != "" {
		run(l.rows)
	}
	var block [][]byte
	for _, text := range l.block {
		block = append(block, x.Sign([]*weirv1.Operation{tx.StatementOp(text)}, nil))
	}
	x.SkipChecks = true
	start := cputime.Now()
	x.Block(block)
	t.Logf("%d units in %v of processor time on two nodes", x.LastBlock.Work, cputime.Now()-start)
	if x.LastBlock.Work == 0 || x.LastBlock.Work > 2*p.ViewWork {
		t.Errorf("the views did %d units of work in a block, view_work is %d", x.LastBlock.Work,
			p.ViewWork)
	}
	for i, r := range x.LastBlock.Txs {
		if r.Rejected != nil {
			t.Fatalf("statement %d: %v", i, r.Rejected)
		}
	}
	stopped := 0
	snap := x.Snapshot()
	for _, r := range snap.Catalog.All() {
		if st, ok := snap.Status(r.ID); ok && r.Kind == catalog.View && st.State != catalog.Live {
			stopped++
			if st.State == catalog.Suspended && st.Reason != "BUDGET" {
				t.Errorf("%s is suspended for %s", r.Name, st.Reason)
			}
		}
	}
	if stopped == 0 {
		t.Error("no view was stopped")
	}
}
