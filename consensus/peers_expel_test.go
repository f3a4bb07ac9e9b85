package consensus

import (
	"strings"
	"testing"

	"github.com/cometbft/cometbft/types"
)

// TestCanCommit checks that one of four equal validators can be expelled, but not one of three.
func TestCanCommit(t *testing.T) {
	for size, want := range map[int]bool{3: false, 4: true} {
		set, _ := types.RandValidatorSet(size, 10)
		var remaining []string
		for _, v := range set.Validators[1:] {
			remaining = append(remaining, strings.ToLower(v.Address.String()))
		}
		if got := canCommit(set, remaining); got != want {
			t.Errorf("all but one of %d validators: %t", size, got)
		}
	}
}

func TestOfflineValidatorDoesNotCount(t *testing.T) {
	set, _ := types.RandValidatorSet(5, 10)
	nodes, ids := map[string]string{}, []string{"a", "b", "c", "d"}
	for i, id := range ids { // the fifth is being expelled
		nodes[set.Validators[i].Address.String()] = id
	}
	if !canCommit(set, connected(nodes, ids)) || canCommit(set, connected(nodes, ids[1:])) {
		t.Error("four of five must suffice, and three must not")
	}
}
