package vectorized

import (
	"bytes"
	"math"
	"slices"
	"sync"

	"weir/stream/agg"
	"weir/stream/compile"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// accumulator holds the state of one aggregate call for all groups of a table.
type accumulator interface {
	// grow extends the state to the given number of groups.
	grow(groups int)
	// add adds each row to its group in of. No argument is NULL.
	add(args []column, of []int32)
	// state returns the partial states of the groups lo to hi-1, as columns of stateTypes.
	state(lo, hi int) []*value.Vec
	stateTypes() []value.Type
	// merge adds each partial state to its group in of.
	merge(states []column, of []int32)
	// results appends the results of the groups lo to hi-1. Several workers may call it at once.
	results(to *value.Vec, lo, hi int) *value.Error
	size() int64
}

var int8Type, byteaType = value.Of(value.Int8), value.Of(value.Bytea)

func newAccumulator(c plan.AggCall, in []value.Type) accumulator {
	extreme := c.Func == plan.Min || c.Func == plan.Max || c.Func == aggregates.Representative
	switch {
	case c.Func == plan.CountStar || c.Func == plan.Count:
		return &counts{}
	case (c.Func == plan.Sum || c.Func == plan.Avg) &&
		(in[c.Arg].Kind.IsInteger() || in[c.Arg].Kind == value.Numeric):
		return &sums{call: c}
	case c.Func == plan.SingleValue:
		return &singles{values: extremes{kept: value.NewVec(in[c.Arg], 0)}}
	case extreme && in[c.Arg].Kind.Class() == value.ClassInt:
		t := &intExtremes{t: in[c.Arg]}
		if c.Func == plan.Min {
			t.flip = -1 // the minimum has the greatest bitwise complement
		}
		return t
	case extreme:
		return &extremes{greatest: c.Func == plan.Max, kept: value.NewVec(in[c.Arg], 0)}
	}
	call := compile.AggCall(c)
	return &additive{call: call, linear: agg.NewLinear(call, in)}
}

// grown extends s to n elements, setting the new ones to fresh. It doubles the capacity, since the
// smaller steps of append would copy a large table many times.
func grown[T any](s []T, n int, fresh T) []T {
	if n > cap(s) {
		s = slices.Grow(s, max(n, 2*cap(s))-len(s))
	}
	for len(s) < n {
		s = append(s, fresh)
	}
	return s
}

type counts struct{ n []int64 }

func (t *counts) grow(groups int)          { t.n = grown(t.n, groups, 0) }
func (t *counts) size() int64              { return 8 * int64(cap(t.n)) }
func (t *counts) stateTypes() []value.Type { return []value.Type{int8Type} }

func (t *counts) add(_ []column, of []int32) {
	n := t.n
	if len(n) == 1 {
		n[0] += int64(len(of))
		return
	}
	for _, g := range of {
		n[g]++
	}
}

func (t *counts) state(lo, hi int) []*value.Vec {
	return []*value.Vec{value.NewVecInts(int8Type, t.n[lo:hi], nil)}
}

func (t *counts) merge(states []column, of []int32) {
	for i, g := range of {
		t.n[g] += states[0].vec.Ints[states[0].row(i)]
	}
}

func (t *counts) results(to *value.Vec, lo, hi int) *value.Error {
	for _, n := range t.n[lo:hi] {
		to.AppendInt(n)
	}
	return nil
}

// intExtremes computes min and max of integers and times.
type intExtremes struct {
	t    value.Type
	flip int64
	of   []intExtreme
	buf  []int64
}

type intExtreme struct {
	best int64
	set  bool
}

func (t *intExtremes) grow(n int) { t.of = grown(t.of, n, intExtreme{best: math.MinInt64}) }

func (t *intExtremes) size() int64              { return 16 * int64(cap(t.of)) }
func (t *intExtremes) stateTypes() []value.Type { return []value.Type{t.t} }

func (t *intExtremes) add(args []column, of []int32) {
	ints, all, flip := args[0].ints(&t.buf)[:len(of)], t.of, t.flip
	for i, g := range of {
		if x := ints[i] ^ flip; x >= all[g].best {
			all[g] = intExtreme{x, true}
		}
	}
}

func (t *intExtremes) state(lo, hi int) []*value.Vec { return resultsAsState(t, lo, hi) }

func (t *intExtremes) merge(states []column, of []int32) { addNotNull(t, states[0], of) }

func (t *intExtremes) results(to *value.Vec, lo, hi int) *value.Error {
	for _, e := range t.of[lo:hi] {
		if e.set {
			to.AppendInt(e.best ^ t.flip)
		} else {
			to.AppendNull()
		}
	}
	return nil
}

// resultsAsState is the state of an accumulator whose results cannot fail and can be added again.
func resultsAsState(a accumulator, lo, hi int) []*value.Vec {
	v := value.NewVec(a.stateTypes()[0], hi-lo)
	_ = a.results(v, lo, hi)
	return []*value.Vec{v}
}

// addNotNull merges such a state.
func addNotNull(a accumulator, state column, of []int32) {
	sel := notNull(state, slices.Clone(identity[:len(of)]))
	a.add([]column{state.narrow(len(of), sel, new([]int32))}, pick(nil, of, sel))
}

// extremes computes min and max of other types. Like the circuit, it orders equal values, such as
// 1.0 and 1.00, by their row encoding.
type extremes struct {
	greatest bool
	kept     *value.Vec // current and former extremes of all groups
	best     []int32    // for each group, an index into kept, or absent
}

func (t *extremes) grow(groups int)          { t.best = grown(t.best, groups, absent) }
func (t *extremes) size() int64              { return sizeOf(t.kept) + 4*int64(cap(t.best)) }
func (t *extremes) stateTypes() []value.Type { return []value.Type{t.kept.Type} }

func (t *extremes) add(args []column, of []int32) {
	v := args[0].vec
	for i, g := range of {
		at := args[0].row(i)
		if best := int(t.best[g]); best != absent {
			c := compareAt(v, at, t.kept, best)
			if c == 0 && !v.Identical(at, t.kept, best) {
				c = bytes.Compare(row.AppendRow(nil, []*value.Vec{v}, at),
					row.AppendRow(nil, []*value.Vec{t.kept}, best))
			}
			if c == 0 || c > 0 != t.greatest {
				continue
			}
		}
		t.set(g, v, at)
	}
	if old := t.kept; old.Len() > 2*len(t.best) {
		t.kept = value.NewVec(old.Type, len(t.best))
		for g, best := range t.best {
			if best != absent {
				t.set(int32(g), old, int(best))
			}
		}
	}
}

func (t *extremes) set(g int32, v *value.Vec, at int) {
	t.best[g] = int32(t.kept.Len())
	t.kept.AppendFrom(v, at)
}

func (t *extremes) state(lo, hi int) []*value.Vec { return resultsAsState(t, lo, hi) }

func (t *extremes) merge(states []column, of []int32) { addNotNull(t, states[0], of) }

func (t *extremes) results(to *value.Vec, lo, hi int) *value.Error {
	for _, best := range t.best[lo:hi] {
		if best == absent {
			to.AppendNull()
		} else {
			to.AppendFrom(t.kept, int(best))
		}
	}
	return nil
}

// singles computes the value of a scalar subquery, which may be NULL.
type singles struct {
	rows   counts
	values extremes
}

func (t *singles) size() int64 { return t.rows.size() + t.values.size() }

func (t *singles) grow(groups int) {
	t.rows.grow(groups)
	t.values.grow(groups)
}

func (t *singles) add(args []column, of []int32) {
	t.rows.add(nil, of)
	addNotNull(&t.values, args[0], of)
}

func (t *singles) stateTypes() []value.Type { return []value.Type{int8Type, t.values.kept.Type} }

func (t *singles) state(lo, hi int) []*value.Vec {
	return append(t.rows.state(lo, hi), t.values.state(lo, hi)...)
}

func (t *singles) merge(states []column, of []int32) {
	t.rows.merge(states, of)
	t.values.merge(states[1:], of)
}

func (t *singles) results(to *value.Vec, lo, hi int) *value.Error {
	if slices.Max(t.rows.n[lo:hi]) > 1 {
		return agg.ErrManyRows
	}
	return t.values.results(to, lo, hi)
}

// additive computes all other additive aggregates with the states of package agg.
type additive struct {
	call   agg.Call
	linear agg.Linear
	groups int
	wide   int64 // bytes of wide numerics in the states, at most
	bufs   [2]*value.Vec
	mu     sync.Mutex // guards the group that linear has in hand
}

// additiveBytes is the approximate size of such a state per group.
const additiveBytes = 160

func (t *additive) size() int64 {
	const widest = 6 * value.MaxNumericDigits // a sum and its square
	return additiveBytes*int64(t.groups) + min(t.wide, widest*int64(t.groups))
}

func (t *additive) stateTypes() []value.Type { return []value.Type{byteaType} }

func (t *additive) grow(groups int) {
	t.linear.Grow(groups)
	t.groups = groups
}

func (t *additive) add(args []column, of []int32) {
	in := agg.Input{Arg: args[0].flat(&t.bufs[0]), Of: of}
	if len(args) > 1 {
		in.Extra = args[1].flat(&t.bufs[1])
	}
	t.linear.Add(&in)
	t.wide += 3 * int64(in.Arg.WideBytes())
}

func (t *additive) state(lo, hi int) []*value.Vec {
	v := value.NewVec(byteaType, hi-lo)
	for g := lo; g < hi; g++ {
		t.linear.Load(nil)
		t.linear.Merge(int32(g))
		v.Bytes = t.linear.Append(v.Bytes)
		v.EndBytes()
	}
	return []*value.Vec{v}
}

func (t *additive) merge(states []column, of []int32) {
	for i, g := range of {
		state := states[0].vec.Text(states[0].row(i))
		if t.linear.Load(state); len(state) > additiveBytes {
			t.wide += int64(len(state))
		}
		t.linear.AddTo(g)
	}
}

func (t *additive) results(to *value.Vec, lo, hi int) *value.Error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for g := lo; g < hi; g++ {
		t.linear.Load(nil)
		t.linear.Merge(int32(g))
		d, err := t.call.ResultOf(t.linear)
		if err != nil {
			return err
		}
		to.AppendDatum(d)
	}
	return nil
}
