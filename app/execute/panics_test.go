package execute_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/app/table"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol"
	"weir/testnet/abcisim"
)

var phases = []string{execute.PhaseValidate, execute.PhaseApply, execute.PhaseFinish}

// panicsAt makes the given transactions panic in a phase, on every node and in every replay.
func panicsAt(x *abcisim.Script, phase string, do func(), txs ...[]byte) {
	x.Failpoint = func(at string, hash [32]byte) {
		for _, raw := range txs {
			if at == phase && hash == sha256.Sum256(raw) {
				do()
			}
		}
	}
}

func broken() { invariant.Fail("planted") }

// TestPanicRejectsItsTransactionAlone checks that, whichever phase panics, the block ends in the
// same state as if the transaction had been rejected normally. Such a panic once crashed all
// validators, again at every restart.
func TestPanicRejectsItsTransactionAlone(t *testing.T) {
	const culprit = `INSERT INTO t SELECT g, nextval('q') FROM generate_series(10, 20) g;
		DROP MATERIALIZED VIEW joined; ALTER TABLE t ADD COLUMN c int DEFAULT 1; CREATE INDEX ON t (n);
		CREATE OR REPLACE MATERIALIZED VIEW total AS SELECT sum(n + 1) AS s FROM t`
	for _, version := range []uint32{2, protocol.Newest} {
		var want string
		for _, phase := range phases {
			x := abcisim.NewScript(t, fmt.Sprint("version=", version), "checkpoint_blocks=3")
			x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n bigint); CREATE SEQUENCE q;
				CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS s FROM t;
				CREATE MATERIALIZED VIEW joined AS SELECT a.id FROM t a JOIN t b ON a.n = b.n;
				INSERT INTO t VALUES (1, 1), (2, 1)`)
			x.DeclaredWork = 100_000
			before, bad := x.SignSQL("INSERT INTO t VALUES (3, 1)"), x.SignSQL(culprit)
			panicsAt(x, phase, broken, bad)
			x.ExpectResults("ok XX000 ok ok", before, bad, x.SignSQL("INSERT INTO t VALUES (4, 1)"),
				x.SignSQL("UPDATE t SET n = 2 WHERE id = 1"))
			if p := x.LastBlock.Panics; len(p) != 1 || p[0].Name != fmt.Sprintf("%x", sha256.Sum256(bad)) ||
				!strings.Contains(p[0].Message, "planted") || !strings.Contains(p[0].Stack, "broken") {
				t.Errorf("%s: reported %+v", phase, p)
			}
			x.ExecAndRestart("INSERT INTO t VALUES (5, 2)", "ok 1") // also restarts a node
			got := x.Query("SELECT (SELECT s FROM total), (SELECT count(*) FROM joined), count(*) FROM t")
			if !strings.Contains(got, "7") || !strings.Contains(got, "13") {
				t.Errorf("version %d, %s: %s", version, phase, got)
			}
			// Version 2 does not roll back sequences after a panic during validation.
			hash := fmt.Sprintf("%x", x.Snapshot().AppHash())
			if version == 2 && phase == execute.PhaseValidate {
				continue
			}
			if want != "" && hash != want {
				t.Errorf("version %d: a panic in %s leaves another state", version, phase)
			}
			want = hash
		}
	}
}

// TestManyPanicsInABlock checks that the search for culprits is bounded, and that the remaining
// transactions can be sent again.
func TestManyPanicsInABlock(t *testing.T) {
	for _, phase := range phases[1:] {
		for culprits, want := range map[int]string{
			4: "ok XX000 ok XX000 ok XX000 ok XX000 ok ok ok",
			5: "ok XX000 ok XX000 ok XX000 ok XX000 53000 53000 53000",
		} {
			x := abcisim.Restarting(t, protocol.Newest)
			x.MustExec("CREATE TABLE t (id int PRIMARY KEY)")
			x.MustExec("CREATE MATERIALIZED VIEW v AS SELECT max(id) FROM t")
			var txs, bad [][]byte
			for i := range 11 {
				if txs = append(txs, x.SignSQL(fmt.Sprintf("INSERT INTO t VALUES (%d)", i))); i%2 == 1 {
					bad = append(bad, txs[i])
				}
			}
			panicsAt(x, phase, broken, bad[:culprits]...)
			x.ExpectResults(want, txs...)
			x.ExecAndRestart("INSERT INTO t VALUES (1)", "ok 1")
		}
	}
}

// TestStorageFaultsEndTheNode checks that a storage fault is not converted into a rejection, which
// would make the node diverge.
func TestStorageFaultsEndTheNode(t *testing.T) {
	disk := errors.New("the disk is gone")
	for _, phase := range phases {
		for name, do := range map[string]func(){
			"fault":            func() { invariant.Raise(disk) },
			"panic in storage": func() { (*ledger.Block)(nil).Drop(ledger.Unit{}) },
		} {
			x := abcisim.Restarting(t, protocol.Newest)
			x.MustExec("CREATE TABLE t (id int)")
			raw := x.SignSQL("INSERT INTO t VALUES (1)")
			panicsAt(x, phase, do, raw)
			if err := x.TryBlock([][]byte{raw}); err == nil || name == "fault" && !errors.Is(err, disk) {
				t.Errorf("%s in %s: %v", name, phase, err)
			}
		}
	}
}

// TestUndecodableIndexCondition uses a real panic: in version 2, the predicate of a unique index
// can be too deep to decode. It occurs in a transaction, or during background validation of a large
// table.
func TestUndecodableIndexCondition(t *testing.T) {
	for _, rows := range []int{1, table.StatementRows} {
		x := abcisim.SingleNode(t, "version=2", "backfill_rows=100000")
		x.MustExec(fmt.Sprintf(`CREATE TABLE t (id int PRIMARY KEY, b boolean); INSERT INTO t VALUES (0);
			INSERT INTO t SELECT generate_series(1, %d);
			CREATE FUNCTION f(x boolean) RETURNS boolean RETURN %s x`, rows, strings.Repeat("NOT ", 100)))
		x.Block([][]byte{x.SignSQL("CREATE UNIQUE INDEX i ON t (id) WHERE f(f(b))")})
		if len(x.LastBlock.Panics) != 1 {
			t.Errorf("%d rows: reported %+v", rows, x.LastBlock.Panics)
		}
		x.ExpectResults("ok", x.SignSQL("INSERT INTO t VALUES (-1)"))
	}
}
