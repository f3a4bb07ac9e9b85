package abcisim

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"weir/app/execute"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
)

// The tests in this file show preserved bugs that need transactions which no scenario can send.

// aroundVersion compares what run returns on the version before fixedIn, and on that version.
func aroundVersion(t *testing.T, fixedIn int, args, before, after string, run func(*Script) any) {
	for i, want := range []string{before, after} {
		x := SingleNode(t, fmt.Sprint("version=", fixedIn-1+i), args)
		if got := fmt.Sprint(run(x)); got != want {
			t.Errorf("version %d: got %q, want %q", fixedIn-1+i, got, want)
		}
	}
}

func TestViewsOverrunBudgets(t *testing.T) {
	aroundVersion(t, 2, "step_rows=8192 step_debt=8192", "true", "false", func(x *Script) any {
		x.MustExec(`CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE seen (n bigint PRIMARY KEY);
			CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t, generate_series(id, 50000)`)
		x.DeclaredWork = 1000
		x.Block([][]byte{x.SignSQL("INSERT INTO t VALUES (1)"), x.SignSQL("INSERT INTO seen TABLE v")})
		return x.LastBlock.Txs[1].Rejected == nil // the view was still live
	})
}

func TestLateCheckpoints(t *testing.T) {
	const args = "checkpoint_work=100000 checkpoint_blocks=500"
	aroundVersion(t, 3, args, "false", "true", func(x *Script) any {
		headers := func() []byte { return x.Snapshot().Reader(units.KindMeta).Get(units.MetaHeaders) }
		x.MustExec("CREATE TABLE t (s text)")
		before := bytes.Clone(headers())
		x.MustExec("INSERT INTO t SELECT repeat('x', 50000) FROM generate_series(1, 4)")
		return !bytes.Equal(before, headers()) // only a checkpoint writes them
	})
}

func TestUnlimitedRejectionRecords(t *testing.T) {
	recorded, refused := fmt.Sprint(tx.CodeNoInsertRight), fmt.Sprint(tx.CodeValidUntilTooFar)
	aroundVersion(t, 3, "orgs=(alpha, beta)", recorded, refused, func(x *Script) any {
		x.SignAs("alpha")
		x.MustExec("CREATE STREAM alpha.s (at timestamptz)")
		x.SignAs("beta")
		return x.codeInBlock(x.signBatches(&weirv1.Header{ValidUntil: 1 << 60}, x.firstBatch("w", 1)))
	})
}

func TestWatermarksAdvanceMidTransaction(t *testing.T) {
	aroundVersion(t, 3, "", "true", "false", func(x *Script) any {
		x.MustExec(`CREATE STREAM s (at timestamptz, WATERMARK FOR at AS at); CREATE TABLE t (n int);
			CREATE MATERIALIZED VIEW v AS SELECT window_start, count(*) FROM
			TUMBLE(s, at, INTERVAL '1 hour') GROUP BY window_start EMIT ON WINDOW CLOSE`)
		var ops []*weirv1.Operation
		var payloads [][]byte
		early := []value.Datum{value.NewTimestampTZ(x.now.Add(-5 * time.Hour).UnixMicro())}
		later := []value.Datum{value.NewTimestampTZ(x.now.Add(-time.Hour).UnixMicro())}
		for i, rows := range [][][]value.Datum{{early, later}, {early}} {
			x.UseWriter(fmt.Sprint("w", i))
			op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Lookup("s"), rows)
			ops, payloads = append(ops, op), append(payloads, payload)
		}
		h := &weirv1.Header{
			Role: "weir", Nonce: x.NextNonce(), ValidUntil: 100, Quota: 100_000,
			Operations: []*weirv1.Operation{
				ops[0], tx.StatementOp("INSERT INTO t VALUES (1)"),
				tx.StatementOp("ALTER TABLE t ADD m int"), ops[1], // the ALTER ends the segment
			},
		}
		raw, err := tx.Sign(x.world.owner, x.Domain(), h, payloads)
		if err != nil {
			t.Fatal(err)
		}
		x.ExpectResults("ok", raw)
		return x.LastBlock.Changes[x.RelationID("v")] > 1 // the early window was emitted twice
	})
}

func TestPanicAdvancesSequences(t *testing.T) {
	aroundVersion(t, 3, "", "  2\n", "  1\n", func(x *Script) any {
		x.MustExec("CREATE TABLE t (id serial)")
		x.Failpoint = func(phase string, _ [32]byte) {
			if phase == execute.PhaseValidate {
				panic("planted")
			}
		}
		x.ExpectResults("XX000", x.SignSQL("INSERT INTO t DEFAULT VALUES"))
		x.Failpoint = nil
		x.MustExec("INSERT INTO t DEFAULT VALUES")
		return x.Query("TABLE t")
	})
}

func TestStaleCurrval(t *testing.T) {
	aroundVersion(t, 3, "", "  1\n", "  7\n", func(x *Script) any {
		x.MustExec("CREATE SEQUENCE q; CREATE TABLE t (n bigint)")
		read := tx.StatementOp("UPDATE t SET n = currval('q')")
		tx.Bring(read.GetStatement(), []tx.Numbers{{Sequence: x.RelationID("q"), First: 7}})
		raw, err := tx.Sign(x.world.owner, x.Domain(), &weirv1.Header{
			Role: "weir", Nonce: x.NextNonce(), ValidUntil: 100, Quota: 100_000,
			Began:      uint64(x.Snapshot().TimeMicros),
			Operations: []*weirv1.Operation{tx.StatementOp("INSERT INTO t VALUES (nextval('q'))"), read},
		}, nil)
		if err != nil {
			t.Fatal(err)
		}
		x.ExpectResults("ok", raw)
		return x.Query("TABLE t")
	})
}
