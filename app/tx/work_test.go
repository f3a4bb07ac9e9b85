package tx

import (
	"testing"

	"weir/protocol"
)

func TestEmptyBatchThatStartsALaneUsesQuota(t *testing.T) {
	body := &Tx{Batches: []Batch{{FirstSeq: 1}, {FirstSeq: 2}}}
	for version, want := range map[uint32]uint64{2: 0, 3: 1} {
		if got := body.QuotaRows(protocol.For(version)); got != want {
			t.Errorf("version %d: %d rows, want %d", version, got, want)
		}
	}
}

func TestWorkOfTableRows(t *testing.T) {
	for version, want := range map[uint32]uint64{2: 10, 3: 10 * TableRowWork} {
		body := &Tx{Batches: []Batch{{Change: true, Rows: 10}}}
		if rej := body.readWork(LimitsOf(protocol.For(version))); rej != nil || body.Work() != want {
			t.Errorf("version %d: %d units, want %d: %v", version, body.Work(), want, rej)
		}
	}
}
