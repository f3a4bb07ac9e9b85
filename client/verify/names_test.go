package verify_test

import (
	"testing"

	"weir/client/verify"
	"weir/stream/catalog"
)

// TestLeaves checks that the leaf numbers equal those of the catalog.
func TestLeaves(t *testing.T) {
	for n, want := range map[byte]catalog.LeafKind{
		verify.LeafDefinition: catalog.LeafDefinition,
		verify.LeafStatus:     catalog.LeafStatus,
		verify.LeafIndex:      catalog.LeafIndex,
		verify.LeafIndexFill:  catalog.LeafIndexFill,
	} {
		if n != byte(want) {
			t.Errorf("leaf %d is %d in the catalog", n, want)
		}
	}
}
