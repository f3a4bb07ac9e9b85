package replication

import "testing"

// SetHeldLimits lowers the limits on held changes until the test ends.
func SetHeldLimits(t *testing.T, inserts, updates int) {
	oldInserts, oldUpdates := maxHeldInserts, maxHeldUpdates
	maxHeldInserts, maxHeldUpdates = inserts, updates
	t.Cleanup(func() { maxHeldInserts, maxHeldUpdates = oldInserts, oldUpdates })
}
