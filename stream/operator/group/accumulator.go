package group

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/stream/agg"
	"weir/stream/fn/aggregates"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/value"
)

// Accumulator folds the rows of a frame for Over. Rows come in the order of the partition.
type Accumulator interface {
	// Reset forgets every row.
	Reset()
	// Add takes row i of the input's columns in.
	Add(cols []*value.Vec, i int)
	// Remove takes out the row that came in first of those still in; false: it cannot, and the
	// caller starts again from Reset.
	Remove(cols []*value.Vec, i int) bool
	// Result is the value over the rows that are in.
	Result() (value.Datum, *value.Error)
}

// Keeper is an Accumulator whose state can stand beside a row, so that a running aggregate goes
// on from there. Equal sequences of rows give equal bytes.
type Keeper interface {
	Accumulator
	Append(dst []byte) []byte
	// Load replaces the state by what Append wrote at the front of b and returns the rest.
	Load(b []byte) []byte
}

// NewAccumulator returns the accumulator of an aggregate call over columns of types in: small ones
// for the plain functions, that of package agg for others.
func NewAccumulator(c Call, in []value.Type) Accumulator {
	switch c.Func {
	case aggregates.CountStar, aggregates.Count:
		return &countFold{call: c}
	case aggregates.Sum, aggregates.Avg:
		if k := in[c.Arg].Kind; k.IsInteger() || k == value.Numeric {
			return &sumFold{call: c}
		}
	case aggregates.Min, aggregates.Max:
		return &extremeFold{call: c, t: in[c.Arg]}
	case aggregates.EWMA, aggregates.HoltWinters:
		return agg.NewSmoother(c.Call)
	case aggregates.Anomaly:
		return agg.NewBaseline(c.Call)
	}
	return agg.NewAccumulator(c.Call, in)
}

// takes reports whether a row takes part in a call: FILTER lets it in, the argument is not NULL.
func (c Call) takes(cols []*value.Vec, i int) bool {
	return (c.Filter < 0 || cols[c.Filter].Ints[i] != 0) && (c.Arg < 0 || !cols[c.Arg].IsNull(i))
}

// countFold is count.
type countFold struct {
	call Call
	n    int64
}

func (f *countFold) Reset() { f.n = 0 }

func (f *countFold) Add(cols []*value.Vec, i int) {
	if f.call.takes(cols, i) {
		f.n++
	}
}

func (f *countFold) Remove(cols []*value.Vec, i int) bool {
	if f.call.takes(cols, i) {
		f.n--
	}
	return true
}

func (f *countFold) Result() (value.Datum, *value.Error) { return value.NewInt8(f.n), nil }

func (f *countFold) Append(dst []byte) []byte { return binary.AppendUvarint(dst, uint64(f.n)) }

func (f *countFold) Load(b []byte) []byte {
	n, size := binary.Uvarint(b)
	f.n = int64(n)
	return b[size:]
}

// sumFold is sum and avg of integers and numerics: an exact total per display scale.
type sumFold struct {
	call  Call
	n     int64
	parts []scaleSum  // ascending scale, none without values
	wide  agg.Moments // the wide numerics, which n does not count
}

type scaleSum struct {
	scale uint8
	n     int64
	total value.Int256
}

func (f *sumFold) Reset() { f.n, f.parts, f.wide = 0, f.parts[:0], agg.Moments{} }

func (f *sumFold) Add(cols []*value.Vec, i int) { f.add(cols, i, 1) }

func (f *sumFold) Remove(cols []*value.Vec, i int) bool {
	f.add(cols, i, -1)
	return true
}

func (f *sumFold) add(cols []*value.Vec, i int, w int64) {
	if !f.call.takes(cols, i) {
		return
	}
	scale, coef := uint8(0), value.Int128{}
	if c := cols[f.call.Arg]; c.Type.Kind != value.Numeric {
		coef = value.Int128FromInt64(c.Ints[i])
	} else if d := &c.Decs[i]; d.IsWide() {
		f.call.ChargeWide(f.wide.Size() + int64(d.WideBytes()))
		f.wide.Add(*d, w, false)
		return
	} else {
		scale, coef = d.Scale, d.Coef
	}
	k, ok := slices.BinarySearchFunc(f.parts, scale,
		func(p scaleSum, scale uint8) int { return int(p.scale) - int(scale) })
	if !ok {
		f.parts = slices.Insert(f.parts, k, scaleSum{scale: scale})
	}
	p := &f.parts[k]
	p.n += w
	p.total = p.total.AddMul(coef, w)
	f.n += w
	if p.n == 0 {
		f.parts = slices.Delete(f.parts, k, k+1)
	}
}

func (f *sumFold) Result() (value.Datum, *value.Error) {
	d, err := f.narrowResult()
	if f.wide.IsEmpty() && !(f.call.Wide && agg.MayBeRounded(&d, err)) {
		return d, err
	}
	all := f.wide.Clone()
	for _, p := range f.parts {
		all.AddTotal(p.scale, p.n, p.total)
	}
	f.call.ChargeWide(2 * all.Size()) // also for Append
	return all.Result(f.call.Func)
}

func (f *sumFold) narrowResult() (value.Datum, *value.Error) {
	if f.n == 0 {
		return value.Datum{}, nil
	}
	scale := int(f.parts[len(f.parts)-1].scale)
	var total value.Int256
	for _, p := range f.parts {
		up, ok := p.total.MulPow10(scale - int(p.scale))
		if !ok {
			return value.Datum{}, value.ErrNumericRange
		}
		total = total.Add(up)
	}
	return agg.SumResult(f.call.Func, f.call.Type, f.n, total, scale)
}

