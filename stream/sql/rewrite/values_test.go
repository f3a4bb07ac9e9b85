package rewrite

import (
	"bytes"
	"testing"

	"weir/stream/plan"
	"weir/stream/value"
)

// TestNoRuleChangesRows checks that no rule changes a plan of only VALUES, which allows an INSERT
// of thousands of rows to skip rewriting.
func TestNoRuleChangesRows(t *testing.T) {
	for _, rows := range [][][]value.Datum{
		nil, {{value.NewInt8(1)}}, {{value.NewInt8(2)}, {value.NullDatum}, {value.NewInt8(2)}},
	} {
		n := &plan.Values{Fields: []plan.Field{{Name: "n", Type: tInt}}, Rows: rows}
		got, want := plan.Encode(rewriter{}.settle(n, Rules())), plan.Encode(n)
		if !bytes.Equal(got, want) {
			t.Errorf("%v become %x, were %x", rows, got, want)
		}
	}
}
