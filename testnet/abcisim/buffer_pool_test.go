package abcisim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/internal/longtest"
	"weir/ledger"
	"weir/ledger/store"
	"weir/stream/engine"
)

// twins is a network whose three nodes have unlimited, no and 1 MiB of memory for operator state.
type twins struct {
	*Script
	keys *rand.Rand
}

func newTwins(t *testing.T, version, define string) *twins {
	t.Helper()
	x := &twins{keys: rand.New(rand.NewPCG(5, 8)), Script: newScript(t, &datadriven.TestData{
		Cmd: "network", CmdArgs: []datadriven.CmdArg{
			{Key: "version", Vals: []string{version}},
			{Key: "checkpoint_blocks", Vals: []string{"3"}},
			{Key: "backfill_rows", Vals: []string{"1000"}},
		},
	})}
	n := newNode()
	n.state, x.SkipChecks, x.nodes[0].snapshots = 1<<20, true, 1
	if err := errors.Join(x.open(n), x.open(x.nodes[0])); err != nil {
		t.Fatal(err)
	}
	x.nodes = append(x.nodes, n)
	x.MustExec("CREATE STREAM s (at timestamp, k int, note text, WATERMARK FOR at AS at);" + define)
	return x
}

// insert adds n rows with random keys and notes of the given length.
func (x *twins) insert(n, note int) {
	x.t.Helper()
	at, rows := x.now.UTC().Format("2006-01-02 15:04:05"), make([]string, n)
	for i := range rows {
		rows[i] = fmt.Sprintf("('%s', %d, '%0*d')", at, x.keys.IntN(4000), note, x.keys.IntN(1e6))
	}
	x.MustExec("INSERT INTO s VALUES " + strings.Join(rows, ","))
}

// idle commits blocks that change no view until two checkpoints have been written.
func (x *twins) idle() {
	for range 6 {
		x.MustExec(fmt.Sprintf("CREATE TABLE t%d (n int PRIMARY KEY)", len(x.history)))
	}
}

// rollBack restarts a node from before its last checkpoint, as weir rollback does.
func (x *twins) rollBack(n *node) error {
	_, err := ledger.Open(n.store, ledger.Options{Below: uint64(n.app.Durable())})
	return errors.Join(err, x.crash(n))
}

// crashAt crashes a node at the given step of writing the next checkpoint.
func (x *twins) crashAt(n *node, step int) error {
	behind := n.app.Durable()
	n.dieAt = step
	for h := int64(n.app.Ledger().Height()); h < int64(len(x.history)); h++ {
		if _, _, err := n.executeOrDie(h+1, x.history[h]); err != nil {
			if n.dieAt = -1; !errors.Is(err, errDied) {
				return err
			}
			return x.crash(n)
		}
	}
	return fmt.Errorf("no checkpoint since height %d has a step %d", behind, step)
}

const residentViews = `
CREATE MATERIALIZED VIEW joined AS SELECT a.k, count(*) AS n FROM s a JOIN s b ON a.k = b.k
  WHERE a.note < b.note GROUP BY a.k;
CREATE MATERIALIZED VIEW near AS SELECT a.k, a.at, b.at AS then FROM %[1]s a JOIN %[1]s b
  ON a.k = b.k AND b.at BETWEEN a.at + INTERVAL '1 second' AND a.at + INTERVAL '6 seconds';
CREATE MATERIALIZED VIEW kinds AS SELECT k %% 50 AS g, count(DISTINCT k) AS n FROM s GROUP BY 1;
CREATE MATERIALIZED VIEW latest AS SELECT k, at FROM (SELECT k, at,
  row_number() OVER (PARTITION BY k ORDER BY at DESC) AS r FROM s) t WHERE r <= 2;
CREATE MATERIALIZED VIEW gaps AS SELECT k, at - lag(at) OVER (PARTITION BY k ORDER BY at) AS d
  FROM s;
CREATE MATERIALIZED VIEW visits AS SELECT k, window_end
  FROM SESSION(%[1]s, at, INTERVAL '5 seconds', k)`

