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

// totals is what a call keeps of its groups.
type totals interface {
	// grow makes room for so many groups.
	grow(groups int)
	// add adds rows whose arguments are not NULL, each to its group.
	add(args []column, of []int32)
	result(group int) (value.Datum, *value.Error)
	// size is its memory beyond groupBytes for each group.
	size() int64
}

func newTotals(c plan.AggCall, in []value.Type) totals {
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
			t.flip = -1 // the least has the greatest complement
		}
		return t
	case extreme:
		return &extremes{greatest: c.Func == plan.Max, kept: value.NewVec(in[c.Arg], 0)}
	}
	return &additive{call: compile.AggCall(c), in: in}
}

// grown is s with n elements, of which the new ones are fresh.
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

// sums is sum and avg of integers.
type sums struct {
	call plan.AggCall
	of   []sum
	buf  []int64
}

// sum has 128 bits, which no number of rows fills.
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
		s := all[0] // in registers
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

// intExtremes is min and max of integers and times.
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

// extremes is min and max of other types.
type extremes struct {
	greatest bool
	kept     *value.Vec // values that are, or were, the best of a group
	best     []int32    // per group: a row of kept, or absent
}

func (t *extremes) grow(groups int) { t.best = grown(t.best, groups, absent) }
func (t *extremes) size() int64     { return sizeOf(t.kept) }

func (t *extremes) add(args []column, of []int32) {
	v := args[0].vec
	for i, g := range of {
		at := args[0].row(i)
		if best := int(t.best[g]); best != absent {
			c := v.CompareAt(at, t.kept, best)
			giveUpIf(c == 0 && !v.Identical(at, t.kept, best)) // 1.0 or 1.00: the circuit says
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

// singles is the value of a scalar subquery, which may be NULL.
type singles struct{ extremes }

func (t *singles) add(args []column, of []int32) {
	for i, g := range of {
		giveUpIf(t.best[g] != absent) // a second row is an error
		t.best[g] = int32(t.kept.Len())
		t.kept.AppendFrom(args[0].vec, args[0].row(i))
	}
}

// additive is every other additive call, by the states of package agg. These cannot grow: when
// one is full, a larger one takes the rows that follow, and a result adds them all up.
type additive struct {
	call   agg.Call
	in     []value.Type
	states []agg.Linear
	rooms  []int // the groups of each
	buf    []byte
}

// additiveBytes is about what such a state has for a group.
const additiveBytes = 64

func (t *additive) grow(groups int) {
	if n := len(t.rooms); n == 0 || t.rooms[n-1] < groups {
		state, room := agg.NewLinear(t.call, t.in), groups+groups/2
		state.Reset(room)
		t.states, t.rooms = append(t.states, state), append(t.rooms, room)
	}
}

func (t *additive) size() (n int64) {
	for _, room := range t.rooms {
		n += additiveBytes * int64(room)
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
		case g >= t.rooms[i]:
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
