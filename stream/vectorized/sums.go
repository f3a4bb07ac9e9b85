package vectorized

import (
	"encoding/binary"
	"math/bits"

	"weir/stream/agg"
	"weir/stream/plan"
	"weir/stream/value"
)

// sums computes sum and avg of integers and numerics. Nearly all values have one scale and fit in
// 64 bits. The others are summed separately for each scale.
type sums struct {
	call   plan.AggCall
	of     []sum
	scale  uint8 // of the values in of
	scaled bool  // scale has been chosen
	others [][]wideSum
	wide   int // number of elements in others
	buf    []int64

	moments     map[int32]*agg.Moments // the wide numerics of each group that has some
	momentBytes int64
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

func (s sum) widen(scale uint8) wideSum {
	return wideSum{scale, s.n, value.Int256FromInt128(value.Int128{Hi: s.hi, Lo: s.lo})}
}

// wideSum is the count and the sum of values with one scale.
type wideSum struct {
	scale uint8
	n     int64
	total value.Int256
}

// wideSumBytes is the size of an encoded wideSum.
const wideSumBytes = 1 + 8 + 32

func (t *sums) grow(groups int) { t.of = grown(t.of, groups, sum{}) }

func (t *sums) size() int64 {
	return int64(24*(cap(t.of)+cap(t.others))+48*t.wide) + t.momentBytes
}

// addMoments changes the wide numerics of a group.
func (t *sums) addMoments(g int32, add func(*agg.Moments)) {
	const emptyBytes = 160
	if t.moments == nil {
		t.moments = map[int32]*agg.Moments{}
	}
	m := t.moments[g]
	if m == nil {
		m, t.momentBytes = &agg.Moments{}, t.momentBytes+emptyBytes
		t.moments[g] = m
	}
	before := m.Size()
	add(m)
	t.momentBytes += m.Size() - before
}

func (t *sums) add(args []column, of []int32) {
	if args[0].vec.Type.Kind == value.Numeric {
		t.addDecimals(args[0], of)
		return
	}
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

// takes reports whether values of a scale are summed in t.of. The first scale is.
func (t *sums) takes(scale uint8) bool {
	if !t.scaled {
		t.scale, t.scaled = scale, true
	}
	return scale == t.scale
}

func (t *sums) addDecimals(col column, of []int32) {
	if len(t.of) <= fewGroups && len(of) >= fewGroups && t.addSmall(col, of) {
		return
	}
	decs, all := col.vec.Decs, t.of
	for i, at := range col.rows(len(of))[:len(of)] {
		d := &decs[at]
		switch x := int64(d.Coef.Lo); {
		case d.Coef.Hi == x>>63 && t.takes(d.Scale):
			all[of[i]] = all[of[i]].plus(x)
		case d.IsWide():
			t.addMoments(of[i], func(m *agg.Moments) { m.Add(*d, 1, false) })
		default:
			t.addWide(of[i], wideSum{d.Scale, 1, value.Int256FromInt128(d.Coef)})
		}
	}
}

// fewGroups is the number of groups up to which a chunk is summed on its own.
const fewGroups = 64

// addSmall is addDecimals for few groups. It keeps the count and the sum of a group in one word,
// and returns false, without effect, unless all values are small enough for that and have one
// scale.
func (t *sums) addSmall(col column, of []int32) bool {
	const countBits, valueBits = 12, 39 // a chunk has fewer than 2^12 rows
	var words [fewGroups]int64
	decs, odd := col.vec.Decs, int64(0)
	scale := decs[col.row(0)].Scale
	for i, at := range col.rows(len(of))[:len(of)] {
		d := &decs[at]
		x := int64(d.Coef.Lo)
		odd |= (d.Coef.Hi ^ x>>valueBits) | (d.Coef.Hi ^ x>>63) | int64(d.Scale^scale)
		words[uint32(of[i])%fewGroups] += x<<countBits + 1
	}
	if odd != 0 || !t.takes(scale) {
		return false
	}
	for g, w := range words[:len(t.of)] {
		t.of[g] = t.of[g].plus(w >> countBits)
		t.of[g].n += w&(1<<countBits-1) - 1
	}
	return true
}

func (t *sums) addWide(g int32, w wideSum) {
	t.others = grown(t.others, len(t.of), nil)
	for i := range t.others[g] {
		if o := &t.others[g][i]; o.scale == w.scale {
			o.n, o.total = o.n+w.n, o.total.Add(w.total)
			return
		}
	}
	t.others[g] = append(t.others[g], w)
	t.wide++
}

func (t *sums) othersOf(g int) []wideSum {
	if g < len(t.others) {
		return t.others[g]
	}
	return nil
}

func (t *sums) stateTypes() []value.Type {
	return []value.Type{int8Type, int8Type, int8Type, int8Type, byteaType}
}

// state returns the count, the two words and the scale of each sum, and the encoded other sums.
func (t *sums) state(lo, hi int) (cols []*value.Vec) {
	for range 4 {
		cols = append(cols, value.NewVecLen(int8Type, hi-lo))
	}
	rest := value.NewVec(byteaType, 0)
	for i, s := range t.of[lo:hi] {
		cols[0].Ints[i], cols[1].Ints[i], cols[2].Ints[i] = s.n, s.hi, int64(s.lo)
		cols[3].Ints[i] = int64(t.scale)
		if m := t.moments[int32(lo+i)]; m != nil {
			rest.Bytes = m.Append(rest.Bytes)
		}
		for _, w := range t.othersOf(lo + i) {
			rest.Bytes = binary.LittleEndian.AppendUint64(append(rest.Bytes, w.scale), uint64(w.n))
			for _, word := range w.total {
				rest.Bytes = binary.LittleEndian.AppendUint64(rest.Bytes, word)
			}
		}
		rest.EndBytes()
	}
	return append(cols, rest)
}

func (t *sums) merge(states []column, of []int32) {
	for i, g := range of {
		word := func(k int) int64 { return states[k].vec.Ints[states[k].row(i)] }
		switch s, scale := (sum{word(0), word(1), uint64(word(2))}), uint8(word(3)); {
		case s.n == 0:
		case t.takes(scale):
			to := &t.of[g]
			lo, carry := bits.Add64(to.lo, s.lo, 0)
			*to = sum{to.n + s.n, to.hi + s.hi + int64(carry), lo}
		default:
			t.addWide(g, s.widen(scale))
		}
		b := states[4].vec.Text(states[4].row(i))
		if len(b) > 0 {
			var wide agg.Moments
			if b = wide.Load(b); !wide.IsEmpty() {
				t.addMoments(g, func(m *agg.Moments) { m.Merge(&wide) })
			}
		}
		for ; len(b) > 0; b = b[wideSumBytes:] {
			w := wideSum{scale: b[0], n: int64(binary.LittleEndian.Uint64(b[1:]))}
			for k := range w.total {
				w.total[k] = binary.LittleEndian.Uint64(b[9+8*k:])
			}
			t.addWide(g, w)
		}
	}
}

func (t *sums) results(to *value.Vec, lo, hi int) *value.Error {
	plain := t.call.Func == plan.Sum && t.call.Type.Kind == value.Numeric
	for g := lo; g < hi; g++ {
		s, others := t.of[g], t.othersOf(g)
		if plain && others == nil && t.moments == nil && s.n > 0 && s.hi == int64(s.lo)>>63 {
			to.AppendDecimal(value.Decimal{Coef: value.Int128{Hi: s.hi, Lo: s.lo}, Scale: t.scale})
			continue
		}
		d, err := t.result(s.widen(t.scale), others, t.moments[int32(g)])
		if err != nil {
			return err
		}
		to.AppendDatum(d)
	}
	return nil
}

// result computes the call for a group. wide may be nil.
func (t *sums) result(first wideSum, others []wideSum, wide *agg.Moments) (
	d value.Datum, err *value.Error,
) {
	all, ok := first, true
	if others != nil {
		all, ok = total(append([]wideSum{first}, others...))
	}
	if err = value.ErrNumericRange; ok {
		d, err = agg.SumResult(t.call.Func, t.call.Type, all.n, all.total, int(all.scale))
	}
	if wide == nil && !(t.call.Wide && agg.MayBeRounded(&d, err)) {
		return d, err
	}
	var exact agg.Moments
	if wide != nil {
		exact.Merge(wide)
	}
	for _, p := range append([]wideSum{first}, others...) {
		exact.AddTotal(p.scale, p.n, p.total)
	}
	return exact.Result(t.call.Func)
}

// total adds sums at the greatest scale that occurs. ok is false if that overflows.
func total(parts []wideSum) (all wideSum, ok bool) {
	for _, p := range parts {
		if p.n > 0 {
			all.scale = max(all.scale, p.scale)
		}
	}
	for _, p := range parts {
		if p.n == 0 {
			continue
		}
		up, fits := p.total.MulPow10(int(all.scale - p.scale))
		if !fits {
			return all, false
		}
		all.n, all.total = all.n+p.n, all.total.Add(up)
	}
	return all, true
}
