package execute_test

import (
	"slices"
	"strings"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

const floodBatches = 100

// flood signs batches of 500 rows for the stream s, and returns the number of blocks that a
// proposer divides them into.
func flood(t *testing.T, x *abcisim.Script) (blocks int) {
	all := x.Snapshot().Catalog.All()
	stream := all[slices.IndexFunc(all, func(r *catalog.Relation) bool { return r.Name == "s" })]
	var pending [][]byte
	for i := range floodBatches {
		rows := make([][]value.Datum, 500)
		for j := range rows {
			rows[j] = []value.Datum{value.NewInt4(int32(i*len(rows) + j))}
		}
		op, payload, err := x.AppendOp(stream, rows)
		if err != nil {
			t.Fatal(err)
		}
		pending = append(pending, x.Sign([]*weirv1.Operation{op}, payload))
	}
	for ; len(pending) > 0; blocks++ {
		p, err := x.App().PrepareProposal(t.Context(), &abci.RequestPrepareProposal{
			Txs: pending, MaxTxBytes: 1 << 30, Height: x.Height() + 1,
		})
		if err != nil || len(p.Txs) == 0 {
			t.Fatalf("the proposal is empty: %v", err)
		}
		x.Block(p.Txs)
		pending = pending[len(p.Txs):]
	}
	return blocks
}

func TestFullBlocksDoNotSuspendViews(t *testing.T) {
	for _, limit := range []string{"step_debt=40000", "view_work=200000"} {
		x := abcisim.SingleNode(t, "batch_rows=500 step_rows=8192", limit)
		x.MustExec(`CREATE STREAM s (n int); CREATE MATERIALIZED VIEW v AS SELECT n FROM s;
			CREATE MATERIALIZED VIEW w AS SELECT n, count(*) FROM v GROUP BY n`)
		if blocks := flood(t, x); blocks > floodBatches*3/4 {
			t.Errorf("%s: the load took %d blocks", limit, blocks)
		}
		if got := x.Query("SELECT count(*) FROM w"); !strings.Contains(got, "50000") {
			t.Errorf("%s: the view has %s", limit, got)
		}
	}
}

func TestViewCannotSlowDownAnotherOrganisation(t *testing.T) {
	x := abcisim.SingleNode(t, "members batch_rows=500 step_rows=8192 step_debt=40000")
	x.SignAs("alpha")
	x.MustExec("CREATE STREAM s (n int); GRANT SELECT ON s TO beta")
	x.SignAs("beta")
	x.MustExec("CREATE MATERIALIZED VIEW v AS SELECT n FROM alpha.s")
	x.SignAs("alpha")
	if blocks := flood(t, x); blocks != 1 {
		t.Errorf("the load took %d blocks", blocks)
	}
}
