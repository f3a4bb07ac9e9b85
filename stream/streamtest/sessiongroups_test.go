package streamtest

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/compile"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
)

// TestSessionGroupsEqualOracle checks that the fused session and aggregate operator produces the
// same rows as the two separate nodes, including when windows close, when state is freed gradually,
// and after a restart.
func TestSessionGroupsEqualOracle(t *testing.T) {
	check(t, 4, func(t *rapid.T) {
		in := scan(events)
		width := len(in.Schema())
		s := &plan.Session{Input: in, GapMicros: rapid.Int64Range(1, 60).Draw(t, "gap") * second}
		if s.Inclusive = rapid.Bool().Draw(t, "inclusive"); s.Inclusive {
			s.GapMicros++
		}
		s.PartitionBy = rapid.SampledFrom([][]int{nil, {1}, {2, 1}}).Draw(t, "partition")
		bounds := rapid.SampledFrom([][]int{{width}, {width + 1}, {width + 1, width}}).Draw(t, "bounds")
		n := &plan.Aggregate{Input: s, GroupBy: slices.Concat(bounds, s.PartitionBy)}
		for f, arg := range []int{-1, 2, 2, 2, 1, 3} {
			id, result := plan.CountStar, tInt
			if arg >= 0 {
				of := aggregates.ByName([]string{1: "count", "sum", "avg", "min", "max"}[f])
				call, _ := callFor(of, in.Schema()[arg].Type)
				id = of.ID
				result = call.Result
			}
			n.Calls = append(n.Calls, plan.Call(id, arg, result))
		}
		n.Names = make([]string, len(n.GroupBy)+len(n.Calls))
		var root plan.Node = n
		if bounds[0] == width+1 && rapid.Bool().Draw(t, "closing") {
			root = &plan.EmitOnClose{Input: n}
		}
		prog, err := compile.View(root, 2, false)
		if err != nil || !strings.Contains(prog.Circuit.String(), "session_aggregate") {
			t.Fatal(err, plan.Print(root))
		}
		if err := run(history{views: []view{newView(0, root)}, steps: drawSteps(t)}); err != nil {
			t.Fatalf("%s%v", plan.Print(root), err)
		}
	})
}
