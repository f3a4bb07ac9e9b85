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
	c := new(layout.JournalPart).Encode(0, []layout.OpChanges{
		{Unit: units.Operator(1, 1), Changes: []pages.Change{longest}},
	}).Changes[0]
	if len(c.Key) != pages.StateKeyMax || len(c.Value) != pages.StateValueMax {
		t.Errorf("the journal has a key of %d bytes and a value of %d", len(c.Key), len(c.Value))
	}
}
