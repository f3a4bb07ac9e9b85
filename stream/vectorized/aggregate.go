package vectorized

import (
	"weir/stream/batch"
	"weir/stream/fn/aggregates"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// callSupported reports whether the executor can evaluate an aggregate call.
func callSupported(c plan.AggCall, in []value.Type) bool {
	if c.Func == plan.Min || c.Func == plan.Max || c.Func == plan.SingleValue ||
		c.Func == aggregates.Representative {
		return true
	}
	if c.Func == aggregates.Linreg { // only the circuit accounts for the size of its state
		return false
	}
	// Leave it to the circuit to choose among equal values with different representations.
	return c.Func.Def().Family == aggregates.Additive &&
		!(c.Distinct && c.Arg >= 0 && (c.Extra >= 0 || operator.Variable(in[c.Arg])))
}

// groupBytes is the approximate memory that one call uses per group.
const groupBytes = 24

func (s *execution) aggregate(n *plan.Aggregate) *batch.Batch {
	in := plan.Types(n.Input.Schema())
	keys, held := newDictionary(len(n.GroupBy)), int64(0)
	out := &batch.Batch{AppendOnly: true}
	for _, col := range n.GroupBy {
		out.Cols = append(out.Cols, value.NewVec(in[col], 0))
	}
	calls := make([]*call, len(n.Calls))
	for i, c := range n.Calls {
		calls[i] = newCall(c, in, len(n.GroupBy) > 0)
	}
	s.each(n.Input, func(c *chunk) {
		of := keys.number(c, n.GroupBy)
		for i := 0; out.Len < keys.count(); i++ { // new groups are numbered in order of appearance
			if int(of[i]) < out.Len {
				continue
			}
			for k, col := range n.GroupBy {
				out.Cols[k].AppendFrom(c.cols[col].vec, c.cols[col].row(i))
			}
			out.Len++
		}
		now := keys.size() + out.Size()
		for _, call := range calls {
			call.take(c, of, out.Len)
			now += call.size() + groupBytes*int64(out.Len)
		}
		s.ctx.Held, held = s.ctx.Held+now-held, now
	})
	out.Len = keys.count()
	for i, v := range out.Cols {
		if operator.Variable(v.Type) {
			out.Cols[i] = operator.CanonicalVec(v, out.Len)
		}
	}
	for _, call := range calls {
		v := value.NewVec(call.Type, out.Len)
		call.grow(out.Len)
		for g := range out.Len {
			s.ctx.Tick()
			d, err := call.result(g)
			declineIf(err != nil)
			v.AppendDatum(d)
		}
		out.Cols = append(out.Cols, v)
	}
	s.ctx.Held -= held
	s.hold(out.Cols...)
	return out
}

// call is one aggregate call. It selects the rows that contribute, and passes them to its
// accumulator.
type call struct {
	plan.AggCall
	accumulator
	args chunk
	some selection
	sel  []int32
	of   []int32
	// For DISTINCT: the values seen, and the (group, value) pairs seen.
	distinct, grouped bool
	values, pairs     table
	numbers           []int32
	both              []int64
}

func newCall(c plan.AggCall, in []value.Type, grouped bool) *call {
	return &call{
		AggCall: c, accumulator: newAccumulator(c, in), grouped: grouped,
		distinct: c.Distinct && c.Arg >= 0 && !c.Func.Def().IgnoresDuplicates,
	}
}

func (c *call) size() int64 { return c.values.size() + c.pairs.size() + c.accumulator.size() }

// take adds the rows of a chunk to their groups. of holds the group number of each row.
func (c *call) take(in *chunk, of []int32, groups int) {
	c.grow(groups)
	args, every := &c.args, c.Filter < 0
	args.n, args.cols = in.n, args.cols[:0]
	for _, i := range [...]int{c.Arg, c.Extra} {
		if i >= 0 {
			args.cols, every = append(args.cols, in.cols[i]), every && in.cols[i].vec.Nulls == nil
		}
	}
	if c.Func == plan.SingleValue { // a NULL counts as a row too
		declineIf(c.Filter >= 0 || c.Distinct)
		every = true
	}
	if !every || c.distinct {
		if c.choose(in, of); len(c.sel) == 0 {
			return
		}
		c.of = pick(c.of, of, c.sel)
		args, of = c.some.of(args, c.sel), c.of
	}
	c.add(args.cols, of)
}

// choose sets c.sel to the rows that contribute: those that pass FILTER, have no NULL argument and,
// for DISTINCT, have a value that is new to their group.
func (c *call) choose(in *chunk, of []int32) {
	sel := operator.Resize(c.sel, in.n)
	for i := range sel {
		sel[i] = int32(i)
	}
	if c.Filter >= 0 {
		col, n := in.cols[c.Filter], 0
		for i := range sel {
			if sel[n] = int32(i); col.vec.Ints[col.row(i)] != 0 {
				n++
			}
		}
		sel = sel[:n]
	}
	for _, col := range c.args.cols {
		if col.vec.Nulls == nil {
			continue
		}
		n := 0
		for _, i := range sel {
			if sel[n] = i; !col.vec.Nulls.Get(col.row(int(i))) {
				n++
			}
		}
		sel = sel[:n]
	}
	if c.sel = sel; c.distinct && len(sel) > 0 {
		c.keepNew(of)
	}
}

// keepNew removes from c.sel the rows whose value has already occurred in their group.
func (c *call) keepNew(of []int32) {
	c.numbers, c.of = operator.Resize(c.numbers, len(c.sel)), pick(c.of, of, c.sel)
	next, n := c.values.count, 0
	c.values.column(c.some.of(&c.args, c.sel).cols[0], c.numbers)
	if c.grouped {
		next, c.both = c.pairs.count, paired(c.both, c.of, c.numbers)
		c.pairs.ints(c.both, c.numbers)
	}
	for i, number := range c.numbers {
		if number == next {
			c.sel[n], n, next = c.sel[i], n+1, next+1
		}
	}
	c.sel = c.sel[:n]
}