// Append writes the wide numerics, if any, and the number of scales, then each: scale, values, 32
// bytes of their total.
func (f *sumFold) Append(dst []byte) []byte {
	dst = append(f.wide.Append(dst), byte(len(f.parts)))
	for _, p := range f.parts {
		dst = binary.AppendUvarint(append(dst, p.scale), uint64(p.n))
		for _, w := range p.total {
			dst = binary.LittleEndian.AppendUint64(dst, w)
		}
	}
	return dst
}

func (f *sumFold) Load(b []byte) []byte {
	f.Reset()
	b = f.wide.Load(b)
	count := int(b[0])
	b = b[1:]
	for range count {
		p := scaleSum{scale: b[0]}
		n, size := binary.Uvarint(b[1:])
		p.n = int64(n)
		b = b[1+size:]
		for k := range p.total {
			p.total[k] = binary.LittleEndian.Uint64(b[8*k:])
		}
		b = b[32:]
		f.n += p.n
		f.parts = append(f.parts, p)
	}
	return b
}

// extremeFold is min and max; the result is the value as it came.
type extremeFold struct {
	call Call
	t    value.Type
	best value.Datum // NULL: none yet
}

func (f *extremeFold) Reset() { f.best = value.Datum{} }

func (f *extremeFold) Add(cols []*value.Vec, i int) {
	if !f.call.takes(cols, i) {
		return
	}
	d := cols[f.call.Arg].Datum(i)
	if f.best.IsNull() || f.beyond(d) {
		f.best = d
	}
}

// compare compares d with the extremum that is kept.
func (f *extremeFold) compare(d value.Datum) int {
	f.call.ChargeCompare(d, f.best)
	return value.Compare(d, f.best)
}

// beyond reports whether d is before or after the extremum that is kept; equal values of different
// representations go by their row encodings, as in groups.
func (f *extremeFold) beyond(d value.Datum) bool {
	c := f.compare(d)
	if c == 0 && operator.Variable(f.t) {
		c = bytes.Compare(row.AppendRowDatums(nil, []value.Datum{d}),
			row.AppendRowDatums(nil, []value.Datum{f.best}))
	}
	return c != 0 && c < 0 == (f.call.Func == aggregates.Min)
}

// Remove can take out what is not the extremum.
func (f *extremeFold) Remove(cols []*value.Vec, i int) bool {
	return !f.call.takes(cols, i) || f.compare(cols[f.call.Arg].Datum(i)) != 0
}

func (f *extremeFold) Result() (value.Datum, *value.Error) { return f.best, nil }

func (f *extremeFold) Append(dst []byte) []byte { return appendOne(dst, f.best) }

func (f *extremeFold) Load(b []byte) (rest []byte) {
	f.best, rest = cutOne(b, f.t)
	return rest
}

// appendOne writes a value with its length.
func appendOne(dst []byte, d value.Datum) []byte {
	var buf [64]byte
	b := row.AppendRowDatums(buf[:0], []value.Datum{d})
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

func cutOne(b []byte, t value.Type) (value.Datum, []byte) {
	n, size := binary.Uvarint(b)
	end := size + int(n)
	d, err := row.DecodeRow([]value.Type{t}, b[size:end])
	if err != nil {
		panic("operator: own running state does not decode: " + err.Error())
	}
	return d[0], b[end:]
}

// FirstFold and LastFold are first_value and last_value of a frame that only grows.
type FirstFold struct {
	Arg  int
	Type value.Type
	has  bool
	d    value.Datum
}

func (f *FirstFold) Reset() { f.has, f.d = false, value.Datum{} }

func (f *FirstFold) Add(cols []*value.Vec, i int) {
	if !f.has {
		f.has, f.d = true, cols[f.Arg].Datum(i)
	}
}

func (f *FirstFold) Remove([]*value.Vec, int) bool { return false }

func (f *FirstFold) Result() (value.Datum, *value.Error) { return f.d, nil }

func (f *FirstFold) Append(dst []byte) []byte { return appendOne(dst, f.d) }

// Load is called with the state after a row, so there is a first one.
func (f *FirstFold) Load(b []byte) (rest []byte) {
	f.has = true
	f.d, rest = cutOne(b, f.Type)
	return rest
}

type LastFold struct {
	Arg int
	d   value.Datum
}

func (f *LastFold) Reset() { f.d = value.Datum{} }

func (f *LastFold) Add(cols []*value.Vec, i int) { f.d = cols[f.Arg].Datum(i) }

func (f *LastFold) Remove([]*value.Vec, int) bool { return false }

func (f *LastFold) Result() (value.Datum, *value.Error) { return f.d, nil }

// Append writes nothing: the row that a frame ends with is always taken in anew.
func (f *LastFold) Append(dst []byte) []byte { return dst }

// Load implements Keeper.
func (f *LastFold) Load(b []byte) []byte { return b }

// KnownFold is FirstFold, or LastFold, without the rows where the value is NULL.
type KnownFold struct {
	Arg  int
	Type value.Type
	Last bool
	d    value.Datum
}

func (f *KnownFold) Reset() { f.d = value.Datum{} }

func (f *KnownFold) Add(cols []*value.Vec, i int) {
	if !cols[f.Arg].IsNull(i) && (f.Last || f.d.IsNull()) {
		f.d = cols[f.Arg].Datum(i)
	}
}

func (f *KnownFold) Remove([]*value.Vec, int) bool { return false }

func (f *KnownFold) Result() (value.Datum, *value.Error) { return f.d, nil }

func (f *KnownFold) Append(dst []byte) []byte { return appendOne(dst, f.d) }

// Load implements Keeper.
func (f *KnownFold) Load(b []byte) (rest []byte) {
	f.d, rest = cutOne(b, f.Type)
	return rest
}
