package consensus

import "testing"

// TestBehindIsNotSynced checks that a paused node, which catches up through the consensus reactor,
// does not count as synced until it has the blocks of most peers. A single peer's claim is ignored.
func TestBehindIsNotSynced(t *testing.T) {
	for _, c := range []struct {
		heights []int64
		want    bool
	}{
		{nil, false},
		{[]int64{0, 0, 0}, false},
		{[]int64{10 + lagTolerance, 10 + lagTolerance, 10 + lagTolerance}, false},
		{[]int64{11 + lagTolerance, 11 + lagTolerance, 11 + lagTolerance}, true},
		{[]int64{11, 1 << 40, 11}, false},
		{[]int64{11 + lagTolerance, 0, 11 + lagTolerance}, true},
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
