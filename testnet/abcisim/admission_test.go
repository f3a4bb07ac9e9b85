package abcisim

import (
	"fmt"
	"strings"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/value"
)

// installThisRelease restarts the first node with the admission that users get.
func (x *Script) installThisRelease() {
	x.upgradesOnly = true
	if err := x.crash(x.nodes[0]); err != nil {
		x.t.Fatal(err)
	}
}

// admits reports whether a node takes a transaction from a client, from a peer and into its own
// proposal. The three must agree, and no node may refuse the block of one that does otherwise.
func (x *Script) admits(raw []byte) bool {
	x.t.Helper()
	_, refusal := x.App().Offer(raw)
	if rej := tx.AsReject(refusal); refusal != nil &&
		(rej == nil || rej.SQLState != "25006" || !strings.Contains(rej.Message, "weir upgrade")) {
		x.t.Fatalf("the refusal is: %v", refusal)
	}
	proposal, err := x.App().PrepareProposal(x.t.Context(), &abci.RequestPrepareProposal{
		Height: x.Height() + 1, Txs: [][]byte{raw}, MaxTxBytes: 1 << 20,
	})
	admitted := refusal == nil
	if err != nil || (len(proposal.Txs) == 1) != admitted || (x.CheckTx(raw) == 0) != admitted {
		x.t.Fatalf("Offer says %v, but CheckTx or PrepareProposal does not: %v", refusal, err)
	}
	if ok, err := x.ProcessProposal([][]byte{raw}); !ok {
		x.t.Fatalf("the proposal of an earlier release is refused: %v", err)
	}
	return admitted
}

func TestOldVersionsAdmitNoWrites(t *testing.T) {
	for version := protocol.First; version <= protocol.Newest; version++ {
		x := SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec("CREATE TABLE t (id int PRIMARY KEY, n int); CREATE STREAM s (n int)")
		x.installThisRelease()
		change, changes := x.InsertOp("t", [2]int32{1, 1})
		appended, rows, _ := x.AppendOp(x.Snapshot().Catalog.Find("s"),
			[][]value.Datum{{value.NewInt4(1)}})
		for name, raw := range map[string][]byte{
			"a write":      x.SignSQL("DELETE FROM t USING t a JOIN t b ON a.id = b.n WHERE t.id = a.id"),
			"a definition": x.SignSQL("CREATE TABLE u (id int PRIMARY KEY)"),
			"a change":     x.Sign([]*weirv1.Operation{change}, changes),
			"a batch":      x.Sign([]*weirv1.Operation{appended}, rows),
			"a write after the statements of an upgrade": x.statements(
				"DELETE FROM protocol_owners", "DELETE FROM t"),
			"a write before them": x.statements("DELETE FROM t", "CREATE SCHEMA IF NOT EXISTS public"),
		} {
			if got := x.admits(raw); got != (version >= protocol.OldestWritable) {
				t.Errorf("version %d, %s: admitted %v", version, name, got)
			}
		}
	}
}

// A network can have proposals from before this release. A vote must not execute one of them under
// the old rules.
func TestOldVersionsAdmitOnlyVotesForAnUpgrade(t *testing.T) {
	for version := uint32(2); version < protocol.OldestWritable; version++ {
		x := SingleNode(t, fmt.Sprint("version=", version), "orgs=(alpha, beta, gamma, delta)")
		x.SignAs("alpha")
		x.MustExec("CALL propose('ALTER SYSTEM SET views = 77')")
		x.installThisRelease()
		upgrade := fmt.Sprintf("CALL propose($$CALL upgrade(%d, 500, 'spring')$$)", version+1)
		if code := x.Submit(x.SignSQL(upgrade)); code != 0 {
			t.Fatalf("version %d: proposing an upgrade has code %d", version, code)
		}
		x.SignAs("beta")
		for text, want := range map[string]bool{
			"CALL vote(1, true)": false, "CALL vote(1, false)": true, "CALL vote(2, true)": true,
			"CALL propose('ALTER SYSTEM SET views = 78')": false,
		} {
			if got := x.admits(x.SignSQL(text)); got != want {
				t.Errorf("version %d, %s: admitted %v", version, text, got)
			}
		}
	}
}

// A statement that misses the last block of version 1 must leave the mempool, where it would cause
// empty blocks until it expires.
func TestRecheckDropsTheStatementsOfAnEarlierStep(t *testing.T) {
	x := SingleNode(t, "version=1")
	x.MustExec("CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)")
	x.MustExec(fmt.Sprintf("INSERT INTO protocol_upgrade VALUES (2, %d, '')", x.Height()+4))
	x.installThisRelease()
	late := x.SignSQL("DELETE FROM protocol_upgrade")
	if !x.admits(late) {
		t.Fatal("version 1 refuses a statement of its upgrade")
	}
	for range 6 {
		x.Block(nil)
		res, err := x.App().CheckTx(t.Context(),
			&abci.RequestCheckTx{Tx: late, Type: abci.CheckTxType_Recheck})
		if version := x.Snapshot().Rules().Version(); err != nil || res.IsOK() != (version == 1) {
			t.Errorf("version %d: %v, %v", version, res, err)
		}
	}
	if version := x.Snapshot().Rules().Version(); version != 2 {
		t.Errorf("the network has version %d", version)
	}
}
