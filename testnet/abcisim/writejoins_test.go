package abcisim

import (
	"fmt"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/legacy"
)

// TestIgnoredJoinConditionReplays checks that, under protocol versions 1 and 2, a node neither
// admits nor proposes a DELETE whose join condition would be ignored, but accepts and replays a
// block that contains one.
func TestIgnoredJoinConditionReplays(t *testing.T) {
	for version := protocol.First; version <= protocol.Newest; version++ {
		x := NewScript(t, fmt.Sprint("version=", version))
		x.Exec("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)", false)
		raw := x.Sign([]*weirv1.Operation{
			tx.StatementOp("DELETE FROM t USING t a JOIN t b ON a.id = b.id + 2 WHERE t.id = a.id"),
		}, nil)
		a, height := x.nodes[0].app, int64(len(x.history)+1)
		correct := !protocol.For(version).Has(legacy.WritesIgnoreJoinConditions)
		checked, err := a.CheckTx(t.Context(), &abci.RequestCheckTx{Tx: raw})
		if err != nil || checked.IsOK() != correct {
			t.Errorf("version %d: CheckTx: %v, %v", version, checked, err)
		}
		prepared, err := a.PrepareProposal(t.Context(), &abci.RequestPrepareProposal{
			Height: height, Txs: [][]byte{raw}, MaxTxBytes: 1 << 20,
		})
		if err != nil || (len(prepared.Txs) == 1) != correct {
			t.Errorf("version %d: PrepareProposal: %v, %v", version, prepared, err)
		}
		processed, err := a.ProcessProposal(t.Context(), &abci.RequestProcessProposal{
			Height: height, Txs: [][]byte{raw},
		})
		if err != nil || !processed.IsAccepted() {
			t.Errorf("version %d: ProcessProposal: %v, %v", version, processed, err)
		}
		x.Block([][]byte{raw})
		want := 3
		if correct {
			want = 1
		}
		if res := x.LastBlock.Txs[0]; res.Rejected != nil || int(res.Ops[0].Rows) != want {
			t.Errorf("version %d: the result is %+v, want %d rows", version, res, want)
		}
	}
}
