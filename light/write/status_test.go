package write

import (
	"testing"

	"weir/node/writepath"
)

// TestIssuedIDs checks that the status of exactly the last issuedKept IDs is remembered.
func TestIssuedIDs(t *testing.T) {
	var n issuedIDs
	n.add(1)
	n.end(1, writepath.Aborted)
	for id := uint64(2); id <= issuedKept; id++ {
		n.add(id)
	}
	if got := n.of(1); got != writepath.Aborted {
		t.Errorf("the first of %d IDs: %q", issuedKept, got)
	}
	n.add(issuedKept + 1)
	if got := n.of(1); got != "" || len(n.status) != issuedKept {
		t.Errorf("after one more: %q, %d IDs", got, len(n.status))
	}
}
