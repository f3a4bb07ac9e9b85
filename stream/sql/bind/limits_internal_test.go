package bind

import (
	"strconv"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

func TestLimitOfDuplicatedPlanNodes(t *testing.T) {
	for version, limit := range map[uint32]int{2: maxCopied, 3: maxMeteredCopied} {
		b := &binder{raw: &parse.Raw{}, rules: protocol.For(version)}
		for i := range limit {
			if err := b.countCopy(&plan.Values{}); err != nil {
				t.Fatalf("node %d of %d: %v", i+1, limit, err)
			}
		}
		err := b.countCopy(&plan.Values{})
		if err == nil || !strings.Contains(err.Error(), strconv.Itoa(limit)) {
			t.Errorf("one node more than %d: %v", limit, err)
		}
	}
}
