package abcisim

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/app/rules"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/ledger"
	weirv1 "weir/proto/weir/v1"
)

var phases = []string{execute.PhaseValidate, execute.PhaseApply, execute.PhaseFinish}

// signed makes one transaction of statements that are separated by semicolons.
func (x *script) signed(text string) []byte {
	var ops []*weirv1.Operation
	for s := range strings.SplitSeq(text, ";") {
		ops = append(ops, tx.StatementOp(s))
	}
	return x.sign(ops, nil)
}

// panicsAt makes some transactions panic in a phase, on every node and in every replay.
func (x *script) panicsAt(phase string, do func(), txs ...[]byte) {
	x.failpoint = func(at string, hash [32]byte) {
		for _, raw := range txs {
			if at == phase && hash == sha256.Sum256(raw) {
				do()
			}
		}
	}
}

func broken() { invariant.Fail("planted") }

// TestPanicRejectsItsTransactionAlone: a broken invariant in a transaction ended all validators,
// and again at each start. Wherever it strikes, the block must now end in the state that it has if
// that transaction fails in the ordinary way.
func TestPanicRejectsItsTransactionAlone(t *testing.T) {
	const culprit = `INSERT INTO t SELECT g, nextval('q') FROM generate_series(10, 20) g;
		DROP MATERIALIZED VIEW joined; ALTER TABLE t ADD COLUMN c int DEFAULT 1; CREATE INDEX ON t (n);
		CREATE OR REPLACE MATERIALIZED VIEW total AS SELECT sum(n + 1) AS s FROM t`
	for _, version := range []uint32{rules.Stable, rules.Newest} {
		var want string
		for _, phase := range phases {
			x := newScript(t, network(fmt.Sprint("version=", version), "checkpoint_blocks=3"))
			x.must(`CREATE TABLE t (id int PRIMARY KEY, n bigint); CREATE SEQUENCE q;
				CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS s FROM t;
				CREATE MATERIALIZED VIEW joined AS SELECT a.id FROM t a JOIN t b ON a.n = b.n;
				INSERT INTO t VALUES (1, 1), (2, 1)`)
			x.work = 100_000
			before, bad := x.signed("INSERT INTO t VALUES (3, 1)"), x.signed(culprit)
			x.panicsAt(phase, broken, bad)
			x.states("ok XX000 ok ok", before, bad, x.signed("INSERT INTO t VALUES (4, 1)"),
				x.signed("UPDATE t SET n = 2 WHERE id = 1"))
			if p := x.done.Panics; len(p) != 1 || p[0].Name != fmt.Sprintf("%x", sha256.Sum256(bad)) ||
				!strings.Contains(p[0].Message, "planted") || !strings.Contains(p[0].Stack, "broken") {
				t.Errorf("%s: reported %+v", phase, p)
			}
			x.stores("INSERT INTO t VALUES (5, 2)", "ok 1") // which also restarts a node
			got := x.query("SELECT (SELECT s FROM total), (SELECT count(*) FROM joined), count(*) FROM t")
			if !strings.Contains(got, "7") || !strings.Contains(got, "13") {
				t.Errorf("version %d, %s: %s", version, phase, got)
			}
			// Version 2 leaves sequences where a transaction that panics in validation has moved them.
			hash := fmt.Sprintf("%x", x.history[len(x.history)-1].appHash)
			if version == rules.Stable && phase == execute.PhaseValidate {
				continue
			}
			if want != "" && hash != want {
				t.Errorf("version %d: a panic in %s leaves another state", version, phase)
			}
			want = hash
		}
	}
}

// TestManyPanicsInABlock: the search for culprits has an end, after which the rest can be sent
// again.
func TestManyPanicsInABlock(t *testing.T) {
	for _, phase := range phases[1:] {
		for culprits, want := range map[int]string{
			4: "ok XX000 ok XX000 ok XX000 ok XX000 ok ok ok",
			5: "ok XX000 ok XX000 ok XX000 ok XX000 53000 53000 53000",
		} {
			x := restarting(t, rules.Newest)
			x.must("CREATE TABLE t (id int PRIMARY KEY)")
			x.must("CREATE MATERIALIZED VIEW v AS SELECT max(id) FROM t")
			var txs, bad [][]byte
			for i := range 11 {
				if txs = append(txs, x.signed(fmt.Sprintf("INSERT INTO t VALUES (%d)", i))); i%2 == 1 {
					bad = append(bad, txs[i])
				}
			}
			x.panicsAt(phase, broken, bad[:culprits]...)
			x.states(want, txs...)
			x.stores("INSERT INTO t VALUES (1)", "ok 1")
		}
	}
}

