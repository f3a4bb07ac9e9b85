package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app"
	"weir/app/rules"
	"weir/app/table"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// leastWork is the least block_work, and own what a body of one operation and one row may do
// beside it.
const leastWork, own = 8192, 2 * 16

func narrow(t *testing.T) *script {
	return restarting(t, rules.Stable, arguments(fmt.Sprint("block_work=", leastWork),
		"batch_rows=512")...)
}

// deletes is a body without SQL that deletes a row of a table of one integer, in a lane of its own.
func (x *script) deletes(table string, id int32) []byte {
	cols := batch.FromRows([]value.Type{value.Of(value.Int4)},
		[][]value.Datum{{value.NewInt4(id)}}, nil).Cols
	payload := row.EncodeChanges([]row.Op{row.OpDelete}, cols, 1)
	return x.sign([]*weirv1.Operation{tx.ChangeOp(tx.Spec{
		Relation: x.id(table), SchemaVersion: 1, Writer: fmt.Sprint("w", x.world.nonce), FirstSeq: 1,
		Rows: 1, Payload: payload,
	})}, payload)
}

// states runs a block, and wants these SQLSTATEs of its transactions.
func (x *script) states(want string, txs ...[]byte) {
	x.t.Helper()
	x.block(txs)
	var got []string
	for _, r := range x.done.Txs {
		if got = append(got, "ok"); r.Rejected != nil {
			got[len(got)-1] = r.Rejected.SQLState
		}
	}
	if strings.Join(got, " ") != want {
		x.t.Errorf("%v, want %s", got, want)
	}
}

// children gives a parent some more.
func (x *script) children(parent, n int, text string) {
	x.t.Helper()
	for ; n > 0; n -= 500 {
		x.rows += 500
		x.stores(fmt.Sprintf("INSERT INTO child SELECT %d + i, %d, %s FROM generate_series(1, %d) i",
			x.rows, parent, text, min(n, 500)), "ok")
	}
}

const cascading = `CREATE TABLE parent (id int PRIMARY KEY);
	INSERT INTO parent VALUES (1), (2), (3), (4);
	CREATE TABLE child (id int PRIMARY KEY, p int REFERENCES parent ON DELETE CASCADE, t text)`

// TestCascadesOfABlockHaveAnEnd: each body without SQL could take a million units that its block
// did not count, and went on beyond them.
func TestCascadesOfABlockHaveAnEnd(t *testing.T) {
	x := narrow(t)
	x.stores(cascading, "ok")
	// A parent takes one unit for the foreign key; a child one to go, and one for its entry.
	const most = (leastWork + own - 1) / 2
	x.children(1, most+1, "''")
	x.children(2, own/2+1, "''")
	x.children(3, own/2-1, "''")
	x.states("54000 53000 ok", x.deletes("parent", 1), x.deletes("parent", 2), x.deletes("parent", 3))
	x.stores("DELETE FROM child WHERE id = 501", "ok 1")
	x.states("ok 53000", x.deletes("parent", 1), x.deletes("parent", 2))
	x.states("ok", x.deletes("parent", 2))
}

// TestCascadeCountsWideRows: a cascade read rows of any length for one unit each.
func TestCascadeCountsWideRows(t *testing.T) {
	x := narrow(t)
	x.stores(cascading, "ok")
	x.children(1, 100, "repeat('x', 20000)")
	x.work = 1000
	x.stores("DELETE FROM parent WHERE id = 1", "more than the 1000 units")
	x.work = 3000
	x.stores("DELETE FROM parent WHERE id = 1", "ok 1")
}

// TestParentsCountTheirForeignKeys: each row that left was noted for each foreign key to its table,
// for nothing.
func TestParentsCountTheirForeignKeys(t *testing.T) {
	x := narrow(t)
	x.stores(`CREATE TABLE parent (id int PRIMARY KEY);
		INSERT INTO parent SELECT generate_series(1, 100);
		CREATE TABLE child (id int PRIMARY KEY, `+
		numberedList(30, "p%d int REFERENCES parent ON DELETE CASCADE")+")", "ok")
	x.work = 3000
	x.stores("DELETE FROM parent", "more than the 3000 units")
	x.work = 3300
	x.stores("DELETE FROM parent", "ok 100")
}

