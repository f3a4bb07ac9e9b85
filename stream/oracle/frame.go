package oracle

import (
	"math"

	"weir/stream/plan"
	"weir/stream/value"
)

// bounds returns the rows lo <= k < hi of the frame of row i, before exclusion.
func (p *partition) bounds(f plan.Frame, i int) (lo, hi int) {
	lo = search(len(p.rows), func(k int) bool { return p.side(f, f.Start, i, k) >= 0 })
	hi = search(len(p.rows), func(k int) bool { return p.side(f, f.End, i, k) > 0 })
	return lo, max(lo, hi)
}

func negativeOffset(b plan.Bound) bool {
	d := b.Offset
	return d.I < 0 || d.F < 0 || d.D.Sign() < 0 || d.D.IsNaN() || d.V.Span().Sign() < 0
}

// inFrame reports whether row i sees row k.
func (p *partition) inFrame(f plan.Frame, i, k int) bool {
	peer := p.group[i] == p.group[k]
	switch {
	case f.Exclude == plan.ExcludeRow && k == i,
		f.Exclude == plan.ExcludeGroup && peer,
		f.Exclude == plan.ExcludeTies && peer && k != i:
		return false
	}
	return p.side(f, f.Start, i, k) >= 0 && p.side(f, f.End, i, k) <= 0
}

// side says where row k lies against a bound of the frame of row i: before, at or behind it.
func (p *partition) side(f plan.Frame, b plan.Bound, i, k int) int {
	switch {
	case b.Kind == plan.UnboundedPreceding:
		return 1
	case b.Kind == plan.UnboundedFollowing:
		return -1
	case f.Mode == plan.FrameRows:
		return distance(int64(k-i), b)
	case f.Mode == plan.FrameGroups || b.Kind == plan.CurrentRow:
		return distance(int64(p.group[k]-p.group[i]), b)
	}
	return p.rangeSide(b, p.rows[i], p.rows[k])
}

// distance compares how many rows or groups away something is with a bound.
func distance(d int64, b plan.Bound) int {
	at := b.Offset.I
	if b.Kind == plan.Preceding {
		at = -at
	}
	switch {
	case d < at:
		return -1
	case d > at:
		return 1
	}
	return 0
}

// rangeSide compares the value of a row with the current row's moved by the offset.
func (p *partition) rangeSide(b plan.Bound, current, r []value.Datum) int {
	k := p.n.Keys[0]
	base, v := current[k.Col], r[k.Col]
	if base.IsNull() || v.IsNull() {
		return value.CompareNulls(v, base, k.NullsFirst)
	}
	plus := (b.Kind == plan.Following) != k.Desc
	c := 0
	if base.Infinite() != 0 {
		c = value.Compare(v, base)
	} else if base.Kind == value.Date {
		c = compareDate(v, base.I, b.Offset.V, plus)
	} else if bound, beyond := shiftedValue(base, b, plus); beyond && v.D.IsFinite() {
		c = map[bool]int{true: -1, false: 1}[plus]
	} else if beyond {
		c = v.D.Sign()
	} else if isNaN(bound) && !isNaN(base) {
		if isNaN(v) { // an infinite offset from an infinity reaches everything else
			c = 1
		}
	} else {
		c = compareWide(v, bound)
	}
	if k.Desc {
		return -c
	}
	return c
}

func isNaN(d value.Datum) bool { return math.IsNaN(d.F) || d.D.IsNaN() }

// compareDate compares a date with a finite one plus or minus an offset. Dates go beyond the range
// of timestamps.
func compareDate(v value.Datum, base int64, off value.IntervalValue, plus bool) int {
	if v.Infinite() != 0 {
		return v.Infinite()
	}
	sign := int64(-1)
	if plus {
		sign = 1
	}
	year, month, day := value.CivilFromDays(base)
	months := year*12 + int64(month-1) + sign*int64(off.Months)
	month = int(months%12+12)%12 + 1
	year = (months - int64(month-1)) / 12
	bound := value.DaysFromCivil(year, month, min(day, value.DaysInMonth(year, month)))
	days := v.I - bound - sign*int64(off.Days)
	return value.MulInt64(days, value.MicrosPerDay).Cmp(value.MulInt64(sign, off.Micros))
}

// compareWide compares numbers that need not be of one kind.
func compareWide(v, bound value.Datum) int {
	if v.Kind.IsInteger() && bound.Kind == value.Numeric {
		return value.DecimalFromInt64(v.I).Cmp(bound.D)
	}
	bound.Kind = v.Kind
	return value.Compare(v, bound)
}

// shiftedValue is base plus or minus an offset; beyond: it has left the range of its type.
func shiftedValue(base value.Datum, b plan.Bound, plus bool) (d value.Datum, beyond bool) {
	var err *value.Error
	off := b.Offset
	switch {
	case base.Kind.IsInteger():
		x, y := value.DecimalFromInt64(base.I), value.DecimalFromInt64(off.I)
		d.D, err = x.Add(signed(y, plus))
		d.Kind = value.Numeric
	case base.Kind == value.Numeric && b.Wide:
		d.D, err = base.D.Add(signed(off.D, plus))
		d.Kind = value.Numeric
	case base.Kind == value.Numeric:
		d.D, err = base.D.Add38(signed(off.D, plus))
		d.Kind = value.Numeric
	case base.Kind == value.Float4 || base.Kind == value.Float8:
		by := off.F
		if !plus {
			by = -by
		}
		return value.NewFloat(value.Float8, float64(base.F+by)), false
	case base.Kind == value.Interval:
		d.Kind = value.Interval
		if d.V, err = base.V.Sub(off.V); plus {
			d.V, err = base.V.Add(off.V)
		}
	case base.Kind == value.Time:
		by := off.V.Micros
		if !plus {
			by = -by
		}
		d = value.NewInt(value.Time, base.I+by)
	default:
		d.Kind = value.Timestamp
		if d.I, err = value.SubInterval(base.I, off.V); plus {
			d.I, err = value.AddInterval(base.I, off.V)
		}
	}
	return d, err != nil
}

func signed(d value.Decimal, plus bool) value.Decimal {
	if plus {
		return d
	}
	return d.Neg()
}
