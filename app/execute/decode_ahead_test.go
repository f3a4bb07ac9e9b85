package execute

import (
	"testing"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

func TestBatchesAreDecodedAheadUpToALimit(t *testing.T) {
	rel := &replicated.Relation{
		Def: &catalog.Relation{Kind: catalog.Stream}, Types: []value.Type{{Kind: value.Int8}},
	}
	rows := aheadMinRows * uint32(batch.FixedBytes(rel.Types))
	for excess, want := range []int{2, 1} {
		half := tx.Batch{Rows: aheadMinRows, RawLength: aheadBytes/2 - rows}
		txs := []*tx.Tx{{Batches: []tx.Batch{half}}, nil, {Batches: []tx.Batch{half}}}
		txs[2].Batches[0].RawLength += uint32(excess)
		if got := len(aheadJobs(txs, map[uint32]*replicated.Relation{0: rel})); got != want {
			t.Errorf("%d bytes beyond the limit: %d batches are decoded, want %d", excess, got, want)
		}
	}
}