// TestChecksOfABlockHaveAnEnd: the same for calls of functions in the constraints of a stream.
func TestChecksOfABlockHaveAnEnd(t *testing.T) {
	x := narrow(t)
	x.stores("CREATE STREAM s (n int CHECK (length(md5(repeat('x', n))) > 0))", "ok")
	var txs [][]byte
	for i := range 100 {
		x.actor = &actor{role: "weir", key: x.world.owner, writer: fmt.Sprint("w", i)}
		op, payload, _ := x.batchOf(x.nodes[0].app.Snapshot().Catalog.Lookup("s"),
			[][]value.Datum{{value.NewInt4(60_000)}})
		txs = append(txs, x.sign([]*weirv1.Operation{op}, payload))
	}
	x.block(txs)
	first, last := x.done.Txs[0].Rejected, x.done.Txs[len(txs)-1].Rejected
	if first != nil || last == nil || last.SQLState != "53000" {
		t.Errorf("the first: %v, the last: %v", first, last)
	}
}

// TestLongDefaultsAreWork: a part of a few bytes could fill gigabytes with defaults.
func TestLongDefaultsAreWork(t *testing.T) {
	x := narrow(t)
	x.stores("CREATE TABLE t (id int PRIMARY KEY, d text DEFAULT '"+strings.Repeat("x", 10<<10)+"')",
		"ok")
	// A row takes 160 units, of which 16 are its own, as are those of the operation.
	const most = (leastWork + 16) / (160 - 16)
	for i, want := range []string{"54000", "ok"} {
		got := x.stage(&datadriven.TestData{
			Cmd: "stage", CmdArgs: arguments("load=1", "of=t"),
			Input: fmt.Sprintf("SELECT i::int FROM generate_series(%d, %d) i", i, most),
		})
		if !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestLaterColumnsAreWork: so could a batch of an old schema version.
func TestLaterColumnsAreWork(t *testing.T) {
	x := narrow(t)
	x.stores("CREATE STREAM s (n int)", "ok")
	for i := range 11 {
		x.exec(fmt.Sprintf("ALTER STREAM s ADD COLUMN c%d text DEFAULT '%s'", i,
			strings.Repeat("x", 200)), false)
	}
	// With 2 KiB a row takes 32 units, of which 16 are its own: 512 rows take block_work.
	x.as = 1
	insert := "INSERT INTO s (n) SELECT 1 FROM generate_series(1, 512)"
	x.stores(insert, "ok 512")
	x.exec("ALTER STREAM s "+numberedList(5, "ADD COLUMN d%d text DEFAULT '"+
		strings.Repeat("x", 200)+"'"), false)
	x.stores(insert, "54000")
}

// TestProceduresPayForTheirArguments: arguments, and the policies that proposals try, were
// computed for nothing.
func TestProceduresPayForTheirArguments(t *testing.T) {
	x := voting(t)
	for _, text := range []string{
		"CALL transfer(left('alpha' || md5(repeat(now()::text, 2000)), 5), 1)",
		`CALL propose($$ALTER SYSTEM SET policy = 'SELECT v.validator, count(*)
			FROM weir_validators v, generate_series(1, 5000) GROUP BY 1'$$)`,
	} {
		x.work = 50
		x.stores(text, "more than the 50 units")
		if x.work = 0; strings.Contains(x.exec(text, false), "units of work") {
			t.Error(text)
		}
	}
}

// TestLateChecksPayForTheirCalls: a block checked backfill_rows rows of a large table, whatever
// their calls took.
func TestLateChecksPayForTheirCalls(t *testing.T) {
	x := restarting(t, rules.Newest, arguments("backfill_rows=1000")...)
	x.known, x.nodes = true, x.nodes[:1]
	x.exec(fmt.Sprintf(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0);
		INSERT INTO t SELECT generate_series(1, %d)`, table.StatementRows), false)
	x.exec("ALTER TABLE t ADD CHECK (length(md5(repeat('x', 60000 + id))) > 0 AND id < 900)", false)
	if done, fault := app.Checked(x.nodes[0].app.Snapshot(), x.id("t")); done || fault != nil {
		t.Fatal("one block has come to row 900:", fault)
	}
	for range 100 {
		x.block(nil)
		if _, fault := app.Checked(x.nodes[0].app.Snapshot(), x.id("t")); fault != nil {
			return
		}
	}
	t.Error("no block comes to row 900")
}
