package pattern

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/state"
	"weir/stream/value"
)

// TestSessionsOfVersion1ChargeAlikeAfterRestart passes closed sessions whose index entries lack
// their end. Only a node that has restarted looks those up again.
func TestSessionsOfVersion1ChargeAlikeAfterRestart(t *testing.T) {
	types := []value.Type{value.Of(value.Timestamp)}
	extents := func(restart bool) (n int) {
		s := NewSession(1, nil, -1, 0, 10, true, types)
		rows := batch.FromRows(types, [][]value.Datum{{value.NewTimestamp(5)}}, nil)
		s.Step(&operator.Context{}, []operator.Delta{{Rows: rows}})
		advance := func(w int64) { // without an allowance for freeing
			s.Step(&operator.Context{Freeing: new(int64)}, []operator.Delta{{Marks: []int64{w}}})
		}
		advance(20)
		if old := s; restart {
			s = NewSession(1, nil, -1, 0, 10, true, types)
			for i, to := range s.States() {
				state.RunsOf(to).Take(state.RunsOf(old.States()[i]))
			}
		}
		for _, r := range s.States() {
			state.RunsOf(r).Meter(&state.Meter{Charge: func(more int) { n += more }})
		}
		advance(21)
		return n
	}
	if running, restarted := extents(false), extents(true); running != restarted {
		t.Fatalf("%d extents, but %d after a restart", running, restarted)
	}
}
