package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// NewScript starts a network. The arguments are those of the scenario command network, such as
// "version=2" or "orgs=(alpha, beta)".
func NewScript(t *testing.T, args ...string) *Script {
	t.Helper()
	return newScript(t, parseCommand(t, "network "+strings.Join(args, " "), ""))
}

// Restarting starts a network that writes a checkpoint after every block, so that a restarted node
// loads all of its state from storage.
func Restarting(t *testing.T, version uint32, args ...string) *Script {
	t.Helper()
	return NewScript(t, strings.Join(args, " "), fmt.Sprint("version=", version),
		"checkpoint_blocks=1")
}

// SingleNode starts a network of one node without checks, for tests with many rows or views.
func SingleNode(t *testing.T, args ...string) *Script {
	t.Helper()
	x := NewScript(t, args...)
	x.KeepOneNode()
	x.Block(nil)
	return x
}

// WithViews starts a Restarting network that has a table t with three rows, a materialized view v
// over t, and a materialized view w over v.
func WithViews(t *testing.T, args ...string) *Script {
	t.Helper()
	x := Restarting(t, protocol.Newest, args...)
	x.ExecAndRestart(`CREATE TABLE t (id int PRIMARY KEY, n int);
		INSERT INTO t VALUES (1, 1), (2, 2), (3, 3);
		CREATE MATERIALIZED VIEW v AS SELECT id, n FROM t;
		CREATE MATERIALIZED VIEW w AS SELECT n, count(*) AS c FROM v GROUP BY n`, "ok")
	x.RequireViewsLive()
	return x
}

func parseCommand(t *testing.T, line, input string) *datadriven.TestData {
	t.Helper()
	cmd, args, err := datadriven.ParseLine(line)
	if err != nil {
		t.Fatal(err)
	}
	return &datadriven.TestData{Cmd: cmd, CmdArgs: args, Input: input}
}

// Command runs one command of a scenario file and returns its output.
func (x *Script) Command(line, input string) string {
	x.t.Helper()
	return x.command(parseCommand(x.t, line, input))
}

// T returns the test that the network belongs to.
func (x *Script) T() *testing.T { return x.t }

// App returns the application of the first node.
func (x *Script) App() *app.App { return x.nodes[0].app }

// Snapshot returns the committed state of the first node, or nil before the first block.
func (x *Script) Snapshot() *app.Snapshot { return x.App().Snapshot() }

// Height returns the height of the last block.
func (x *Script) Height() int64 { return int64(len(x.history)) }

// RelationID returns the id of an existing relation.
func (x *Script) RelationID(name string) uint32 { return x.Snapshot().Catalog.Find(name).ID }

// StoredRows counts the rows that the ledger holds for a relation, even for a suspended view.
func (x *Script) StoredRows(name string) int {
	x.t.Helper()
	rows, err := contents(x.Snapshot(), x.Snapshot().Catalog.Lookup(name))
	if err != nil {
		x.t.Fatal(err)
	}
	return len(rows)
}

// KeepOneNode sets SkipChecks, and removes the second node unless -amnesia needs it.
func (x *Script) KeepOneNode() {
	if x.SkipChecks = true; !*amnesia {
		x.nodes = x.nodes[:1]
	}
}

// Restart crashes the second node, which loses unsynced writes and replays the missing blocks.
func (x *Script) Restart() {
	x.t.Helper()
	if err := x.crash(x.nodes[1]); err != nil {
		x.t.Fatal(err)
	}
}

// Advance moves block time forward.
func (x *Script) Advance(d time.Duration) { x.now = x.now.Add(d) }

// SignAs selects the signer of later transactions: an organisation, or role/key in a network that
// was started with the argument members.
func (x *Script) SignAs(who string) { x.actor = x.named(who) }

// UseWriter signs later transactions as the role weir, in the lanes of the given writer.
func (x *Script) UseWriter(name string) {
	x.actor = &actor{role: "weir", key: x.world.owner, writer: name}
}

// ExpandKeys replaces each <name> in text with the public key or validator address of that name.
func (x *Script) ExpandKeys(text string) string { return x.expandNames(text) }

// Domain returns the signing domain of the network.
func (x *Script) Domain() tx.Domain { return x.world.domain }

// NextNonce returns a nonce that no transaction of the script has used.
func (x *Script) NextNonce() uint64 {
	x.world.nonce++
	return x.world.nonce
}

