package scope

import (
	"strconv"
	"strings"
	"testing"

	"weir/stream/plan"
	"weir/stream/sql/parse"
)

func TestLimitOfDuplicatedPlanNodes(t *testing.T) {
	for metered, limit := range map[bool]int{false: MaxCopied, true: MaxMeteredCopied} {
		b := &Binder{Raw: &parse.Raw{}}
		b.Options.MeteredPlanning = metered
		for i := range limit {
			if err := b.CountCopy(&plan.Values{}); err != nil {
				t.Fatalf("node %d of %d: %v", i+1, limit, err)
			}
		}
		err := b.CountCopy(&plan.Values{})
		if err == nil || !strings.Contains(err.Error(), strconv.Itoa(limit)) {
			t.Errorf("one node more than %d: %v", limit, err)
		}
	}
}
