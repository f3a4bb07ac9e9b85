package abcisim

import (
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

// pooled returns a network of two members in which alpha's sub-role may write to a table, and a
// transaction of that sub-role that waits in the mempool.
func pooled(t *testing.T, setup string) (x *Script, waiting []byte) {
	t.Helper()
	x = newScript(t, &datadriven.TestData{
		Cmd: "network", CmdArgs: []datadriven.CmdArg{{Key: "members"}},
	})
	x.Block(nil)
	x.actor = x.named("alpha/alpha-admin")
	said := x.Exec("CREATE TABLE t (id int PRIMARY KEY); GRANT INSERT ON t TO alpha_part;"+setup,
		false)
	if said != "ok 0\nok 0\nok 0\n" {
		t.Fatal(said)
	}
	x.actor = x.named("alpha_part")
	waiting = x.Sign([]*weirv1.Operation{tx.StatementOp("INSERT INTO t VALUES (1)")}, nil)
	if code := x.CheckTx(waiting); code != 0 {
		t.Fatalf("the pool refuses a good transaction with code %d", code)
	}
	return x, waiting
}

// TestRevokedInMempool checks that a block proposal is accepted even if a transaction's key has
// been dropped since, because privileges never invalidate a block. The transaction has no effect.
func TestRevokedInMempool(t *testing.T) {
	x, waiting := pooled(t, "CREATE TABLE u (id int PRIMARY KEY)")
	x.actor = x.named("alpha/alpha-admin")
	drop := x.keyring.expand("CALL drop_key('alpha_part', '<alpha-part>')")
	if said := x.Exec(drop, false); said != "ok 0\n" {
		t.Fatal(said)
	}
	res, err := x.nodes[0].app.ProcessProposal(t.Context(), &abci.RequestProcessProposal{
		Height: int64(len(x.history) + 1), Txs: [][]byte{waiting},
	})
	if err != nil || res.Status != abci.ResponseProcessProposal_ACCEPT {
		t.Errorf("the proposal is refused: %v, %v", res, err)
	}
	x.Block([][]byte{waiting})
	if rej := x.LastBlock.Txs[0].Rejected; rej == nil || rej.Code != tx.CodeKeyNotInRole {
		t.Errorf("the transaction of a dropped key gives %v", rej)
	}
	x.actor = x.named("alpha_part")
	late := x.Sign([]*weirv1.Operation{tx.StatementOp("INSERT INTO t VALUES (2)")}, nil)
	if code := x.CheckTx(late); code != tx.CodeKeyNotInRole {
		t.Errorf("the pool takes a dropped key with code %d", code)
	}
}

// TestMempoolChecksQuota checks that the mempool rejects rows that would exceed the quota, and
// accepts them once they fit.
func TestMempoolChecksQuota(t *testing.T) {
	x, _ := pooled(t, "ALTER ROLE alpha_part SET rows_per_minute = 2")
	x.actor = x.named("alpha")
	if said := x.Exec("CREATE STREAM s (id int); GRANT INSERT ON s TO alpha_part", false); said !=
		"ok 0\nok 0\n" {
		t.Fatal(said)
	}
	x.actor = x.named("alpha_part")
	rows := func(statement string) []byte {
		x.actor = x.named("alpha_part")
		op, payload, err := x.operation(mustParse(t, statement))
		if err != nil {
			t.Fatal(err)
		}
		return x.Sign([]*weirv1.Operation{op}, payload)
	}
	first := rows("INSERT INTO s VALUES (1), (2)")
	if code := x.CheckTx(first); code != 0 {
		t.Errorf("two rows give code %d", code)
	}
	x.Block([][]byte{first})
	next := rows("INSERT INTO s VALUES (3)")
	if code := x.CheckTx(next); code != tx.CodeQuota {
		t.Errorf("a third row gives code %d", code)
	}
	x.now = x.now.Add(30 * time.Second)
	x.Block(nil)
	if code := x.CheckTx(next); code != 0 {
		t.Errorf("a third row half a minute later gives code %d", code)
	}
}

func mustParse(t *testing.T, text string) sql.Raw {
	t.Helper()
	raws, err := sql.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return raws[0]
}
