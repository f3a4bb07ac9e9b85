package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app"
	"weir/app/table"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

// leastWork is the minimum block_work, and own is the allowance of a transaction with one operation
// and one row.
const leastWork, own = 8192, 2 * 16

func narrow(t *testing.T) *abcisim.Script {
	return abcisim.Restarting(t, 2, fmt.Sprint("block_work=", leastWork),
		"batch_rows=512")
}

// deletes returns a transaction without SQL, in a new lane, that deletes a row from a table with
// one integer column.
func deletes(x *abcisim.Script, table string, id int32) []byte {
	cols := batch.FromRows([]value.Type{value.Of(value.Int4)},
		[][]value.Datum{{value.NewInt4(id)}}, nil).Cols
	payload := row.EncodeChanges([]row.Op{row.OpDelete}, cols, 1)
	return x.Sign([]*weirv1.Operation{tx.ChangeOp(tx.Spec{
		Relation: x.RelationID(table), SchemaVersion: 1, Writer: fmt.Sprint("w", x.NextNonce()),
		FirstSeq: 1, Rows: 1, Payload: payload,
	})}, payload)
}

// children inserts n rows with the given parent and text. The ids of parent p start at p * 10000.
func children(x *abcisim.Script, parent, n int, text string) {
	x.T().Helper()
	for done := 0; done < n; done += 500 {
		x.ExecAndRestart(fmt.Sprintf(
			"INSERT INTO child SELECT %d + i, %d, %s FROM generate_series(1, %d) i",
			parent*10000+done, parent, text, min(n-done, 500)), "ok")
	}
}

const cascading = `CREATE TABLE parent (id int PRIMARY KEY);
	INSERT INTO parent VALUES (1), (2), (3), (4);
	CREATE TABLE child (id int PRIMARY KEY, p int REFERENCES parent ON DELETE CASCADE, t text)`

// TestCascadesOfABlockAreBounded is a regression test: each transaction without SQL could use a
// million units that its block did not count, and kept running beyond them.
func TestCascadesOfABlockAreBounded(t *testing.T) {
	x := narrow(t)
	x.ExecAndRestart(cascading, "ok")
	// A parent costs one unit for the foreign key. A child costs one for its deletion and one for its
	// entry.
	const most = (leastWork + own - 1) / 2
	children(x, 1, most+1, "''")
	children(x, 2, own/2+1, "''")
	children(x, 3, own/2-1, "''")
	x.ExpectResults("54000 53000 ok", deletes(x, "parent", 1), deletes(x, "parent", 2),
		deletes(x, "parent", 3))
	x.ExecAndRestart("DELETE FROM child WHERE id = 10001", "ok 1")
	x.ExpectResults("ok 53000", deletes(x, "parent", 1), deletes(x, "parent", 2))
	x.ExpectResults("ok", deletes(x, "parent", 2))
}

// TestCascadeCountsWideRows is a regression test: a cascade read rows of any size for one unit
// each.
func TestCascadeCountsWideRows(t *testing.T) {
	x := narrow(t)
	x.ExecAndRestart(cascading, "ok")
	children(x, 1, 100, "repeat('x', 20000)")
	x.DeclaredWork = 1000
	x.ExecAndRestart("DELETE FROM parent WHERE id = 1", "more than the 1000 units")
	x.DeclaredWork = 3000
	x.ExecAndRestart("DELETE FROM parent WHERE id = 1", "ok 1")
}

// TestParentsCountTheirForeignKeys is a regression test: each deleted row was queued for every
// foreign key to its table without charge.
func TestParentsCountTheirForeignKeys(t *testing.T) {
	x := narrow(t)
	x.ExecAndRestart(`CREATE TABLE parent (id int PRIMARY KEY);
		INSERT INTO parent SELECT generate_series(1, 100);
		CREATE TABLE child (id int PRIMARY KEY, `+
		numberedList(30, "p%d int REFERENCES parent ON DELETE CASCADE")+")", "ok")
	x.DeclaredWork = 3000
	x.ExecAndRestart("DELETE FROM parent", "more than the 3000 units")
	x.DeclaredWork = 3300
	x.ExecAndRestart("DELETE FROM parent", "ok 100")
}

// TestChecksOfABlockAreBounded checks that a block also limits the function calls in the
// constraints of a stream.
func TestChecksOfABlockAreBounded(t *testing.T) {
	x := narrow(t)
	x.ExecAndRestart("CREATE STREAM s (n int CHECK (length(md5(repeat('x', n))) > 0))", "ok")
	var txs [][]byte
	for i := range 100 {
		x.UseWriter(fmt.Sprint("w", i))
		op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Lookup("s"),
			[][]value.Datum{{value.NewInt4(60_000)}})
		txs = append(txs, x.Sign([]*weirv1.Operation{op}, payload))
	}
	x.Block(txs)
	first, last := x.LastBlock.Txs[0].Rejected, x.LastBlock.Txs[len(txs)-1].Rejected
	if first != nil || last == nil || last.SQLState != "53000" {
		t.Errorf("the first: %v, the last: %v", first, last)
	}
}

