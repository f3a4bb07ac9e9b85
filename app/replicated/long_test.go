package replicated

import (
	"testing"

	"weir/app/units"
	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/stream/state"
)

// TestLongestEntryFitsTheJournal checks that the limit on state entries matches the journal's
// exactly, so that no view is suspended needlessly.
func TestLongestEntryFitsTheJournal(t *testing.T) {
	longest := pages.Change{
		Key: make([]byte, state.MaxLongKey), Value: make([]byte, state.MaxLongValue),
	}
	op := layout.OpChanges{Unit: units.Operator(1, 1), Changes: []pages.Change{longest}}
	keyLen, valueLen := 0, 0
	op.Encode(0, func(keyHead, key, valueHead, value []byte) {
		keyLen, valueLen = len(keyHead)+len(key), len(valueHead)+len(value)
	})
	if keyLen != pages.StateKeyMax || valueLen != pages.StateValueMax {
		t.Errorf("the journal has a key of %d bytes and a value of %d", keyLen, valueLen)
	}
}
