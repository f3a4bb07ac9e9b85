package execute_test

import (
	"strings"
	"testing"

	"weir/app/execute"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/testnet/abcisim"
)

// TestTypedRowsUnderConstraints checks the exact work limit of a transaction without SQL. Such a
// transaction declares no work, which once caused every change to a table with a unique constraint
// or a foreign key to be rejected.
func TestTypedRowsUnderConstraints(t *testing.T) {
	longtest.Require(t, "uses up the work of two transactions")
	x := abcisim.Restarting(t, 2)
	x.ExecAndRestart(`CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE);
		CREATE TABLE child (id int PRIMARY KEY, n int REFERENCES t)`, "ok")
	for _, table := range []string{"t", "child"} {
		op, payload := x.InsertOp(table, [2]int32{1, 1})
		if got := x.Send([]*weirv1.Operation{op}, payload); got != "ok 1\n" {
			t.Fatal(got)
		}
	}
	// Each foreign key of a row costs two units: one for its entry and one for the parent lookup.
	const keys = 64
	x.ExecAndRestart("CREATE TABLE many (id int PRIMARY KEY, n int, "+
		numberedList(keys, "CONSTRAINT k%d FOREIGN KEY (n) REFERENCES t")+")", "ok")
	rows := make([][2]int32, execute.ChangeWork/(2*keys)+1)
	for i := range rows {
		rows[i] = [2]int32{int32(i), 1}
	}
	x.KeepOneNode()
	for i, want := range []string{"54000: the rows and their constraints need more", "ok 7812"} {
		op, payload := x.InsertOp("many", rows[i:]...)
		if got := x.Send([]*weirv1.Operation{op}, payload); !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
