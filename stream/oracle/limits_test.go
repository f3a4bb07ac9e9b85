package oracle

import (
	"errors"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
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
	if !strings.Contains(string(r), "memory limit of 2048 MiB") {
		t.Errorf("got %q", r)
	}
}

func TestLimitOfMemory(t *testing.T) {
	fields := []plan.Field{{Name: "t", Type: value.Of(value.Text)}}
	var n plan.Node = &plan.Values{Fields: fields, Rows: [][]value.Datum{{value.NewText("x")}}}
	for range 100 { // the rows of an operator are released when the next one has used them
		same := []expr.Expr{expr.Column{T: fields[0].Type}}
		n = &plan.Project{Input: n, Exprs: same, Names: []string{"t"}}
	}
	const need = 2 * (rowBytes + datumBytes + 1)
	for limit, refused := range map[int64]bool{need: false, need - 1: true} {
		if r := refusalOf(func() { Eval(n, Input{MaxMemory: limit}) }); (r != "") != refused {
			t.Errorf("a limit of %d bytes: %q", limit, r)
		}
	}
}

func TestJoinWithoutResultCanBeInterrupted(t *testing.T) {
	ones := &plan.Values{Fields: []plan.Field{{Name: "n", Type: value.Of(value.Int8)}}}
	for i := range int64(100) {
		ones.Rows = append(ones.Rows, []value.Datum{value.NewInt8(i)})
	}
	never := expr.Const{D: value.NewBool(false), T: value.Of(value.Bool)}
	polls, stop := 0, errors.New("stop")
	defer func() {
		if r := recover(); r != (Interrupted{stop}) {
			t.Errorf("%v after %d polls", r, polls)
		}
	}()
	Eval(&plan.Join{Left: ones, Right: ones, Residual: never}, Input{Watch: func(int64) error {
		if polls++; polls == 5000 {
			return stop
		}
		return nil
	}})
}
