package verdict

import (
	"fmt"
	"strings"
	"testing"

	"weir/client/verify"
	"weir/stream/catalog"
	"weir/stream/value"
)

func TestPartialInputOfAJoinLeavesNoInputComplete(t *testing.T) {
	table := &catalog.Relation{Name: "t", Kind: catalog.Table}
	stream := &catalog.Relation{Name: "s", Kind: catalog.Stream}
	for partial, want := range map[bool]int{false: 2, true: 0} {
		inputs := []*verify.Input{{Def: table, Read: true}, {Def: stream, Read: true, Partial: partial}}
		rep := &verify.Report{Lineage: &verify.Lineage{Inputs: inputs}}
		claims := fmt.Sprint(ProvenLineage(rep, value.Settings{}).Checked)
		if strings.Count(claims, "has every row") != want {
			t.Errorf("partial = %v: %s", partial, claims)
		}
	}
}
