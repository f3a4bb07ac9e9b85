package agg

import (
	"testing"

	"weir/stream/fn/aggregates"
)

// TestEveryFunctionIsImplemented checks that this package implements every function that package
// aggregates declares.
func TestEveryFunctionIsImplemented(t *testing.T) {
	for _, f := range aggregates.All() {
		additive, ordered := states[f.ID] != nil, folds[f.ID] != nil
		if additive != (f.Family == aggregates.Additive) || ordered != (f.Family == aggregates.Ordered) {
			t.Errorf("%s is declared to be of family %d: additive %t, ordered %t here", f.Name,
				f.Family, additive, ordered)
		}
	}
}
