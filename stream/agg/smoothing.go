package agg

import (
	"encoding/binary"
	"math"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var (
	_ = foldWith(smooth, aggregates.EWMA)
	_ = foldWith(smooth, aggregates.HoltWinters)
)

func smooth(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	left := int64(aggregates.MaxSeriesRows)
	for _, w := range weights {
		if left -= w; left < 0 {
			return value.Datum{}, aggregates.ErrSeriesRows
		}
	}
	c.Arg, c.Extra, c.Filter = 0, 1, -1
	s := NewSmoother(c)
	for i, w := range weights {
		for range w {
			s.Add(cols, i)
		}
	}
	return s.Result()
}

// Smoother computes ewma or holt_winters over rows that arrive in order. Its state does not grow
// with their number, so a window function can store it with each row and continue from there.
type Smoother struct {
	call         Call
	rows         int64 // since the first value
	known        int64 // values in the first season
	period       int64
	horizon      int64
	level, trend float64
	// season holds the seasonal components. During the first season it holds the values so far, and
	// NaN for a NULL.
	season []float64
	odd    bool         // a value was not finite
	err    *value.Error // about the first invalid parameter

	packed string // the array that params was read from; it rarely changes between rows
	params aggregates.Smoothing
}

// NewSmoother returns an empty Smoother.
func NewSmoother(c Call) *Smoother { return &Smoother{call: c} }

// Reset takes all rows out.
func (s *Smoother) Reset() { *s = Smoother{call: s.call, season: s.season[:0]} }

// Remove reports that a row cannot be taken out of a recurrence.
func (s *Smoother) Remove([]*value.Vec, int) bool { return false }

// Add appends row i of cols to the series.
func (s *Smoother) Add(cols []*value.Vec, i int) {
	c := &s.call
	c.chargeRows(1)
	missing := cols[c.Arg].IsNull(i)
	if s.err != nil || c.Filter >= 0 && cols[c.Filter].Ints[i] == 0 ||
		missing && (s.rows == 0 || c.Func == aggregates.EWMA) {
		return
	}
	if s.err = s.readParams(cols[c.Extra].Datum(i)); s.err != nil {
		return
	}
	x := math.NaN()
	if !missing {
		x = cols[c.Arg].Floats[i]
		s.odd = s.odd || !finite(x)
	}
	switch {
	case c.Func == aggregates.EWMA && s.rows == 0:
		s.level = x
	case c.Func == aggregates.EWMA:
		s.level = blend(s.params.Alpha, x, s.level)
	case s.rows < s.period:
		s.initialise(x, missing)
	case missing:
		s.level = float64(s.level + s.trend)
	default:
		s.update(x)
	}
	s.rows++
}

func (s *Smoother) readParams(d value.Datum) (err *value.Error) {
	if d.Kind != value.Array {
		s.params, err = aggregates.SmoothingOf([]value.Datum{d})
	} else if d.S != s.packed {
		s.params, err = aggregates.SmoothingOf(value.ArrayElems(d))
		s.packed = d.S
	}
	if err == nil && s.rows > 0 && s.params.Period != s.period {
		return aggregates.ErrPeriodVaries
	}
	s.period, s.horizon = s.params.Period, s.params.Horizon
	return err
}

// initialise takes a row of the first season. The level starts as the mean of that season, and the
// seasonal components as the deviations from it.
func (s *Smoother) initialise(x float64, missing bool) {
	if !missing {
		s.level = float64(s.level + x)
		s.known++
	}
	if s.season = append(s.season, x); int64(len(s.season)) < s.period {
		return
	}
	s.level = float64(s.level / float64(s.known))
	for i, v := range s.season {
		if s.season[i] = float64(v - s.level); v != v {
			s.season[i] = 0
		}
	}
}

// update is a step of the additive Holt-Winters method, in the form that Hyndman and Athanasopoulos
// give it in "Forecasting: Principles and Practice".
func (s *Smoother) update(x float64) {
	season := &s.season[s.rows%s.period]
	before, expected := s.level, float64(s.level+s.trend)
	s.level = blend(s.params.Alpha, float64(x-*season), expected)
	s.trend = blend(s.params.Beta, float64(s.level-before), s.trend)
	*season = blend(s.params.Gamma, float64(x-expected), *season)
}

// blend moves old towards x by a share of the way. Rounding must not move a constant series.
func blend(share, x, old float64) float64 {
	if x != old {
		old = float64(float64(share*x) + float64(float64(1-share)*old))
	}
	return old
}

// Result returns the average or the forecast after the last row.
func (s *Smoother) Result() (value.Datum, *value.Error) {
	if s.err != nil || s.rows == 0 || s.rows < s.period {
		return value.Datum{}, s.err
	}
	x := s.level
	if s.call.Func == aggregates.HoltWinters {
		x = float64(x + float64(float64(s.horizon)*s.trend))
		x = float64(x + s.season[(s.rows-1+s.horizon)%s.period])
	}
	if s.odd || !finite(x) {
		x = math.NaN()
	}
	return float8(x), nil
}

// The first byte of a stored Smoother. Greater values are an index in aggregates.SmoothingErrors
// plus smootherFailed.
const (
	smootherFinite = iota
	smootherOdd
	smootherFailed
)

// Append encodes the state.
func (s *Smoother) Append(dst []byte) []byte {
	for i, err := range aggregates.SmoothingErrors {
		if err == s.err {
			return append(dst, smootherFailed+byte(i))
		}
	}
	status := byte(smootherFinite)
	if s.odd {
		status = smootherOdd
	}
	dst = appendFloat(binary.AppendVarint(append(dst, status), s.rows), s.level)
	if s.call.Func == aggregates.EWMA {
		return dst
	}
	for _, n := range [...]int64{s.known, s.period, s.horizon} {
		dst = binary.AppendVarint(dst, n)
	}
	dst = appendFloat(dst, s.trend)
	for _, x := range s.season {
		dst = appendFloat(dst, x)
	}
	return dst
}

// Load replaces the state by what Append wrote at the front of b, and returns the rest.
func (s *Smoother) Load(b []byte) []byte {
	s.Reset()
	status, b := b[0], b[1:]
	if status >= smootherFailed {
		s.err = aggregates.SmoothingErrors[status-smootherFailed]
		return b
	}
	s.odd, s.period = status == smootherOdd, 1
	s.rows, b = cutVarint(b)
	if s.level, b = cutFloat(b); s.call.Func == aggregates.EWMA {
		return b
	}
	for _, n := range [...]*int64{&s.known, &s.period, &s.horizon} {
		*n, b = cutVarint(b)
	}
	s.trend, b = cutFloat(b)
	for range min(s.rows, s.period) {
		var x float64
		x, b = cutFloat(b)
		s.season = append(s.season, x)
	}
	return b
}

// appendFloat writes every NaN alike, since processors differ in the NaNs that they produce.
func appendFloat(dst []byte, x float64) []byte {
	bits := math.Float64bits(x)
	if x != x {
		bits = 0x7FF8 << 48
	}
	return binary.LittleEndian.AppendUint64(dst, bits)
}

func cutFloat(b []byte) (float64, []byte) {
	return math.Float64frombits(binary.LittleEndian.Uint64(b)), b[8:]
}
