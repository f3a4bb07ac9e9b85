package consensus

import "testing"

// TestBehindIsNotSynced: a node that was paused goes on by votes, and is not synced before it has
// the blocks that most others have. What one peer says counts for nothing.
func TestBehindIsNotSynced(t *testing.T) {
	for _, c := range []struct {
		heights []int64
		want    bool
	}{
		{nil, false},
		{[]int64{0, 0, 0}, false},
		{[]int64{10 + ahead, 10 + ahead, 10 + ahead}, false},
		{[]int64{11 + ahead, 11 + ahead, 11 + ahead}, true},
		{[]int64{11, 1 << 40, 11}, false},
		{[]int64{11 + ahead, 0, 11 + ahead}, true},
	} {
		var peers []peer
		for _, h := range c.heights {
			peers = append(peers, peer{height: h})
		}
		if got := behind(10, peers); got != c.want {
			t.Errorf("at height 10, peers at %v: %v", c.heights, got)
		}
	}
}