// TestTwinsOfMemory checks that the size of the buffer pool affects no app hash, across a crash at
// each step of a checkpoint, restarts, a joining node, a rollback and a replaced view.
func TestTwinsOfMemory(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	for version, onTime := range map[string]string{"1": "s", "2": "s_on_time"} {
		t.Run("version "+version, func(t *testing.T) {
			x := newTwins(t, version, fmt.Sprintf(residentViews, onTime))
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			for range 8 {
				x.insert(300, 300)
			}
			for step := range 6 {
				all := x.nodes
				n := all[1+step%2]
				x.nodes = all[:1]
				for range 3 {
					x.insert(30, 300)
				}
				x.nodes = all
				check(errors.Join(x.crashAt(n, step), x.crash(all[2-step%2])))
			}
			check(errors.Join(x.rollBack(x.nodes[1]), x.join(newNode(), false, &joins{})))
			x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW kinds AS " +
				"SELECT k % 50 AS g, count(DISTINCT k + 1) AS n FROM s GROUP BY 1")
			for range 7 {
				x.insert(30, 300)
			}
			x.idle()
			all, none, some := x.usage(0), x.usage(1), x.usage(2)
			if all.Disk != 0 || all.Memory < 2<<20 || none.Memory > all.Memory/20 || none.Reads == 0 ||
				some.Memory > 3<<19 || some.Reads == 0 || len(x.nodes) != 4 {
				t.Errorf("%d nodes; all in memory: %+v, none: %+v, 1 MiB: %+v", len(x.nodes), all, none, some)
			}
			if status := x.status(); strings.Count(status, "live") != 6 {
				t.Error(status)
			}
		})
	}
}

// statefulQueries have each kind of operator with state. c is s with corrections.
var statefulQueries = []string{
	"SELECT a.note, b.at FROM s a JOIN t b USING (k)",
	"SELECT a.note, b.at FROM s a FULL JOIN t b USING (k)",
	"SELECT a.k, b.at FROM s a LEFT JOIN t b ON a.k = b.k AND a.note < b.note",
	"SELECT k, note FROM s WHERE NOT EXISTS (SELECT FROM t WHERE t.k = s.k)",
	"SELECT a.note FROM s_on_time a JOIN s_on_time b ON a.k = b.k " +
		"AND b.at BETWEEN a.at + INTERVAL '1 second' AND a.at + INTERVAL '3 seconds'",
	"SELECT a.note FROM s a JOIN t b ON int4range(a.k, a.k + 2) @> b.k",
	"SELECT a.k, b.note FROM s_on_time a ASOF JOIN s_on_time b ON a.k = b.k AND a.at > b.at",
	"SELECT k, note FROM s EXCEPT SELECT k, note FROM t",
	"SELECT k, max(note), count(DISTINCT note), string_agg(note, '' ORDER BY at) FROM c GROUP BY k",
	"SELECT k FROM (SELECT k, rank() OVER (PARTITION BY k ORDER BY note) r FROM c) t WHERE r <= 2",
	"SELECT k, lag(note) OVER (PARTITION BY k ORDER BY at) FROM s_on_time",
	"SELECT k, note FROM s WHERE at + INTERVAL '8 seconds' > now()",
	"SELECT k, note, window_end FROM SESSION(s_on_time, at, INTERVAL '4 seconds', k)",
	"SELECT k, max(note), window_end FROM SESSION(s, at, INTERVAL '4 seconds', k) " +
		"GROUP BY k, window_end EMIT ON WINDOW CLOSE",
	"SELECT k, max(note), window_end FROM SESSION(c, at, INTERVAL '4 seconds', k) " +
		"GROUP BY k, window_end EMIT ON WINDOW CLOSE",
	"SELECT k, max(note), window_end FROM TUMBLE(s, at, INTERVAL '20 seconds') " +
		"GROUP BY k, window_end EMIT ON WINDOW CLOSE",
	"SELECT * FROM s_on_time MATCH_RECOGNIZE (PARTITION BY k ORDER BY at MEASURES b.note AS n " +
		"PATTERN (a b) WITHIN INTERVAL '9 seconds' DEFINE b AS b.note > a.note)",
	"WITH RECURSIVE r AS (SELECT k, note FROM s UNION " +
		"SELECT t.k / 9, t.note FROM r JOIN t USING (k)) SELECT k FROM r",
}

