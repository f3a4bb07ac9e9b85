package pool

import (
	"fmt"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

// TestBlockUnpacked: a block holds so many bytes, unpacked, and not one more.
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