// TestStorageFaultsEndTheNode: as a rejection, what may be one node's own would fork it.
func TestStorageFaultsEndTheNode(t *testing.T) {
	disk := errors.New("the disk is gone")
	for _, phase := range phases {
		for name, do := range map[string]func(){
			"fault":            func() { invariant.Raise(disk) },
			"panic in storage": func() { (*ledger.Block)(nil).Drop(ledger.Unit{}) },
		} {
			x := restarting(t, rules.Newest)
			x.must("CREATE TABLE t (id int)")
			raw := x.signed("INSERT INTO t VALUES (1)")
			x.panicsAt(phase, do, raw)
			if err := x.execute([][]byte{raw}); err == nil || name == "fault" && !errors.Is(err, disk) {
				t.Errorf("%s in %s: %v", name, phase, err)
			}
		}
	}
}

// TestMigrationReadsItsNewColumn: a transaction that added a column to a stream and read it ended
// all validators, or with bigint stored weir_offset in its place.
func TestMigrationReadsItsNewColumn(t *testing.T) {
	const (
		text   = "ALTER STREAM s ADD COLUMN c text DEFAULT 'x'; INSERT INTO t (a) SELECT c FROM s"
		number = "ALTER STREAM s ADD COLUMN d bigint DEFAULT 8; INSERT INTO t (b) SELECT d FROM s"
	)
	start := func(version uint32) *script {
		x := restarting(t, version)
		x.must(`CREATE STREAM s (id int); CREATE TABLE t (a text, b bigint); INSERT INTO s VALUES (1);
			INSERT INTO s VALUES (2); CREATE TABLE h (id int PRIMARY KEY) WITH (history = true);
			INSERT INTO h VALUES (1)`)
		return x
	}
	x := start(rules.Newest)
	x.states("ok ok ok ok ok", x.signed(text), x.signed(number),
		x.signed("ALTER TABLE h ADD COLUMN n int DEFAULT 5; INSERT INTO t (b) SELECT n FROM h_history"),
		x.signed("CREATE STREAM s2 (id int); INSERT INTO t (b) SELECT id FROM s2_rejected"),
		x.signed("CREATE TABLE h2 (id int PRIMARY KEY) WITH (history = true); INSERT INTO h2 VALUES (6);"+
			"INSERT INTO t (b) SELECT id FROM h2_history"))
	if got := x.query("SELECT string_agg(a, ''), sum(b) FROM t"); !strings.Contains(got, "xx") ||
		!strings.Contains(got, "27") {
		t.Error(got)
	}

	// Version 2 is frozen: nodes refuse both, but blocks that have them keep their results.
	x = start(rules.Stable)
	for _, statements := range []string{text, number} {
		if code := x.offers(x.signed(statements)); code == 0 {
			t.Errorf("a node admits %s", statements)
		}
	}
	x.states("XX000", x.signed(text))
	x.stores("INSERT INTO s VALUES (3)", "ok 1")
	if code := x.offers(x.signed("ALTER STREAM s ADD c int; INSERT INTO t (b) SELECT id FROM " +
		"s_rejected" +
		" WHERE false")); code != 0 {
		t.Error("a migration that reads old columns is refused:", code)
	}
}

// TestUndecodableIndexCondition: on version 2 a unique index whose condition is too deep to decode
// panics in the real code, in a transaction or, for a large table, while its rows are validated.
func TestUndecodableIndexCondition(t *testing.T) {
	for _, rows := range []int{1, table.StatementRows} {
		x := alone(t, "version=2", "backfill_rows=100000")
		x.must(fmt.Sprintf(`CREATE TABLE t (id int PRIMARY KEY, b boolean); INSERT INTO t VALUES (0);
			INSERT INTO t SELECT generate_series(1, %d);
			CREATE FUNCTION f(x boolean) RETURNS boolean RETURN %s x`, rows, strings.Repeat("NOT ", 100)))
		x.block([][]byte{x.signed("CREATE UNIQUE INDEX i ON t (id) WHERE f(f(b))")})
		if len(x.done.Panics) != 1 {
			t.Errorf("%d rows: reported %+v", rows, x.done.Panics)
		}
		x.states("ok", x.signed("INSERT INTO t VALUES (-1)"))
	}
}