// TestLongDefaultsAreWork is a regression test: a load part of a few bytes could fill gigabytes
// with defaults.
func TestLongDefaultsAreWork(t *testing.T) {
	x := narrow(t)
	x.ExecAndRestart("CREATE TABLE t (id int PRIMARY KEY, d text DEFAULT '"+
		strings.Repeat("x", 10<<10)+"')", "ok")
	// A row costs 160 units and brings an allowance of 16, as does the operation.
	const most = (leastWork + 16) / (160 - 16)
	for i, want := range []string{"54000", "ok"} {
		got := x.Command("stage load=1 of=t",
			fmt.Sprintf("SELECT i::int FROM generate_series(%d, %d) i", i, most))
		if !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestLaterColumnsAreWork is a regression test: a batch with an old schema version could fill
// gigabytes with the defaults of newer columns.
func TestLaterColumnsAreWork(t *testing.T) {
	x := narrow(t)
	x.ExecAndRestart("CREATE STREAM s (n int)", "ok")
	for i := range 11 {
		x.Exec(fmt.Sprintf("ALTER STREAM s ADD COLUMN c%d text DEFAULT '%s'", i,
			strings.Repeat("x", 200)), false)
	}
	// A row of 2 KiB costs 32 units and brings an allowance of 16, so 512 rows use up block_work.
	x.SchemaVersion = 1
	insert := "INSERT INTO s (n) SELECT 1 FROM generate_series(1, 512)"
	x.ExecAndRestart(insert, "ok 512")
	x.Exec("ALTER STREAM s "+numberedList(5, "ADD COLUMN d%d text DEFAULT '"+
		strings.Repeat("x", 200)+"'"), false)
	x.ExecAndRestart(insert, "54000")
}

// TestProceduresPayForTheirArguments is a regression test: CALL arguments, and the test runs of
// proposed policies, were not charged.
func TestProceduresPayForTheirArguments(t *testing.T) {
	x := abcisim.Restarting(t, protocol.Newest, "orgs=alpha")
	x.SignAs("alpha")
	x.Block(nil)
	for _, text := range []string{
		"CALL transfer(left('alpha' || md5(repeat(now()::text, 2000)), 5), 1)",
		`CALL propose($$ALTER SYSTEM SET policy = 'SELECT v.validator, count(*)
			FROM weir_validators v, generate_series(1, 5000) GROUP BY 1'$$)`,
	} {
		x.DeclaredWork = 50
		x.ExecAndRestart(text, "more than the 50 units")
		if x.DeclaredWork = 0; strings.Contains(x.Exec(text, false), "units of work") {
			t.Error(text)
		}
	}
}

// TestLateChecksPayForTheirCalls is a regression test: a block validated backfill_rows rows of a
// large table regardless of the cost of their function calls.
func TestLateChecksPayForTheirCalls(t *testing.T) {
	x := abcisim.Restarting(t, protocol.Newest, "backfill_rows=1000")
	x.KeepOneNode()
	x.Exec(fmt.Sprintf(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0);
		INSERT INTO t SELECT generate_series(1, %d)`, table.StatementRows), false)
	x.Exec("ALTER TABLE t ADD CHECK (length(md5(repeat('x', 60000 + id))) > 0 AND id < 900)", false)
	if done, fault := app.Checked(x.Snapshot(), x.RelationID("t")); done || fault != nil {
		t.Fatal("one block has come to row 900:", fault)
	}
	for range 100 {
		x.Block(nil)
		if _, fault := app.Checked(x.Snapshot(), x.RelationID("t")); fault != nil {
			return
		}
	}
	t.Error("no block comes to row 900")
}

// TestEqualRowsCountAsWork is a regression test: duplicates under a deferred constraint took
// quadratic memory, 40 GB for 100,000 rows, but were charged once each.
func TestEqualRowsCountAsWork(t *testing.T) {
	x := abcisim.Restarting(t, 2)
	x.ExecAndRestart("CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE DEFERRABLE)", "ok")
	x.DeclaredWork = 20_000
	x.ExecAndRestart("INSERT INTO t SELECT generate_series(1, 1000), 1", "23505")
	x.ExecAndRestart("INSERT INTO t SELECT generate_series(1, 4000), 1", "units of work")
}

// numberedList formats the numbers from 0 to n-1 and joins the results with commas.
func numberedList(n int, format string) string { return strings.Join(many(n, format), ", ") }
