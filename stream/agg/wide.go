package agg

import (
	"bytes"
	"encoding/binary"
	"math/big"
	"slices"
	"strings"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// The states of sums and variances hold narrow numerics in fixed-size integers, as protocol
// versions 1 to 3 stored them. Wide numerics are kept beside them in Moments. A state without wide
// values is therefore encoded as in those versions.

// Moments is the exact state of sum, avg, variance and stddev over numerics of any width. The zero
// value has no rows. Its integers are never modified, so copies may share them.
type Moments struct {
	counts []scaleCount // ascending, none of 0
	// sum is in units of 10^-scale, and squares in units of 10^(-2 * scale). nil is 0.
	scale        int
	sum, squares *big.Int
}

// scaleCount is the number of values with a display scale, so that a retraction also takes back the
// scale that it brought.
type scaleCount struct {
	scale int
	n     int64
}

// The pseudo-scales under which values that are not finite are counted.
const nanScale, infScale, negInfScale = -1, -2, -3

// wideMark precedes encoded Moments. It is an overlong varint, with which no narrow state begins.
const wideMark = "\x80\x00"

// digitCalls is the price of computing with one byte of a wide numeric, in plain function calls.
const digitCalls = 8

// IsEmpty reports whether m has no rows.
func (m *Moments) IsEmpty() bool { return len(m.counts) == 0 && m.sum == nil && m.squares == nil }

// Size returns the approximate number of digits and counts in m, which is also its size in bytes.
func (m *Moments) Size() int64 {
	n := 16*len(m.counts) + m.scale
	for _, x := range [...]*big.Int{m.sum, m.squares} {
		if x != nil {
			n += x.BitLen() / 3
		}
	}
	return int64(n)
}

// Add adds a value w times. squares is set for a variance.
func (m *Moments) Add(d value.Decimal, w int64, squares bool) {
	switch {
	case d.IsNaN():
		m.count(nanScale, w)
	case d.IsInf() > 0:
		m.count(infScale, w)
	case d.IsInf() < 0:
		m.count(negInfScale, w)
	default:
		x := d.BigInt()
		sum, squared := new(big.Int).Mul(x, big.NewInt(w)), (*big.Int)(nil)
		if squares {
			squared = x.Mul(x, sum)
		}
		m.count(d.DisplayScale(), w)
		m.addSums(d.DisplayScale(), sum, squared)
	}
}

// AddTotal adds n narrow values of one scale, given their sum.
func (m *Moments) AddTotal(scale uint8, n int64, total value.Int256) {
	m.count(int(scale), n)
	m.addSums(int(scale), bigOf(total), nil)
}

// Merge adds all rows of o.
func (m *Moments) Merge(o *Moments) {
	for _, c := range o.counts {
		m.count(c.scale, c.n)
	}
	m.addSums(o.scale, o.sum, o.squares)
}

// Clone returns an independent copy.
func (m *Moments) Clone() *Moments {
	c := *m
	c.counts = slices.Clone(m.counts)
	return &c
}

func (m *Moments) count(scale int, n int64) {
	at, ok := slices.BinarySearchFunc(m.counts, scale,
		func(c scaleCount, scale int) int { return c.scale - scale })
	if !ok {
		m.counts = slices.Insert(m.counts, at, scaleCount{scale: scale})
	}
	if m.counts[at].n += n; m.counts[at].n == 0 {
		m.counts = slices.Delete(m.counts, at, at+1)
	}
}

func (m *Moments) addSums(scale int, sum, squares *big.Int) {
	to := max(m.scale, scale)
	add := func(a, b *big.Int, power int) *big.Int {
		z := shifted(a, power*(to-m.scale))
		if z.Add(z, shifted(b, power*(to-scale))).Sign() == 0 {
			return nil
		}
		return z
	}
	m.sum, m.squares, m.scale = add(m.sum, sum, 1), add(m.squares, squares, 2), to
}

// shifted returns a new integer x * 10^by. If by is negative, that must be exact. x may be nil.
func shifted(x *big.Int, by int) *big.Int {
	switch z := new(big.Int); {
	case x == nil:
		return z
	case by < 0:
		return z.Quo(x, pow10(-by))
	case by > 0:
		return z.Mul(x, pow10(by))
	default:
		return z.Set(x)
	}
}

// Append appends nothing if m is empty. Otherwise it appends wideMark, the counts, and the sums as
// decimal texts at the least scale that holds both, so that equal states give equal bytes.
func (m *Moments) Append(dst []byte) []byte {
	if m.IsEmpty() {
		return dst
	}
	dst = binary.AppendUvarint(append(dst, wideMark...), uint64(len(m.counts)))
	for _, c := range m.counts {
		dst = binary.AppendVarint(binary.AppendVarint(dst, int64(c.scale)), c.n)
	}
	var texts [2]string
	drop := m.scale
	for i, x := range [...]*big.Int{m.sum, m.squares} {
		if x != nil {
			texts[i] = x.Text(10)
			drop = min(drop, (len(texts[i])-len(strings.TrimRight(texts[i], "0")))/(i+1))
		}
	}
	dst = binary.AppendUvarint(dst, uint64(m.scale-drop))
	for i, text := range texts {
		text = text[:max(0, len(text)-drop*(i+1))]
		dst = append(binary.AppendUvarint(dst, uint64(len(text))), text...)
	}
	return dst
}

// Load replaces m by what Append wrote at the front of b, and returns the rest.
func (m *Moments) Load(b []byte) []byte {
	if *m = (Moments{}); !bytes.HasPrefix(b, []byte(wideMark)) {
		return b
	}
	n, b := cutUvarint(b[len(wideMark):])
	m.counts = make([]scaleCount, n)
	for i := range m.counts {
		var scale int64
		scale, b = cutVarint(b)
		m.counts[i].scale = int(scale)
		m.counts[i].n, b = cutVarint(b)
	}
	n, b = cutUvarint(b)
	m.scale = int(n)
	for _, x := range [...]**big.Int{&m.sum, &m.squares} {
		if n, b = cutUvarint(b); n > 0 {
			*x, _ = new(big.Int).SetString(string(b[:n]), 10)
		}
		b = b[n:]
	}
	return b
}

// rows returns the number of values.
func (m *Moments) rows() (n int64) {
	for _, c := range m.counts {
		n += c.n
	}
	return n
}

// Result computes a function exactly, as PostgreSQL does.
func (m *Moments) Result(f aggregates.ID) (value.Datum, *value.Error) {
	n, sample := m.rows(), f == aggregates.StddevSamp || f == aggregates.VarSamp
	if n == 0 || sample && n == 1 {
		return value.Datum{}, nil
	}
	linear := f == aggregates.Sum || f == aggregates.Avg
	if first := m.counts[0].scale; first < 0 {
		if !linear || first == nanScale || len(m.counts) > 1 && m.counts[1].scale < 0 {
			return value.NewDecimal(value.NumericNaN()), nil
		}
		return value.NewDecimal(value.NumericInf(first - infScale)), nil
	}
	scale, count := m.counts[len(m.counts)-1].scale, big.NewInt(n)
	sum := shifted(m.sum, scale-m.scale)
	switch f {
	case aggregates.Sum:
		return numeric(sum, scale)
	case aggregates.Avg:
		at := quotientScale(sum, scale, count)
		return numeric(divide(sum, scale, count, at), at)
	}
	num, den := shifted(m.squares, 2*(scale-m.scale)), big.NewInt(n)
	if num.Mul(num, count).Sub(num, sum.Mul(sum, sum)).Sign() <= 0 {
		return value.NewDecimal(value.Decimal{}), nil
	}
	if sample {
		den.SetInt64(n - 1)
	}
	at := quotientScale(num, 2*scale, den.Mul(den, count))
	variance := divide(num, 2*scale, den, at)
	if f == aggregates.VarPop || f == aggregates.VarSamp {
		return numeric(variance, at)
	}
	return numeric(root(variance, at, at), at)
}

func numeric(coef *big.Int, scale int) (value.Datum, *value.Error) {
	d, err := value.DecimalFromBig(coef, scale)
	if err != nil {
		return value.Datum{}, err
	}
	return value.NewDecimal(d), nil
}

// MayBeRounded reports whether a result that was computed in 38 digits can differ from the exact
// one. A rounded result has all 38 digits or the greatest scale, and a total can overflow 256 bits
// only above a scale of 20.
func MayBeRounded(d *value.Datum, err *value.Error) bool {
	const highOf37Digits = 0x0785EE10D5DA46D9 // the high word of 10^37
	return err == value.ErrNumericRange || d.D.Scale > 20 ||
		d.D.Coef.Hi >= highOf37Digits || d.D.Coef.Hi < -highOf37Digits
}

// ChargeWide charges for computing with the given number of bytes of wide numerics.
func (c *Call) ChargeWide(bytes int64) {
	if bytes > 0 {
		c.charge(digitCalls*bytes, 0)
	}
}

// narrowState is a Linear over integers or narrow numerics.
type narrowState interface {
	Linear
	// addTo adds the state in hand to m.
	addTo(m *Moments)
}

// mixed is a narrowState together with the wide values of each group.
type mixed struct {
	narrowState
	call  Call
	local map[int32]*Moments // nil until there is a wide value
	now   Moments
}

// Reset implements Linear.
func (l *mixed) Reset(groups int) {
	l.narrowState.Reset(groups)
	l.local = nil
}

// Add implements Linear.
func (l *mixed) Add(in *Input) {
	if !in.Arg.HasWideNumeric() {
		l.narrowState.Add(in)
		return
	}
	for i, g := range in.Of {
		if in.takes(i) {
			l.AddRow(in.Arg, nil, i, in.weight(i), g)
		}
	}
}

// AddRow implements Linear.
func (l *mixed) AddRow(arg, _ *value.Vec, i int, w int64, g int32) {
	if arg.Decs == nil || !arg.Decs[i].IsWide() {
		l.narrowState.AddRow(arg, nil, i, w, g)
		return
	}
	m := l.of(g)
	before := m.Size()
	l.call.ChargeWide(before + int64(arg.Decs[i].WideBytes()))
	m.Add(arg.Decs[i], w, states[l.call.Func].costly)
	l.call.charge(0, max(0, m.Size()-before))
}

func (l *mixed) of(g int32) *Moments {
	if l.local[g] == nil {
		if l.local == nil {
			l.local = map[int32]*Moments{}
		}
		l.local[g] = &Moments{}
	}
	return l.local[g]
}

// Load implements Linear.
func (l *mixed) Load(b []byte) []byte {
	if len(b) > 0 && b[0] == wideMark[0] || !l.now.IsEmpty() {
		b = l.now.Load(b)
		l.call.ChargeWide(l.now.Size())
	}
	return l.narrowState.Load(b)
}

// Merge implements Linear.
func (l *mixed) Merge(g int32) {
	if l.narrowState.Merge(g); l.local != nil && l.local[g] != nil {
		l.now.Merge(l.local[g])
	}
}

// AddTo implements Linear.
func (l *mixed) AddTo(g int32) {
	if l.narrowState.AddTo(g); !l.now.IsEmpty() {
		l.of(g).Merge(&l.now)
	}
}

// Append implements Linear.
func (l *mixed) Append(dst []byte) []byte {
	if !l.now.IsEmpty() {
		l.call.ChargeWide(l.now.Size())
		dst = l.now.Append(dst)
	}
	return l.narrowState.Append(dst)
}

// ResultOf computes the call from the state that l has in hand.
func (c *Call) ResultOf(l Linear) (value.Datum, *value.Error) {
	m, ok := l.(*mixed)
	if !ok {
		return l.Result(c.Func, c.Type)
	}
	d, err := m.narrowState.Result(c.Func, c.Type)
	switch {
	case m.now.IsEmpty() && !(c.Wide && MayBeRounded(&d, err)):
		return d, err
	case c.Func == aggregates.Count:
		return value.NewInt8(d.I + m.now.rows()), nil
	}
	all := m.now.Clone()
	m.addTo(all)
	c.ChargeWide(all.Size())
	return all.Result(c.Func)
}

func (l *exact) addTo(m *Moments) { m.AddTotal(l.scale, l.count, l.total) }

// totals and squareSums are the narrow states that keep a part for each scale.
type (
	totals     struct{ grouped[total, *total] }
	squareSums struct{ grouped[squares, *squares] }
)

func (l *totals) addTo(m *Moments) {
	for _, p := range l.now.parts {
		m.AddTotal(p.scale, p.count, p.total)
	}
}

func (l *squareSums) addTo(m *Moments) {
	for i := range l.now.parts {
		p := &l.now.parts[i]
		m.count(int(p.scale), p.count)
		m.addSums(int(p.scale), p.sum.big(), p.squared.big())
	}
}
