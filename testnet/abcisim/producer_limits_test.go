package abcisim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/lane"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// watermarkedStream returns a network in which alpha owns the stream s, and signs.
func watermarkedStream(t *testing.T, options string) *Script {
	x := NewScript(t, "orgs=(alpha, beta) "+options)
	x.SignAs("alpha")
	x.MustExec("CREATE STREAM s (at timestamptz, WATERMARK FOR at AS at - interval '1 second')")
	return x
}

// firstBatch returns the first batch of a writer on s, which closes it if it has no rows.
func (x *Script) firstBatch(writer string, rows int) tx.Spec {
	times := make([]value.Datum, rows)
	for i := range times {
		times[i] = value.NewTimestampTZ(x.now.UnixMicro())
	}
	cols := []*value.Vec{value.FromDatums(value.Of(value.TimestampTZ), times...)}
	s := tx.Spec{
		Relation: x.Snapshot().Catalog.Find("alpha.s").ID, SchemaVersion: 1, Writer: writer, FirstSeq: 1,
		Rows: uint32(rows), Close: rows == 0,
	}
	if rows > 0 {
		s.Payload = row.EncodePayload(cols, rows)
	}
	return s
}

// signBatches signs batches, after the operations that h already has.
func (x *Script) signBatches(h *weirv1.Header, batches ...tx.Spec) []byte {
	var payloads [][]byte
	for _, b := range batches {
		h.Operations, payloads = append(h.Operations, tx.AppendOp(b)), append(payloads, b.Payload)
	}
	h.Role, h.Nonce, h.ValidUntil = x.actor.role, x.NextNonce(), max(h.ValidUntil, 900)
	raw, err := tx.Sign(x.actor.key, x.Domain(), h, payloads)
	if err != nil {
		x.t.Fatal(err)
	}
	return raw
}

// codeInBlock executes a transaction that no mempool has checked.
func (x *Script) codeInBlock(raw []byte) uint32 {
	if x.Block([][]byte{raw}); x.LastBlock.Txs[0].Rejected != nil {
		return x.LastBlock.Txs[0].Rejected.Code
	}
	return 0
}

func TestEmptyBatchesDoNotCreateLanesBeyondTheQuota(t *testing.T) {
	x := watermarkedStream(t, "")
	x.MustExec("CALL propose('ALTER ROLE alpha SET rows_per_minute = 1')")
	x.Command("exec as=beta", "CALL vote(1, true)")
	x.SignAs("alpha")
	for i, want := range []uint32{0, tx.CodeQuota} {
		raw := x.signBatches(&weirv1.Header{}, x.firstBatch(fmt.Sprint("w", i), 0))
		if admitted, run := x.CheckTx(raw), x.codeInBlock(raw); admitted != want || run != want {
			t.Errorf("lane %d: codes %d and %d, want %d", i, admitted, run, want)
		}
	}
}

func TestOpeningAndSearchingProducersIsWork(t *testing.T) {
	x := watermarkedStream(t, "version=3") // later versions do not search
	x.KeepOneNode()
	x.MustExec("CREATE ROLE a; CREATE ROLE b; CREATE TABLE t (n int)")
	batches := make([]tx.Spec, 200)
	for i := range batches {
		batches[i] = x.firstBatch(fmt.Sprint("w", i), 0)
	}
	h := &weirv1.Header{Quota: 2000, Operations: []*weirv1.Operation{tx.StatementOp("DELETE FROM t")}}
	if code := x.codeInBlock(x.signBatches(h, batches...)); code != tx.CodeBlockWork {
		t.Errorf("opening 200 producers: code %d", code)
	}

	search := func(role string, want uint32) {
		x.DeclaredWork = 600
		for _, text := range []string{"REVOKE INSERT ON s FROM ", "DROP ROLE "} {
			if code := x.codeInBlock(x.SignSQL(text + role)); code != want {
				t.Errorf("%s%s: code %d, want %d", text, role, code, want)
			}
		}
		x.DeclaredWork = 0
	}
	search("a", 0)
	for round := range 100 {
		for i := range batches {
			batches[i] = x.firstBatch(fmt.Sprint(round, "-", i), 1)
		}
		x.now = x.now.Add(-990 * time.Millisecond) // none becomes idle
		x.codeInBlock(x.signBatches(&weirv1.Header{}, batches...))
	}
	search("b", tx.CodeBlockWork)
}

// closingLimit is the number of producers that a statement or a block can close with leastWork.
const closingLimit, leastWork = 256, "orgs=(alpha, beta, gamma) block_work=65536 batch_rows=1024"

// openProducers creates a stream of owner, and opens n producers of gamma on it.
func (x *Script) openProducers(owner, stream string, n int) {
	x.SignAs(owner)
	x.MustExec("CREATE STREAM " + stream + " (ts timestamptz, WATERMARK FOR ts AS ts); " +
		"GRANT INSERT ON " + stream + " TO gamma")
	batches := make([]tx.Spec, n)
	for i := range batches {
		batches[i] = x.firstBatch(fmt.Sprint("w", i), 1)
		batches[i].Relation = x.Snapshot().Catalog.Find(owner + "." + stream).ID
	}
	x.SignAs("gamma")
	for part := range slices.Chunk(batches, 200) {
		x.ExpectResults("ok", x.signBatches(&weirv1.Header{}, part...))
	}
	x.SignAs(owner)
}

// countOpen returns the number of open producers of each stream.
func (x *Script) countOpen(streams ...string) []int {
	counts := make([]int, len(streams))
	for i, name := range streams {
		id := x.Snapshot().Catalog.Find(name).ID
		x.Snapshot().Reader(units.KindProducers).Scan(units.ProducerKey(id, 0, ""),
			units.StreamMarkKey(id, 1), func(_, entry []byte) bool {
				if window.Phase(entry[0]) == window.Open {
					counts[i]++
				}
				return true
			})
	}
	return counts
}

