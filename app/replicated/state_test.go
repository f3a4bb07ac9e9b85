package replicated

import (
	"testing"

	"weir/app/auth"
)

// TestCheckpointDue checks each kind of work at its limit and one below.
func TestCheckpointDue(t *testing.T) {
	p := auth.Parameters{CheckpointWork: 1000, CheckpointBlocks: 50}
	for _, c := range []struct {
		work Work
		due  bool
	}{
		{Work{Payload: 999, Blocks: 49, Journal: journalShare*1000 - 1}, false},
		{Work{Payload: 1000}, true},
		{Work{Payload: 1000 - 10*RowReplayBytes - 1, Rows: 10}, false},
		{Work{Payload: 1000 - 10*RowReplayBytes, Rows: 10}, true},
		{Work{Blocks: 50}, true},
		{Work{Journal: journalShare * 1000}, true},
	} {
		if got := c.work.Due(p); got != c.due {
			t.Errorf("%+v: due is %v", c.work, got)
		}
	}
}
