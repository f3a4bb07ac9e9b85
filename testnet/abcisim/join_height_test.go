package abcisim

import (
	"crypto/sha256"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/ledger/snapshot"
)

// A peer offers the pages of a checkpoint with the height and the genuine roots of a later block.
func TestSnapshotWithTheHeightOfALaterBlockIsRejected(t *testing.T) {
	for _, later := range []string{"", "INSERT INTO t VALUES (-1)"} {
		x := NewScript(t, "checkpoint_blocks=4")
		from, joiner := x.nodes[0], newNode()
		check := func(err error) {
			if t.Helper(); err != nil {
				t.Fatal(err)
			}
		}
		from.snapshots = 1
		x.Block(nil)
		x.MustExec("CREATE TABLE t (n bigint PRIMARY KEY); INSERT INTO t VALUES (0)")
		for ok := false; !ok; ok = int(from.app.Durable()) == len(x.history) {
			x.MustExec("INSERT INTO t SELECT count(*) FROM t")
			check(from.app.Ledger().Wait())
		}
		check(x.crash(from)) // a start offers the last checkpoint
		x.Block(nil)
		list, err := from.app.ListSnapshots(t.Context(), &abci.RequestListSnapshots{})
		check(err)
		offer := *list.Snapshots[len(list.Snapshots)-1]
		var chunks [][]byte
		for i := range offer.Chunks {
			c, err := from.app.LoadSnapshotChunk(t.Context(),
				&abci.RequestLoadSnapshotChunk{Height: offer.Height, Format: offer.Format, Chunk: i})
			check(err)
			chunks = append(chunks, c.Chunk)
		}

		if later != "" {
			x.MustExec(later)
		}
		m, err := snapshot.Decode(chunks[0])
		check(err)
		m.Height, m.AppHash = uint64(len(x.history)), from.app.Ledger().AppHash()
		for i, u := range from.app.Ledger().Latest().Units() {
			m.Units[i].Root = u.Root
		}
		check(m.Verify(m.AppHash))
		chunks[0] = m.Encode()
		offer.Height, offer.Hash = m.Height, new(sha256.Sum256(chunks[0]))[:]

		check(x.start(joiner))
		_, err = joiner.app.OfferSnapshot(t.Context(),
			&abci.RequestOfferSnapshot{Snapshot: &offer, AppHash: m.AppHash[:]})
		check(err)
		var last *abci.ResponseApplySnapshotChunk
		for i, chunk := range chunks {
			last, err = joiner.app.ApplySnapshotChunk(t.Context(),
				&abci.RequestApplySnapshotChunk{Index: uint32(i), Chunk: chunk, Sender: "liar"})
			check(err)
		}
		if last.Result != abci.ResponseApplySnapshotChunk_REJECT_SNAPSHOT {
			t.Fatalf("after %q: %v", later, last.Result)
		}
		check(x.join(joiner, false, &joins{}))
	}
}