// SignSQL signs one transaction that contains the semicolon-separated statements of text.
func (x *Script) SignSQL(text string) []byte {
	var ops []*weirv1.Operation
	for s := range strings.SplitSeq(text, ";") {
		ops = append(ops, tx.StatementOp(s))
	}
	return x.Sign(ops, nil)
}

// InsertOp returns the operation and payload that insert rows into a table of two integer columns,
// as the first batch of a lane.
func (x *Script) InsertOp(table string, rows ...[2]int32) (*weirv1.Operation, []byte) {
	var ops []row.Op
	var vals [][]value.Datum
	for _, r := range rows {
		ops = append(ops, row.OpInsert)
		vals = append(vals, []value.Datum{value.NewInt4(r[0]), value.NewInt4(r[1])})
	}
	types := []value.Type{value.Of(value.Int4), value.Of(value.Int4)}
	payload := row.EncodeChanges(ops, batch.FromRows(types, vals, nil).Cols, len(rows))
	return tx.ChangeOp(tx.Spec{
		Relation: x.RelationID(table), SchemaVersion: 1, Writer: "script", FirstSeq: 1,
		Rows: uint32(len(rows)), Payload: payload,
	}), payload
}

// TryBlock executes a block on all nodes, and returns an error if one fails or they disagree.
func (x *Script) TryBlock(txs [][]byte) error {
	x.Advance(time.Second)
	return x.execute(txs)
}

// CheckTx offers a transaction to the mempool of the first node and returns the result code.
func (x *Script) CheckTx(raw []byte) uint32 {
	x.t.Helper()
	res, err := x.App().CheckTx(x.t.Context(), &abci.RequestCheckTx{Tx: raw})
	if err != nil {
		x.t.Fatal(err)
	}
	return res.Code
}

// ProcessProposal reports whether the nodes accept txs as the next block. It returns an error if
// they disagree.
func (x *Script) ProcessProposal(txs [][]byte) (bool, error) { return x.judge(x.Height()+1, txs) }

// Submit passes a transaction through CheckTx, PrepareProposal and a block, which is empty if
// CheckTx refuses it. It returns the code of the rejection, or 0.
func (x *Script) Submit(raw []byte) uint32 {
	x.t.Helper()
	if code := x.CheckTx(raw); code != 0 {
		x.Block(nil)
		return code
	}
	p, err := x.App().PrepareProposal(x.t.Context(), &abci.RequestPrepareProposal{
		Txs: [][]byte{raw}, MaxTxBytes: 1 << 30, Height: x.Height() + 1,
	})
	if err != nil || len(p.Txs) != 1 {
		x.t.Fatalf("the mempool accepted a transaction that the proposal omits: %v", err)
	}
	x.Block(p.Txs)
	if rej := x.LastBlock.Txs[0].Rejected; rej != nil {
		return rej.Code
	}
	return 0
}

// MustExec runs statements and fails the test if one is rejected.
func (x *Script) MustExec(text string) {
	x.t.Helper()
	if out := x.Exec(text, false); strings.Contains(out, "ERROR") {
		x.t.Fatal(out)
	}
}

// ExecAndRestart runs statements, requires their output to contain want, executes an empty block
// and restarts the second node.
func (x *Script) ExecAndRestart(text, want string) {
	x.t.Helper()
	if got := x.Exec(text, false); !strings.Contains(got, want) {
		x.t.Fatalf("%.200s\n%.200s, want %s", text, got, want)
	}
	x.Block(nil)
	x.Restart()
}

// ExpectResults executes a block and compares the results of its transactions with want, a
// space-separated list of SQLSTATEs with "ok" for success.
func (x *Script) ExpectResults(want string, txs ...[]byte) {
	x.t.Helper()
	x.Block(txs)
	var got []string
	for _, r := range x.LastBlock.Txs {
		if got = append(got, "ok"); r.Rejected != nil {
			got[len(got)-1] = r.Rejected.SQLState
		}
	}
	if strings.Join(got, " ") != want {
		x.t.Errorf("%v, want %s", got, want)
	}
}

// RequireViewsLive executes six blocks for backfills, restarting the second node after each, and
// then requires every relation to be live.
func (x *Script) RequireViewsLive() {
	x.t.Helper()
	for range 6 {
		x.ExecAndRestart("", "")
	}
	snap := x.Snapshot()
	for _, r := range snap.Catalog.All() {
		if st, _ := snap.Status(r.ID); st.State != catalog.Live {
			x.t.Fatal(x.status())
		}
	}
}
