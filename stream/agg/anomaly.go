package agg

import (
	"encoding/binary"
	"math"
	"math/big"

	"weir/internal/invariant"
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var _ = foldWith(scoreLast, aggregates.Anomaly)

func scoreLast(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	b, last := NewBaseline(c), -1
	for i, w := range weights {
		if w > 0 {
			b.add(cols[0].Floats[i], w)
			last = i
		}
	}
	if last < 0 {
		return value.Datum{}, nil
	}
	b.add(cols[0].Floats[last], -1)
	return b.score(cols[0].Floats[last]), nil
}

// Baseline holds the exact moments of the values against which anomaly scores a row.
type Baseline struct {
	call       Call
	count, odd int64 // odd: values that are not finite
	x, xx      limbs
}

// NewBaseline returns an empty Baseline.
func NewBaseline(c Call) *Baseline { return &Baseline{call: c} }

// Reset takes all rows out.
func (b *Baseline) Reset() {
	b.count, b.odd = 0, 0
	b.x.reset()
	b.xx.reset()
}

func (b *Baseline) takes(cols []*value.Vec, i int) bool {
	c := &b.call
	return !cols[c.Arg].IsNull(i) && (c.Filter < 0 || cols[c.Filter].Ints[i] != 0)
}

// Add adds row i of cols.
func (b *Baseline) Add(cols []*value.Vec, i int) {
	if b.takes(cols, i) {
		b.add(cols[b.call.Arg].Floats[i], 1)
	}
}

// Remove takes a row out that is in; it always can.
func (b *Baseline) Remove(cols []*value.Vec, i int) bool {
	if b.takes(cols, i) {
		b.add(cols[b.call.Arg].Floats[i], -1)
	}
	return true
}

func (b *Baseline) add(x float64, w int64) {
	b.call.chargeRows(1)
	b.count += w
	if !finite(x) {
		b.odd += w
		return
	}
	b.x.addFloat(x, w)
	b.xx.addFloats(x, x, w)
}

// Result must not be called: a baseline has a result only for a row. See Score.
func (b *Baseline) Result() (value.Datum, *value.Error) {
	invariant.Check(false, "anomaly has no row to score")
	return value.Datum{}, nil
}

// Score returns the z-score of row i against the other rows. included says whether the row has been
// added.
func (b *Baseline) Score(cols []*value.Vec, i int, included bool) value.Datum {
	if !b.takes(cols, i) {
		return value.Datum{}
	}
	x := cols[b.call.Arg].Floats[i]
	if !included {
		return b.score(x)
	}
	b.add(x, -1)
	z := b.score(x)
	b.add(x, 1)
	return z
}

// score computes z² = (n*x - sum(x))² * (n-1) / (n * (n*sum(x²) - sum(x)²)) exactly, and rounds it
// once before the root.
func (b *Baseline) score(x float64) value.Datum {
	b.call.chargeResults(1)
	if b.count < 2 {
		return value.Datum{}
	}
	if b.odd != 0 || !finite(x) {
		return float8(math.NaN())
	}
	var scaled limbs
	scaled.addFloat(x, b.count)
	off := scaled.big()
	sign := off.Sub(off, b.x.big()).Sign()
	if sign == 0 {
		return float8(0)
	}
	if below := spread(b.count, &b.x, &b.x, &b.xx); below.Sign() != 0 {
		off.Mul(off.Mul(off, off), big.NewInt(b.count-1))
		below.Mul(below, big.NewInt(b.count))
		half := (off.BitLen() - below.BitLen()) / 2 // z² can be out of range where z is not
		square, _ := ratio(off, -2*half, below)
		return float8(math.Copysign(math.Ldexp(math.Sqrt(square), half), float64(sign)))
	}
	return float8(math.Inf(sign))
}

// Append encodes the moments; equal multisets of rows give equal bytes.
func (b *Baseline) Append(dst []byte) []byte {
	dst = binary.AppendVarint(binary.AppendVarint(dst, b.count), b.odd)
	return b.xx.append(b.x.append(dst))
}

// Load replaces the moments by what Append wrote at the front of src, and returns the rest.
func (b *Baseline) Load(src []byte) []byte {
	b.count, src = cutVarint(src)
	b.odd, src = cutVarint(src)
	return b.xx.load(b.x.load(src))
}
