package oracle

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/plan"
)

// The operators would need gigabytes at the limit, so this checks only what they are given.
func TestLimitOfCopies(t *testing.T) {
	refusal := func(copies int64) (r any) {
		defer func() { r = recover() }()
		input := &plan.Scan{}
		e := newEvaluator(Input{})
		e.duplicates = new(batch.Duplicates)
		e.given = map[plan.Node][]Row{input: {{Weight: 1}, {Weight: copies - 1}}}
		e.expandable(input)
		return nil
	}
	if r := refusal(MaxCopies); r != nil {
		t.Errorf("at the limit: %v", r)
	}
	want := TooManyDuplicates("the query ranks or matches more than the limit of 16777216 rows")
	if r := refusal(MaxCopies + 1); r != want {
		t.Errorf("above the limit: %v, want %v", r, want)
	}
}
