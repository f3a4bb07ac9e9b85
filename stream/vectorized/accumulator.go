package vectorized

import (
	"math"
	"math/bits"

	"weir/stream/agg"
	"weir/stream/compile"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// accumulator holds the state of one aggregate call for all groups.
type accumulator interface {
	// grow extends the state to the given number of groups.
	grow(groups int)
	// add adds each row to its group in of. No argument is NULL.
	add(args []column, of []int32)
	result(group int) (value.Datum, *value.Error)
	// size returns the memory used in excess of groupBytes per group.
	size() int64
}

func newAccumulator(c plan.AggCall, in []value.Type) accumulator {
	extreme := c.Func == plan.Min || c.Func == plan.Max || c.Func == aggregates.Representative
	switch {
	case c.Func == plan.CountStar || c.Func == plan.Count:
		return &counts{}
	case (c.Func == plan.Sum || c.Func == plan.Avg) && in[c.Arg].Kind.IsInteger():
		return &sums{call: c}
	case c.Func == plan.SingleValue:
		return &singles{extremes{kept: value.NewVec(in[c.Arg], 0)}}
	case extreme && in[c.Arg].Kind.Class() == value.ClassInt:
		t := &intExtremes{kind: c.Type.Kind}
		if c.Func == plan.Min {
			t.flip = -1 // the minimum has the greatest bitwise complement
		}
		return t
	case extreme:
		return &extremes{greatest: c.Func == plan.Max, kept: value.NewVec(in[c.Arg], 0)}
	}
	return &additive{call: compile.AggCall(c), in: in}
}

// grown extends s to n elements, setting the new ones to fresh.
func grown[T any](s []T, n int, fresh T) []T {
	for len(s) < n {
		s = append(s, fresh)
	}
	return s
}

type counts struct{ n []int64 }

func (t *counts) grow(groups int) { t.n = grown(t.n, groups, 0) }
func (t *counts) size() int64     { return 0 }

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

func (t *counts) result(g int) (value.Datum, *value.Error) { return value.NewInt8(t.n[g]), nil }

// sums computes sum and avg of integers.
type sums struct {
	call plan.AggCall
	of   []sum
	buf  []int64
}

// sum is a row count and a 128-bit sum, which cannot overflow.
type sum struct {
	n, hi int64
	lo    uint64
}

func (s sum) plus(x int64) sum {
	lo, carry := bits.Add64(s.lo, uint64(x), 0)
	return sum{s.n + 1, s.hi + x>>63 + int64(carry), lo}
}

func (t *sums) grow(groups int) { t.of = grown(t.of, groups, sum{}) }
func (t *sums) size() int64     { return 0 }

func (t *sums) add(args []column, of []int32) {
	ints, all := args[0].ints(&t.buf)[:len(of)], t.of
	if len(all) == 1 {
		s := all[0] // a local copy stays in registers
		for _, x := range ints {
			s = s.plus(x)
		}
		all[0] = s
		return
	}
	for i, g := range of {
		all[g] = all[g].plus(ints[i])
	}
}

func (t *sums) result(g int) (value.Datum, *value.Error) {
	s := t.of[g]
	total := value.Int256{}.AddMul(value.Int128{Hi: s.hi, Lo: s.lo}, 1)
	return agg.SumResult(t.call.Func, t.call.Type, s.n, total, 0)
}

// intExtremes computes min and max of integers and times.
type intExtremes struct {
	kind value.Kind
	flip int64
	of   []intExtreme
	buf  []int64
}

type intExtreme struct {
	best int64
	set  bool
}

func (t *intExtremes) grow(n int)  { t.of = grown(t.of, n, intExtreme{best: math.MinInt64}) }
func (t *intExtremes) size() int64 { return 0 }

func (t *intExtremes) add(args []column, of []int32) {
	ints, all, flip := args[0].ints(&t.buf)[:len(of)], t.of, t.flip
	for i, g := range of {
		if x := ints[i] ^ flip; x >= all[g].best {
			all[g] = intExtreme{x, true}
		}
	}
}

func (t *intExtremes) result(g int) (value.Datum, *value.Error) {
	if !t.of[g].set {
		return value.NullDatum, nil
	}
	return value.NewInt(t.kind, t.of[g].best^t.flip), nil
}

// extremes computes min and max of other types.
type extremes struct {
	greatest bool
	kept     *value.Vec // current and former extremes of all groups
	best     []int32    // for each group, an index into kept, or absent
}

func (t *extremes) grow(groups int) { t.best = grown(t.best, groups, absent) }
func (t *extremes) size() int64     { return sizeOf(t.kept) }

func (t *extremes) add(args []column, of []int32) {
	v := args[0].vec
	for i, g := range of {
		at := args[0].row(i)
		if best := int(t.best[g]); best != absent {
			c := v.CompareAt(at, t.kept, best)
			declineIf(c == 0 && !v.Identical(at, t.kept, best)) // the circuit chooses between 1.0 and 1.00
			if c == 0 || c > 0 != t.greatest {
				continue
			}
		}
		t.best[g] = int32(t.kept.Len())
		t.kept.AppendFrom(v, at)
	}
	if old := t.kept; old.Len() > 2*len(t.best) {
		t.kept = value.NewVec(old.Type, len(t.best))
		for g, best := range t.best {
			if best != absent {
				t.best[g] = int32(t.kept.Len())
				t.kept.AppendFrom(old, int(best))
			}
		}
	}
}

func (t *extremes) result(g int) (value.Datum, *value.Error) {
	if t.best[g] == absent {
		return value.NullDatum, nil
	}
	return t.kept.Datum(int(t.best[g])), nil
}

// singles computes the value of a scalar subquery, which may be NULL.
type singles struct{ extremes }

func (t *singles) add(args []column, of []int32) {
	for i, g := range of {
		declineIf(t.best[g] != absent) // a second row is an error
		t.best[g] = int32(t.kept.Len())
		t.kept.AppendFrom(args[0].vec, args[0].row(i))
	}
}

// additive computes all other additive aggregates with the states of package agg. Those have a
// fixed capacity, so when one is full, a larger one takes the subsequent rows, and result merges
// them all.
type additive struct {
	call       agg.Call
	in         []value.Type
	states     []agg.Linear
	capacities []int // the number of groups that each state can hold
	buf        []byte
}

// additiveBytes is the approximate size of such a state per group.
const additiveBytes = 64

func (t *additive) grow(groups int) {
	if n := len(t.capacities); n == 0 || t.capacities[n-1] < groups {
		state, capacity := agg.NewLinear(t.call, t.in), groups+groups/2
		state.Reset(capacity)
		t.states, t.capacities = append(t.states, state), append(t.capacities, capacity)
	}
}

func (t *additive) size() (n int64) {
	for _, capacity := range t.capacities {
		n += additiveBytes * int64(capacity)
	}
	return n
}

func (t *additive) add(args []column, of []int32) {
	in := agg.Input{Arg: args[0].flat(), Of: of}
	if len(args) > 1 {
		in.Extra = args[1].flat()
	}
	t.states[len(t.states)-1].Add(&in)
}

func (t *additive) result(g int) (value.Datum, *value.Error) {
	var last agg.Linear
	for i, state := range t.states {
		switch {
		case g >= t.capacities[i]:
			continue
		case last == nil:
			state.Load(nil)
		default:
			t.buf = last.Append(t.buf[:0])
			state.Load(t.buf)
		}
		state.Merge(int32(g))
		last = state
	}
	return last.Result(t.call.Func, t.call.Type)
}
