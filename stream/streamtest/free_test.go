package streamtest

import (
	"flag"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"pgregory.net/rapid"
)

// never is a freeing allowance that stays exhausted however many entries a step writes.
const never = math.MinInt64 / 2

// TestDeferredFreeingChangesNothing runs random histories with late rows, discarded steps and
// reloads in an engine that frees little or none of its obsolete state. Every view and watermark,
// and eventually the state too, must equal those of an engine that frees immediately.
func TestDeferredFreeingChangesNothing(t *testing.T) {
	check(t, 3, func(t *rapid.T) {
		h := histories().Draw(t, "history")
		once, parts := newWorld(h.views), newWorld(h.views)
		once.freeing = func() int64 { return math.MaxInt32 }
		parts.freeing = func() int64 {
			return rapid.SampledFrom([]int64{never, never, 0, 1, 3}).Draw(t, "freeing")
		}
		for i, s := range h.steps {
			if a, b := marksAfter(once, s), marksAfter(parts, s); a != b {
				t.Fatalf("step %d: marks %s, want %s", i, b, a)
			}
			if err := parts.compare(); err != nil {
				t.Fatalf("step %d: %v", i, err)
			}
		}
		want := keeps(once)
		for i := 0; keeps(parts) != want; i++ {
			if i == 300 {
				t.Fatalf("it keeps\n%swant\n%s", keeps(parts), want)
			}
			parts.freeing = func() int64 { return 1 }
			nothing := transaction{relation: names}
			marksAfter(parts, step{txs: []transaction{nothing}, mark: parts.mark, now: parts.now})
		}
	})
}

// marksAfter runs a step and returns the watermarks of all views.
func marksAfter(w *world, s step) (out string) {
	res, err := w.step(s)
	must(err)
	for _, v := range res.Views {
		out += fmt.Sprint(v.ID, v.Marks)
	}
	return out
}

// keeps returns the operator state of an engine as a string.
func keeps(w *world) string {
	var b strings.Builder
	w.eng.Save(func(relation uint32, stream int, key, value []byte) {
		fmt.Fprintf(&b, "%d/%d %x = %x\n", relation, stream, key, value)
	})
	return b.String()
}

// TestScenariosForgetInParts runs the scenarios in an engine that frees at most one entry per step.
// Their output must be unchanged, except for state sizes.
func TestScenariosForgetInParts(t *testing.T) {
	if flag.Lookup("rewrite").Value.String() == "true" {
		t.Skip("goldens are those of the engine that forgets at once")
	}
	for _, freeing := range []int64{never, 1} {
		t.Run(fmt.Sprint(freeing), func(t *testing.T) {
			datadriven.Walk(t, "testdata/scenarios", func(t *testing.T, path string) {
				s := newScenario()
				datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
					s.freeing = new(freeing)
					if out := s.command(t, d); d.Cmd != "state" {
						return out
					}
					return d.Expected
				})
			})
		})
	}
}
