package windowfunc

import (
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

var errFrameOffset = value.Errorf("22013", "frame offset must not be negative")

// checkFrame returns the error with which every row fails if an offset is negative.
func checkFrame(f *plan.Frame) *value.Error {
	for _, b := range [...]plan.Bound{f.Start, f.End} {
		if !b.Offset.IsNull() && negative(b.Offset) {
			return errFrameOffset
		}
	}
	return nil
}

func negative(d value.Datum) bool {
	switch d.Kind.Class() {
	case value.ClassDecimal:
		return d.D.Sign() < 0 || d.D.IsNaN()
	case value.ClassFloat:
		return !(d.F >= 0)
	case value.ClassInterval:
		return d.V.Span().Sign() < 0
	}
	return d.I < 0
}

// units are the single rows of a region in their order, every copy of a row on its own.
type units struct {
	entry []int32 // per unit: entry of the region
	group []int32 // per unit: group of peers
	start []int32 // per group: its first unit; one more at the end
}

func (u *units) len() int { return len(u.entry) }

// frame returns the units s <= k < e that unit i sees, before exclusion; s >= e: none. order gives
// the value of the ORDER BY column of a unit, for RANGE with an offset.
func (u *units) frame(
	f *plan.Frame, key rangeKey, i int, order func(unit int) value.Datum,
) (s, e int) {
	e = u.len()
	if f.Start.Kind != plan.UnboundedPreceding {
		s = u.edge(f.Mode, f.Start, key, i, order, false)
	}
	if f.End.Kind != plan.UnboundedFollowing {
		e = u.edge(f.Mode, f.End, key, i, order, true)
	}
	return s, e
}

// edge returns the first unit of a frame, or, with end, the first behind it.
func (u *units) edge(mode plan.FrameMode, b plan.Bound, key rangeKey, i int,
	order func(unit int) value.Datum, end bool,
) int {
	groups := len(u.start) - 1
	switch {
	case mode == plan.FrameRows:
		return edgeAt(moved(i, b, u.len()), u.len(), end)
	case mode == plan.FrameGroups || b.Kind == plan.CurrentRow:
		return int(u.start[edgeAt(moved(int(u.group[i]), b, groups), groups, end)])
	}
	base := order(i)
	if base.IsNull() { // an offset from NULL leads to its peers
		return int(u.start[edgeAt(int(u.group[i]), groups, end)])
	}
	lo, hi := 0, groups
	for lo < hi {
		mid := (lo + hi) / 2
		if u.beyond(order(int(u.start[mid])), base, b, key, end) {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return int(u.start[lo])
}

// edgeAt returns where a frame starts that begins with position t of n, or where one ends that has
// t as its last; -1 and n lie outside.
func edgeAt(t, n int, end bool) int {
	if end {
		return min(t+1, n)
	}
	return max(t, 0)
}

// moved returns position i of n moved by the offset of a bound, -1 or n for any beyond.
func moved(i int, b plan.Bound, n int) int {
	by := b.Offset.I
	switch {
	case b.Kind == plan.Preceding && by > int64(i):
		return -1
	case b.Kind == plan.Preceding:
		return i - int(by)
	case b.Kind == plan.Following && by >= int64(n-i):
		return n
	case b.Kind == plan.Following:
		return i + int(by)
	}
	return i
}

// beyond reports whether a value lies at or behind the start that a RANGE bound makes from base,
// or, with end, behind the end.
func (u *units) beyond(v, base value.Datum, b plan.Bound, key rangeKey, end bool) bool {
	if v.IsNull() {
		return !key.NullsFirst
	}
	key.wide = b.Wide
	c := key.compareShifted(v, base, b.Offset, b.Kind == plan.Following)
	return c > 0 || c == 0 && !end
}

// rangeKey is the sort key of a RANGE frame.
type rangeKey struct {
	OrderKey
	// overflows is set in the writes and views of protocol versions 1 and 2, where dates beyond the
	// range of timestamps wrap around.
	overflows bool
	wide      bool // see plan.Bound
}

func (w *overWalk) rangeKey() rangeKey {
	if len(w.o.spec.Keys) == 0 {
		return rangeKey{}
	}
	return rangeKey{OrderKey: w.o.spec.Keys[0], overflows: w.ctx.Env.Limits == fn.LimitsV2}
}

// compareShifted compares v, in the direction of an order, with base moved by an offset of at
// least 0 forward or backward in that direction. A sum beyond the range of its type is beyond
// every value.
func (k rangeKey) compareShifted(v, base, off value.Datum, forward bool) int {
	add := forward != k.Desc
	c := 0
	switch v.Kind.Class() {
	case value.ClassDecimal:
		c = compareDecimal(v.D, base.D, off.D, add, k.wide)
	case value.ClassFloat:
		c = compareFloat(v.F, base.F, off.F, add)
	case value.ClassInterval:
		c = compareInterval(v.V, base.V, off.V, add)
	default:
		if v.Kind == value.Date && !k.overflows {
			c = compareDate(v, base, off.V, add)
		} else {
			c = compareInts(v, base, off, add)
		}
	}
	if k.Desc {
		return -c
	}
	return c
}

// over is the answer when base moved by an offset has left the range of its type.
func over(add bool) int {
	if add {
		return -1
	}
	return 1
}

func compareDecimal(v, base, off value.Decimal, add, wide bool) int {
	if v.IsNaN() || base.IsNaN() { // as for floats
		return v.Cmp(base)
	}
	if !add {
		off = off.Neg()
	}
	plus := value.Decimal.Add38
	if wide {
		plus = value.Decimal.Add
	}
	sum, err := plus(base, off)
	switch {
	case err != nil && v.IsInf() != 0:
		return v.IsInf()
	case err != nil:
		return over(add)
	case sum.IsNaN():
		return 0
	}
	return v.Cmp(sum)
}

// compareFloat is in_range_float8_float8 of PostgreSQL's float.c: NaN is its own only neighbour,
// and an infinity less an infinite offset reaches everything.
func compareFloat(v, base, off float64, add bool) int {
	if v != v || base != base {
		return value.CompareFloat(v, base)
	}
	sum := float64(base + off)
	if !add {
		sum = float64(base - off)
	}
	if sum != sum {
		return 0
	}
	return value.CompareFloat(v, sum)
}

func compareInterval(v, base, off value.IntervalValue, add bool) int {
	move := base.Sub
	if add {
		move = base.Add
	}
	sum, err := move(off)
	if err != nil {
		return over(add)
	}
	return v.Cmp(sum)
}

// compareDate is exact for all dates and offsets. The calendar repeats after 400 years, so whole
// cycles are set aside, and the rest is within the range of timestamps.
func compareDate(v, base value.Datum, off value.IntervalValue, add bool) int {
	if v.Infinite() != 0 || base.Infinite() != 0 {
		return value.Compare(v, base)
	}
	const cycleDays, cycleMonths = 146_097, 4800
	sign := int64(-1)
	if add {
		sign = 1
	}
	rest := base.I % cycleDays
	t, _ := shiftTime(rest*value.MicrosPerDay, value.IntervalValue{Months: off.Months % cycleMonths},
		add)
	days := int64(off.Months/cycleMonths)*cycleDays + int64(off.Days)
	bound := base.I - rest + t/value.MicrosPerDay + sign*days
	return value.MulInt64(v.I-bound, value.MicrosPerDay).Cmp(value.MulInt64(sign, off.Micros))
}

func compareInts(v, base, off value.Datum, add bool) int {
	var sum value.Int128
	at := value.Int128FromInt64(v.I)
	switch {
	case base.Infinite() != 0: // no offset moves it
		sum = value.Int128FromInt64(base.I)
	case off.Kind != value.Interval:
		step := value.Int128FromInt64(off.I)
		if !add {
			step = step.Neg()
		}
		sum = value.Int128FromInt64(base.I).Add(step)
	case v.Kind == value.Time: // only the time part counts, and it does not go around
		step := value.Int128FromInt64(off.V.Micros)
		if !add {
			step = step.Neg()
		}
		sum = value.Int128FromInt64(base.I).Add(step)
	default:
		at = value.Int128FromInt64(instant(v.Kind, v.I))
		t, ok := shiftTime(instant(v.Kind, base.I), off.V, add)
		if !ok {
			return over(add)
		}
		sum = value.Int128FromInt64(t)
	}
	return at.Cmp(sum)
}

// instant is a date or a timestamp in microseconds.
func instant(k value.Kind, v int64) int64 {
	if k == value.Date {
		return v * value.MicrosPerDay
	}
	return v
}

func shiftTime(t int64, by value.IntervalValue, add bool) (int64, bool) {
	move := value.SubInterval
	if add {
		move = value.AddInterval
	}
	t, err := move(t, by)
	return t, err == nil
}
