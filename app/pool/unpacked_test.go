package pool

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

// TestBlockUnpacked checks the boundary of a block's limit on uncompressed bytes.
func TestBlockUnpacked(t *testing.T) {
	declaring := func(writer int, bytes uint32) *tx.Tx {
		s := tx.Spec{
			Relation: 1024, SchemaVersion: 1, Writer: fmt.Sprint("w", writer), FirstSeq: 1, Rows: 1,
			Payload: []byte("frame"), Compression: weirv1.Compression_COMPRESSION_ZSTD, RawLength: bytes,
		}
		return signed(t, 1, 100, 1, [][]byte{s.Payload}, tx.AppendOp(s))
	}
	for blockBytes, mib := range map[uint64]int{4 << 10: 8, 1 << 20: 8, 4 << 20: 16} {
		b := NewBlock(mapState{}, 1, BlockLimits{
			Bytes: blockBytes, Work: 1000, Transactions: 1000, Tx: tx.DefaultLimits(),
		})
		for i := range mib - 1 {
			wantCode(t, b.Add(declaring(i, 1<<20)), 0)
		}
		wantCode(t, b.Add(declaring(mib, 1<<20+1)), tx.CodeBlockTooLarge)
		wantCode(t, b.Add(declaring(mib, 1<<20)), 0)
	}
}

// TestPackedTextsFillThePool checks that compressed statement texts count against the mempool at
// their uncompressed size.
func TestPackedTextsFillThePool(t *testing.T) {
	lim, text := DefaultLimits(), "SELECT '"+strings.Repeat("x", 400_000)+"'"
	lim.Bytes = 1_000_000
	p := newPool(lim, mapState{})
	for i, code := range []uint32{0, 0, tx.CodePoolFull} {
		h := &weirv1.Header{
			Role: "weir", ValidUntil: 100, Nonce: uint64(i + 1),
			Operations: []*weirv1.Operation{tx.StatementOp(text)},
		}
		tx.Pack(h, tx.DefaultLimits())
		raw, err := tx.Sign(ed25519.NewKeyFromSeed(make([]byte, 32)), tx.Domain{ChainID: "c"}, h, nil)
		if err != nil || len(raw) > 1000 {
			t.Fatalf("%d bytes, %v", len(raw), err)
		}
		body, err := open(raw)
		if err != nil {
			t.Fatal(err)
		}
		check(t, p, body, code)
	}
}