// The results are the open producers after each statement or block.
func TestProducersCloseAtOnce(t *testing.T) {
	aroundVersion(t, 4, leastWork, "[[0 0] [0 0]]", "[[0 256] [0 0]]", func(x *Script) any {
		x.openProducers("alpha", "s", closingLimit)
		x.openProducers("alpha", "u", closingLimit)
		var open [][]int
		for range 2 {
			out := x.Exec("REVOKE INSERT ON s, u FROM gamma", false)
			open = append(open, x.countOpen("alpha.s", "alpha.u"))
			if warns := strings.Contains(out, "stay open"); warns != (open[len(open)-1][1] > 0) {
				t.Errorf("%v: %s", open, out)
			}
		}
		return open
	})
	aroundVersion(t, 4, leastWork, "[0] [0]", "[1] [0]", func(x *Script) any {
		x.openProducers("alpha", "s", closingLimit+1)
		x.expect(x.vote("DROP ROLE gamma"), "passed")
		open := x.countOpen("alpha.s")
		x.now = x.now.Add(time.Hour)
		x.Block(nil)
		return fmt.Sprint(open, x.countOpen("alpha.s"))
	})
	aroundVersion(t, 4, leastWork, "[[0 0 0] [0 0 0] [0 0 0]]", "[[257 0 0] [1 0 0] [0 0 0]]",
		func(x *Script) any {
			x.openProducers("alpha", "s", closingLimit*3/2)
			x.openProducers("alpha", "u", 1)
			x.openProducers("beta", "s", closingLimit/2)
			x.now = x.now.Add(time.Hour)
			var open [][]int
			for range 3 {
				x.Block(nil)
				open = append(open, x.countOpen("alpha.s", "alpha.u", "beta.s"))
			}
			return open
		})
}

// The second node restarts between the steps, and so builds its queues in another order.
func TestRestartedNodeClosesTheSameProducers(t *testing.T) {
	x := NewScript(t, leastWork)
	x.openProducers("alpha", "s", 5*closingLimit)
	x.DeclaredWork = closingLimit * replicated.ProducerWork
	if code := x.codeInBlock(x.SignSQL("REVOKE INSERT ON s FROM gamma")); code != tx.CodeBlockWork {
		t.Errorf("closing is not paid for: code %d", code)
	}
	x.DeclaredWork = 0
	x.ExecAndRestart("REVOKE INSERT ON s FROM gamma", "stay open")
	x.now = x.now.Add(time.Hour)
	x.ExecAndRestart("CREATE TABLE t (n int)", "")
	x.Block(nil)
	if open := x.countOpen("alpha.s")[0]; open > closingLimit {
		t.Errorf("%d producers are open", open)
	}
}

func TestWatermarkDoesNotWaitForProducersRevokedThroughPublic(t *testing.T) {
	x := watermarkedStream(t, "")
	x.MustExec("GRANT INSERT ON s TO PUBLIC")
	for _, role := range []string{"beta", "alpha"} {
		x.SignAs(role)
		x.Submit(x.signBatches(&weirv1.Header{}, x.firstBatch("w", 1)))
	}
	id := x.Snapshot().Catalog.Find("alpha.s").ID
	before := x.Snapshot().Watermarks(id)[0]
	x.MustExec("REVOKE INSERT ON s FROM PUBLIC")
	if moved := x.Snapshot().Watermarks(id)[0] - before; moved != time.Second.Microseconds() {
		t.Errorf("the watermark has moved by %d µs, and not to the owner's", moved)
	}
}

func TestUnauthorisedBatchesLeaveBoundedRecords(t *testing.T) {
	x := watermarkedStream(t, "")
	x.KeepOneNode()
	x.SignAs("beta")
	first := x.firstBatch("w", 1)
	raw := x.signBatches(&weirv1.Header{ValidUntil: 1 << 60}, first)
	if code := x.codeInBlock(raw); code != tx.CodeValidUntilTooFar {
		t.Errorf("a record that would never expire: code %d", code)
	}
	var txs [][]byte
	for range x.Snapshot().TxLimits().SignerRecords - 1 {
		txs = append(txs, x.signBatches(&weirv1.Header{}, first))
	}
	for block := range slices.Chunk(txs, 1000) {
		x.Block(block)
	}
	for _, want := range []uint32{tx.CodeNoInsertRight, tx.CodeTooManyNonces} {
		if code := x.codeInBlock(x.signBatches(&weirv1.Header{}, first)); code != want {
			t.Errorf("code %d, want %d", code, want)
		}
	}
}

func TestResendDoesNotGetTheReceiptOfAnotherBatch(t *testing.T) {
	x := watermarkedStream(t, "")
	x.MustExec("CREATE TABLE t (n int)")
	a := x.firstBatch("a", 1)
	h := &weirv1.Header{Operations: []*weirv1.Operation{tx.StatementOp("DELETE FROM t")}}
	txs := [][]byte{x.signBatches(h, a, x.firstBatch("b", 2))}
	a.Previous = [32]byte(tx.AppendOp(a).GetAppend().GetRows().GetPayloadHash())
	for range lane.Receipts {
		a.FirstSeq++
		txs = append(txs, x.signBatches(&weirv1.Header{}, a))
	}
	x.Block(txs)
	x.Block(txs[:1])
	ops := x.LastBlock.Txs[0].Ops
	if ops[1].Rows != 1 || ops[1].Relation != 0 || ops[2].Rows != 2 || ops[2].FirstOffset != 1 {
		t.Errorf("%+v", ops)
	}
}
