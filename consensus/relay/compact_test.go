package relay

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"testing"
	"time"

	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"
)

// txSet is a Pool with fixed contents.
type txSet map[[sha256.Size]byte][]byte

func (txSet) Hash(tx []byte) [sha256.Size]byte       { return sha256.Sum256(tx) }
func (s txSet) Lookup(hash [sha256.Size]byte) []byte { return s[hash] }
func (txSet) Arrival() <-chan struct{}               { return nil }
func (txSet) Connected(p2p.ID, p2p.ID) bool          { return false }

func acceptAny(*types.Proposal) error { return nil }

// proposed returns a proposal, its block with transactions of the given sizes, and their pool.
func proposed(t testing.TB, sizes ...int) (*types.Proposal, *types.Block, txSet) {
	var txs []types.Tx
	pool := txSet{}
	for i, size := range sizes {
		txs = append(txs, bytes.Repeat([]byte{byte(i)}, size))
		pool[pool.Hash(txs[i])] = txs[i]
	}
	block := types.MakeBlock(7, txs, &types.Commit{}, nil)
	parts, err := block.MakePartSet(types.BlockPartSizeBytes)
	if err != nil {
		t.Fatal(err)
	}
	id := types.BlockID{Hash: make([]byte, sha256.Size), PartSetHeader: parts.Header()}
	proposal := types.NewProposal(7, 0, -1, id)
	proposal.Signature = make([]byte, 64)
	return proposal, block, pool
}

func compact(t testing.TB, proposal *types.Proposal, block *types.Block) []byte {
	b, err := encodeCompact(proposal, block, txSet{})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestCompactBlockIsRebuilt(t *testing.T) {
	proposal, block, pool := proposed(t, 0, maxInlineTx, maxInlineTx+1, 300_000)
	b := compact(t, proposal, block)
	a, err := decodeCompact(b, acceptAny)
	if err != nil || len(b) > 2*maxInlineTx || len(block.Txs[3]) != 300_000 {
		t.Fatalf("%d bytes: %v", len(b), err)
	}
	if a.fill(txSet{}) || len(a.missing) != 2 || a.largestMissing() != 300_000 {
		t.Fatalf("missing: %v", a.missing)
	}
	if !a.fill(pool) || len(a.missing) > 0 {
		t.Fatalf("missing: %v", a.missing)
	}
	if _, err := a.parts(); err != nil {
		t.Error(err)
	}
}

func TestForgedCompactBlocksAreRejected(t *testing.T) {
	proposal, block, pool := proposed(t, 30_000, 30_001)
	unsigned := errors.New("unsigned")
	_, err := decodeCompact(compact(t, proposal, block), func(*types.Proposal) error {
		return unsigned
	})
	if !errors.Is(err, unsigned) {
		t.Errorf("a wrong signature: %v", err)
	}
	block.Txs[0], block.Txs[1] = block.Txs[1], block.Txs[0]
	a, err := decodeCompact(compact(t, proposal, block), acceptAny)
	if err != nil {
		t.Fatal(err)
	}
	a.fill(pool)
	if _, err := a.parts(); err == nil {
		t.Error("reordered transactions are accepted")
	}
	block.Txs = append(block.Txs, block.Txs[0])
	if _, err := decodeCompact(compact(t, proposal, block), acceptAny); err == nil {
		t.Error("a block that is larger than its proposal is accepted")
	}
}

func FuzzCompact(f *testing.F) {
	proposal, block, pool := proposed(f, 10, 2000)
	f.Add(compact(f, proposal, block))
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := decodeCompact(b, acceptAny)
		if err != nil || !a.proposal.BlockID.Equals(proposal.BlockID) {
			return
		}
		a.fill(pool)
		if _, err := a.parts(); err == nil && !bytes.Equal(a.block.Data.Txs[1], block.Txs[1]) {
			t.Error("another block is accepted for the proposal")
		}
	})
}

func TestBufferIsBounded(t *testing.T) {
	for _, c := range []struct{ size, fit int }{
		{0, maxBufferHeights}, {maxBufferBytes/8 - messageOverhead, 8},
	} {
		for extra := range 2 {
			var b buffer
			for height := range int64(c.fit + extra) {
				b.add(newMessage(kindVote, height+1, 0, make([]byte, c.size)), maxBufferBytes)
			}
			if kept, lowest := len(b.byHeight), len(b.take(1, 0)); kept != c.fit || lowest != 1-extra {
				t.Errorf("%d of %d heights are kept, with %d of the lowest", kept, c.fit+extra, lowest)
			}
			if b.take(1<<40, 0); b.bytes != 0 {
				t.Errorf("an empty buffer has %d bytes", b.bytes)
			}
		}
	}
}

func TestCompactBlockWaitsForItsRound(t *testing.T) {
	var b buffer
	b.add(newMessage(kindCompact, 5, 1, nil), maxBufferBytes)
	b.add(newMessage(kindVote, 5, 1, nil), maxBufferBytes)
	if got := b.take(4, 9); len(got) > 0 {
		t.Errorf("at the previous height: %v", got)
	}
	for round, want := range []uint32{kindVote, kindCompact} {
		if got := b.take(5, int32(round)); len(got) != 1 || got[0].Format != want {
			t.Errorf("in round %d: %v", round, got)
		}
	}
}

func TestRoundTripIgnoresOutliers(t *testing.T) {
	var w delayWindow
	for i, c := range [][2]time.Duration{{80, 0}, {9000, 0}, {82, 82}, {81, 82}, {79, 81}} {
		w.began = time.Unix(1, 0)
		if w.end(w.began.Add(c[0])); w.median() != c[1] {
			t.Errorf("after sample %d: %v, want %v", i, w.median(), c[1])
		}
	}
}
