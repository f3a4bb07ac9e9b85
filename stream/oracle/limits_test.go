package oracle

import (
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/value"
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
	want := TooLarge("the query ranks or matches more than the limit of 16777216 rows")
	if r := refusal(MaxCopies + 1); r != want {
		t.Errorf("above the limit: %v, want %v", r, want)
	}
}

func refusalOf(run func()) (r TooLarge) {
	defer func() { r, _ = recover().(TooLarge) }()
	run()
	return ""
}

func TestLimitOfBytes(t *testing.T) {
	for text, refused := range map[string]bool{"": false, "x": true} {
		e := &evaluator{duplicates: new(batch.Duplicates), allocated: MaxBytes - rowBytes - datumBytes}
		if r := refusalOf(func() { e.row([]value.Datum{value.NewText(text)}, 1) }); (r != "") != refused {
			t.Errorf("%d bytes above the limit: %q", len(text), r)
		}
	}
}

// The rows share their texts, so the refusal needs little memory.
func TestSmallPlanCannotExhaustMemory(t *testing.T) {
	texts := &plan.Values{Fields: []plan.Field{{Name: "t", Type: value.Of(value.Text)}}}
	long := strings.Repeat("x", 1<<16)
	for i := range 200 {
		texts.Rows = append(texts.Rows, []value.Datum{value.NewText(long[i:])})
	}
	r := refusalOf(func() { Eval(&plan.Join{Left: texts, Right: texts}, Input{}) })
	if !strings.Contains(string(r), "limit of 4 GiB") {
		t.Errorf("got %q", r)
	}
}
