package abcisim

import (
	"strings"
	"testing"

	"weir/app/tx"
)

func TestRejectedSubjectMakesNoGroupFree(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE TABLE t (n int)")
	x.group, x.subject, x.DeclaredWork = true, "nobody/ann", 100
	x.Block([][]byte{x.SignSQL(strings.Repeat("DELETE FROM t;", 10) + "DELETE FROM t")})
	ops := x.LastBlock.Txs[0].Ops
	if ops[0].Failure.SQLState != "28000" || ops[10].Failure.Code != tx.CodeBlockWork {
		t.Errorf("the first fails with %v, and the last with %v", ops[0].Failure, ops[10].Failure)
	}
}
