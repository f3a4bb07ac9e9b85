package vectorized

import (
	"slices"

	"weir/stream/fn/aggregates"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// mergeable reports whether a call has an accumulator, whose partial states can be merged.
func mergeable(c plan.AggCall) bool {
	switch c.Func {
	case plan.Min, plan.Max, aggregates.Representative:
		return true
	case plan.SingleValue:
		return c.Filter < 0 && !c.Distinct
	case aggregates.Linreg: // only the circuit accounts for the size of its state
		return false
	}
	return c.Func.Def().Family == aggregates.Additive && !(c.Distinct && c.Extra >= 0)
}

func distinct(c plan.AggCall) bool {
	return c.Distinct && c.Arg >= 0 && !c.Func.Def().IgnoresDuplicates
}

// distinctArgument is an argument of DISTINCT calls. A second grouping, by the group and the
// argument, removes the duplicates before the calls see it.
type distinctArgument struct {
	arg, filter int
	calls       []int
	groups      *grouping
}

func (x *execution) aggregate(n *plan.Aggregate, only []restriction, out *stage) {
	if slices.ContainsFunc(n.Calls, func(c plan.AggCall) bool { return !mergeable(c) }) {
		x.partitioned(n, out)
		return
	}
	in, keys := plan.Types(n.Input.Schema()), len(n.GroupBy)
	g := x.newGrouping(in, n.GroupBy, n.Calls, n.Names[keys:])
	var distincts []*distinctArgument
	for i, c := range n.Calls {
		if !distinct(c) {
			continue
		}
		at := slices.IndexFunc(distincts, func(d *distinctArgument) bool {
			return d.arg == c.Arg && d.filter == c.Filter
		})
		if at < 0 {
			groups := x.newGrouping(in, append(slices.Clip(n.GroupBy), c.Arg), nil, nil)
			at = len(distincts)
			distincts = append(distincts, &distinctArgument{arg: c.Arg, filter: c.Filter, groups: groups})
		}
		distincts[at].calls = append(distincts[at].calls, i)
	}
	only = remap(only, func(c int) (int, bool) {
		if c < keys {
			return n.GroupBy[c], true
		}
		return 0, false
	})
	clustered := &clusteredAggregation{
		node: n, groups: g, inside: make([]chunkGroups, len(x.workers)), out: out,
	}
	if distincts == nil {
		x.clustered = clustered
	}
	x.produce(n.Input, only, x.stage(func(w *worker) consumer {
		return clustered.consumer(&aggregator{node: n, w: w, groups: g, distincts: distincts})
	}))
	x.clustered = nil
	for _, d := range distincts {
		d.groups.finish(x.stage(func(w *worker) consumer {
			return func(c *chunk) {
				t := g.table(w)
				of := t.group(c, g.stateKeys)
				for _, i := range d.calls {
					t.accumulators[i].add(c.cols[keys:], of)
				}
				g.spillIfFull(t)
			}
		}))
	}
	g.finish(out)
}

// aggregator feeds the rows of one worker to the accumulators.
type aggregator struct {
	node      *plan.Aggregate
	w         *worker
	groups    *grouping
	distincts []*distinctArgument
	callFeed
}

// accumulate adds rows to the calls without DISTINCT.
func (a *aggregator) accumulate(t *groupTable, c *chunk) {
	of := t.group(c, a.node.GroupBy)
	for i, call := range a.node.Calls {
		if !distinct(call) {
			a.callFeed.add(t.accumulators[i], call, c, of)
		}
	}
}

func (a *aggregator) add(c *chunk) {
	t := a.groups.table(a.w)
	a.accumulate(t, c)
	a.groups.spillIfFull(t)
	for _, d := range a.distincts {
		a.some.visit(c, a.contributing(c, d.filter, c.cols[d.arg:d.arg+1]), func(c *chunk) {
			t := d.groups.table(a.w)
			t.group(c, d.groups.keys)
			d.groups.spillIfFull(t)
		})
	}
}

// callFeed selects the rows that contribute to aggregate calls.
type callFeed struct {
	args    chunk
	some    selection
	sel, of []int32
}

// add adds the contributing rows of a chunk to their groups in of.
func (a *callFeed) add(to accumulator, call plan.AggCall, c *chunk, of []int32) {
	args := &a.args
	args.n, args.cols = c.n, args.cols[:0]
	for _, col := range [...]int{call.Arg, call.Extra} {
		if col >= 0 {
			args.cols = append(args.cols, c.cols[col])
		}
	}
	if call.Func == plan.SingleValue { // a NULL counts as a row too
		to.add(args.cols, of)
	} else if sel := a.contributing(c, call.Filter, args.cols); len(sel) == c.n {
		to.add(args.cols, of)
	} else if len(sel) > 0 {
		a.of = pick(a.of, of, sel)
		to.add(a.some.of(args, sel).cols, a.of)
	}
}

// contributing returns the rows that pass the column filter, unless that is -1, and have no NULL
// argument.
func (a *callFeed) contributing(c *chunk, filter int, args []column) []int32 {
	if filter < 0 && !slices.ContainsFunc(args, func(c column) bool { return c.vec.Nulls != nil }) {
		return identity[:c.n]
	}
	a.sel = operator.Resize(a.sel, c.n)
	sel := a.sel
	if copy(sel, identity); filter >= 0 {
		n, col := 0, c.cols[filter]
		for i, at := range col.rows(c.n) {
			sel[n], n = int32(i), n+int(col.vec.Ints[at]&1)
		}
		sel = sel[:n]
	}
	for _, col := range args {
		sel = notNull(col, sel)
	}
	return sel
}

// canonical returns the form in which a grouping column shows equal values.
func canonical(v *value.Vec) *value.Vec {
	if v.Type.Variable() {
		return operator.CanonicalVec(v, v.Len())
	}
	return v
}
