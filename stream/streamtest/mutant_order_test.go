package streamtest

import (
	"fmt"
	"testing"

	"weir/stream/batch"
	"weir/stream/compile"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/oracle"
	"weir/stream/state"
)

// mapOrder returns 0 to n-1 as Go walks a map.
func mapOrder(n int) (out []int32) {
	set := map[int32]bool{}
	for i := range n {
		set[int32(i)] = true
	}
	//weir:unordered this is the planted bug
	for i := range set {
		out = append(out, i)
	}
	return out
}

// emitsInMapOrder is an operator that keeps its results in a map and forgets to sort them.
func emitsInMapOrder(op operator.Operator) operator.Operator {
	return mutant{Operator: op, out: func(d operator.Delta) operator.Delta {
		if d.Rows != nil {
			d.Rows = d.Rows.Select(mapOrder(d.Rows.Len))
		}
		return d
	}}
}

// sinksInMapOrder is a sink that does.
func sinksInMapOrder(w operator.Written) operator.Written {
	var changes []state.Change
	for _, i := range mapOrder(len(w.Changes)) {
		changes = append(changes, w.Changes[i])
	}
	return operator.Written{
		Changes: changes, Delta: w.Delta.Select(mapOrder(w.Delta.Len)), Weight: w.Weight,
	}
}

// written drives the views' circuits and sinks and prints the writes and the deltas of every step,
// byte for byte and in their order; that is what replicas and subscribers must agree on.
func written(
	h history, plant func(operator.Operator) operator.Operator,
	spoil func(operator.Written) operator.Written,
) (out string, ascending bool) {
	w, mem := newWorld(nil), state.NewMem()
	progs, sinks := []*compile.Program{}, []*operator.Sink{}
	for _, v := range h.views {
		p, err := compile.Compile(v.plan)
		must(err)
		for i := range p.Circuit.Nodes {
			p.Circuit.Nodes[i].Op = plant(p.Circuit.Nodes[i].Op)
		}
		progs = append(progs, p)
		sinks = append(sinks, operator.NewSink(v.key, p.Circuit.Types()))
	}
	for i, s := range h.steps {
		deltas := baseDeltas(w, s)
		for _, tx := range s.txs {
			w.rows[tx.relation] = append(w.rows[tx.relation], tx.rows...)
		}
		w.rows[names] = oracle.Consolidate(w.rows[names])
		for k, v := range h.views {
			ctx := &operator.Context{Errors: operator.NewErrors(), Env: fn.Env{Now: s.now}}
			got, _ := progs[k].Circuit.Step(ctx, func(id uint32) operator.Delta { return deltas[id] })
			deltas[v.id], deltas[v.errors()] = got, operator.Delta{Rows: ctx.Errors.Rows()}
			made := spoil(sinks[k].Write(got.Rows, mem.Relation(v.id), nil))
			out += fmt.Sprintf("step %d, view %d\n", i, v.id) + shownWrites(made)
			for j := 1; j < len(made.Changes); j++ {
				before, after := made.Changes[j-1].Key, made.Changes[j].Key
				if string(before) >= string(after) {
					return out, false // no store takes it
				}
			}
			mem.Apply(v.id, made.Changes)
		}
	}
	return out, true
}

func shownWrites(w operator.Written) (out string) {
	for _, c := range w.Changes {
		out += fmt.Sprintf("%x = %x\n", c.Key, c.Value)
	}
	return out + shownDelta(w.Delta)
}

func shownDelta(b *batch.Batch) (out string) {
	rows, weights := b.Rows()
	for i, r := range rows {
		out += fmt.Sprintf("%+d %s\n", weights[i], show(r))
	}
	return out
}

// orderHistories is how many histories show that the order between operators means nothing.
const orderHistories = 150

// TestMapOrder: operators may emit in the order of a map, since only sinks sort, and what is
// written is the same to the byte. A sink that does is caught: by writes that do not ascend, which
// no tree takes, and by two runs that differ.
func TestMapOrder(t *testing.T) {
	none := func(op operator.Operator) operator.Operator { return op }
	fine := func(w operator.Written) operator.Written { return w }
	gen, unsorted, differ := histories(), 0, 0
	for seed := range orderHistories {
		h := gen.Example(seed)
		want, sorted := written(h, none, fine)
		if !sorted {
			t.Fatalf("seed %d: writes do not ascend:\n%s", seed, want)
		}
		if got, _ := written(h, emitsInMapOrder, fine); got != want {
			t.Fatalf("seed %d: the order between operators counts:\n%s\nwant\n%s", seed, got, want)
		}
		got, sorted := written(h, none, sinksInMapOrder)
		if !sorted {
			unsorted++
		}
		if got != want {
			differ++
		}
	}
	if unsorted == 0 || differ == 0 {
		t.Errorf("a sink in map order: %d runs are seen not to ascend, %d to differ", unsorted, differ)
	}
	t.Logf("a sink in map order is seen in %d and %d of %d runs", unsorted, differ, orderHistories)
}