// TestSeekChargesIgnoreMemory runs each kind of operator with enough state to pay for its seeks.
// One node keeps running with all state in memory, while the others evict, restart or have joined.
func TestSeekChargesIgnoreMemory(t *testing.T) {
	const columns = "at timestamp, k int, note text"
	x := newTwins(t, "4", "CREATE TABLE t ("+columns+", PRIMARY KEY (k, note));"+
		"CREATE STREAM c ("+columns+", WATERMARK FOR at AS at) WITH (corrections = true)")
	var views strings.Builder
	for i, query := range statefulQueries {
		fmt.Fprintf(&views, "CREATE MATERIALIZED VIEW v%d AS %s;", i, query)
	}
	x.MustExec(views.String())
	// Later rounds have few keys, since many would reach every extent on any node.
	metered := map[int]bool{}
	for round, n := range []int{400, 5, 3, 5, 2, 4, 3, 5} {
		var text strings.Builder
		for _, into := range []string{"s", "c", "t"} {
			fmt.Fprintf(&text, "INSERT INTO %s SELECT '%s'::timestamp - i %% 3 * INTERVAL '1 second', "+
				"(i * 37 + %d) %% 500, repeat(md5(i || '%[3]d'), 30) FROM generate_series(1, %d) i;",
				into, x.now.UTC().Format(time.DateTime), x.keys.IntN(1e6), n)
		}
		fmt.Fprintf(&text, "DELETE FROM t WHERE k %% 100 = %d", round)
		x.MustExec(fmt.Sprintf("DELETE FROM c WHERE weir_offset = %d", 50*round))
		x.MustExec(text.String())
		now := x.nodes[0].app.Snapshot()
		for i := range statefulQueries {
			if now.StateEntries(now.Catalog.Lookup(fmt.Sprint("v", i)).ID) > engine.SmallViewEntries {
				metered[i] = true
			}
		}
		err := x.crash(x.nodes[1+round%2])
		if round == 2 {
			err = errors.Join(err, x.join(newNode(), false, &joins{}))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if n := len(statefulQueries); len(metered) != n || strings.Count(x.status(), "live") != n {
		t.Errorf("these pay for seeks: %v\n%s", metered, x.status())
	}
}

func (x *twins) usage(node int) app.StateUsage { return x.nodes[node].app.StateUsage() }

// TestDamagedStateStopsTheNode checks that a flipped bit in an evicted page causes a node-local
// error that names the page, rather than a wrong result or a suspended view.
func TestDamagedStateStopsTheNode(t *testing.T) {
	x := newTwins(t, "2",
		"CREATE MATERIALIZED VIEW v AS SELECT k, count(DISTINCT note) AS n FROM s GROUP BY k")
	x.insert(2000, 6)
	x.idle()
	n := x.nodes[1]
	if err := x.crash(n); err != nil {
		t.Fatal(err)
	}
	var b store.Batch
	err := n.store.Scan([]byte{'p'}, []byte{'q'}, func(key, page []byte) error {
		if page[0] == 3 && page[1] == 0 && len(page) > 1000 { // a leaf page of operator state
			page = append([]byte(nil), page...)
			page[len(page)-1] ^= 1
			b.Set(append([]byte(nil), key...), page)
		}
		return nil
	})
	if err = errors.Join(err, n.store.Write(&b, true)); err != nil || b.Len() == 0 {
		t.Fatal(b.Len(), err)
	}
	x.nodes = x.nodes[:1]
	x.insert(100, 6)
	last := x.history[len(x.history)-1]
	_, err = n.app.FinalizeBlock(context.Background(), &abci.RequestFinalizeBlock{
		Txs: last.txs, Height: int64(len(x.history)), Time: last.time, Hash: make([]byte, 32),
	})
	names := regexp.MustCompile(`operator state 50[0-9a-f]+: .*state page [0-9a-f]{16} does not match`)
	if !errors.Is(err, ledger.ErrCorrupt) || !names.MatchString(err.Error()) {
		t.Errorf("%v, want the page that is damaged", err)
	}
}

// TestStateLimitAfterColdStart checks that a node that has loaded none of a view's state accounts
// for it as the others do, including long entries, and suspends the view at the same row. It warns
// from 80% of the limit.
func TestStateLimitAfterColdStart(t *testing.T) {
	x := &twins{keys: rand.New(rand.NewPCG(5, 8)), Script: newScript(t, &datadriven.TestData{
		Cmd: "network", CmdArgs: []datadriven.CmdArg{
			{Key: "view_entries", Vals: []string{"1000"}}, {Key: "checkpoint_blocks", Vals: []string{"1"}},
		},
	})}
	x.MustExec(
		"CREATE STREAM s (note text); CREATE MATERIALIZED VIEW v AS SELECT DISTINCT note FROM s")
	// counts as slightly more than ten entries
	rows := []string{"('" + strings.Repeat("l", 10*128) + "')"}
	for i := range 989 {
		rows = append(rows, fmt.Sprintf("('%d')", i))
	}
	for _, c := range []struct {
		rows []string
		near int
	}{{rows[:790], 0}, {rows[790:791], 1}, {rows[791:], 1}} { // 799, 800 and 999 entries
		x.MustExec("INSERT INTO s VALUES " + strings.Join(c.rows, ","))
		if near := x.usage(0).NearLimit; len(near) != c.near {
			t.Errorf("after %s these are near the limit: %q", c.rows[len(c.rows)-1], near)
		}
	}
	view := x.nodes[0].app.Snapshot().Catalog.Lookup("v").ID
	for i, want := range []string{"live", "STATE"} {
		if err := x.crash(x.nodes[1]); err != nil {
			t.Fatal(err)
		}
		n := x.nodes[1].app.Snapshot().StateEntries(view)
		if n != uint64(999+i) || x.usage(1).Disk == 0 {
			t.Fatalf("%d entries after the start, %+v", n, x.usage(1))
		}
		x.MustExec(fmt.Sprintf("INSERT INTO s VALUES ('new %d')", i))
		if !strings.Contains(x.status(), want) {
			t.Fatalf("%d entries: %s", 1000+i, x.status())
		}
	}
}
