package streamtest

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/protocol"
	"weir/stream/engine"
)

// sharedBudget is a work budget that all views of a step share.
type sharedBudget struct{ left int64 }

func (p *sharedBudget) Left(uint32) int64          { return p.left }
func (p *sharedBudget) Spent(_ uint32, work int64) { p.left -= work }

// TestViewsSideBySideChangeNothing checks that views that run speculatively in parallel write,
// spend, free and fail exactly as in serial execution, even if their shared allowances are often
// too small.
func TestViewsSideBySideChangeNothing(t *testing.T) {
	check(t, 4, func(t *rapid.T) {
		h := histories().Draw(t, "history")
		for i := range 3 {
			h.views = append(h.views, newView(10+i, agg(tumble(scan(events)), 4, 5, i%2+1)))
		}
		inTurn, beside := newWorld(h.views), newWorld(h.views)
		beside.run = parallel{}
		beside.eng = beside.engine(engine.Limits{})
		for i, s := range h.steps {
			work := rapid.OneOf(rapid.Int64Range(0, 600), rapid.Int64Range(600, 6000),
				rapid.Just[int64](1<<20)).Draw(t, "work")
			freeing := rapid.Int64Range(0, 100).Draw(t, "freeing")
			rules := protocol.For(rapid.Uint32Range(2, protocol.Newest).Draw(t, "version"))
			want := inTurn.traced(s, rules, work, freeing)
			if got := beside.traced(s, rules, work, freeing); got != want {
				t.Fatalf("step %d side by side:\n%s\nin turn:\n%s", i, got, want)
			}
		}
	})
}

// traced runs a step and describes every outcome that validators must agree on.
func (w *world) traced(s step, rules protocol.Rules, work, freeing int64) string {
	seg, budget := w.segment(s), &sharedBudget{work}
	seg.Rules, seg.Budget, seg.Freeing, seg.CallWork = rules, budget, &freeing, 10_000
	seg.Storage = func(v *engine.ViewResult, limit int64) int64 {
		return min(100*int64(len(v.Changes)), limit+1)
	}
	res, err := w.eng.Step(seg)
	must(err)
	var out strings.Builder
	fmt.Fprintln(&out, budget.left, freeing, res.Suspensions)
	for _, v := range res.Views {
		fmt.Fprintf(&out, "%d %x %x %v %+v\n", v.ID, v.Changes, v.ErrorChanges, v.Marks, v.Meter)
	}
	w.commit(s, res)
	w.eng.Save(func(view uint32, stream int, key, val []byte) {
		fmt.Fprintf(&out, "%d %d %x %x\n", view, stream, key, val)
	})
	return out.String()
}
