package expr_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
)

// TestDeclaredWork compares the declared cost of each function with the specification. Nodes must
// agree on these costs. Adding a kernel looks like a pure optimisation, but changes the cost of a
// function that is charged by bytes.
func TestDeclaredWork(t *testing.T) {
	text, err := os.ReadFile("../../docs/spec/vectors/work.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if id, work, ok := strings.Cut(strings.TrimSpace(line), "\t"); ok {
			listed[id] = work
		}
	}
	var ids []string
	subtype := regexp.MustCompile(`(?:int4|int8|num|date|ts|tstz)((?:multi)?range)`)
	for _, overload := range library.Functions() {
		f, _ := library.Find(overload)
		id := subtype.ReplaceAllString(string(overload), "*$1")
		if got := workWords(f); got != listed[id] {
			t.Errorf("%s\t%s\nbut version 2 has %q", id, got, listed[id])
		}
		ids = append(ids, id)
	}
	for _, id := range ids {
		delete(listed, id)
	}
	for _, f := range aggregates.All() {
		id, got := "aggregate "+f.Name, fmt.Sprintf("row=%d result=%d", f.Work.Row, f.Work.Result)
		if f.Work != (aggregates.Work{}) {
			if got != listed[id] {
				t.Errorf("%s\t%s\nbut the specification has %q", id, got, listed[id])
			}
			delete(listed, id)
		}
	}
	for id := range listed {
		t.Errorf("%s is gone", id)
	}
}

// workWords formats the cost of a function as in work.txt.
func workWords(f *fn.Form) string {
	var words []string
	for i, n := range []int64{f.Work.Call, f.Work.Recompile, f.Work.Bytes, f.Work.Product} {
		if n != 0 {
			words = append(words, fmt.Sprint([]string{"call", "anew", "bytes", "product"}[i], "=", n))
		}
	}
	if f.Work.Bytes > 0 && !f.ByArguments() {
		words = append(words, "result")
	}
	if f.Work.Steps {
		words = append(words, "steps")
	}
	return strings.Join(words, " ")
}
