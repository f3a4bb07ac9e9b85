package agg

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// MaxResult bounds what string_agg, array_agg and the JSON aggregates produce, in bytes, unless the
// Meter's limits allow more.
const MaxResult = fn.MaxTextResult

// ErrResultTooLarge is the error of a group whose result exceeds MaxResult.
var ErrResultTooLarge = resultTooLarge(MaxResult)

func resultTooLarge(limit int) *value.Error {
	return value.Errorf(value.StateTooLarge, "the result of an aggregate exceeds %d bytes", limit)
}

// resultSize tracks a result that grows with its group. Beyond MaxResult, it charges for the growth
// in advance, a quarter at a time.
type resultSize struct {
	call   *Call
	limits *fn.Limits
	max    int   // the size that the result may reach
	paid   int   // the size up to which nothing more is charged
	factor int64 // memory that is used temporarily for each byte of the result
	// The elements that have been charged for the first MaxResult bytes, and for the array.
	short, length int64
}

// bytesPerCall is how many bytes of a large result take as long as one plain function call.
const bytesPerCall = 4

func newResultSize(c *Call, factor int64) resultSize {
	s := resultSize{call: c, paid: MaxResult, factor: factor}
	if c.Meter != nil {
		s.limits = c.Meter.Limits()
	}
	s.max = s.limits.MaxValue()
	return s
}

// raise charges for the elements by which n exceeds *paid. The rows of the group do not pay for
// them, since one row may have any weight.
func (s *resultSize) raise(paid *int64, n int64) {
	if n > *paid {
		s.call.parse(n - *paid)
		*paid = n
	}
}

// fits reports whether the result may grow to n bytes.
func (s *resultSize) fits(n int) bool {
	s.raise(&s.short, int64(min(n, MaxResult)-fn.FreeBytes)/value.ElementBytes)
	if n <= s.paid || !s.limits.Large() {
		return n <= s.max
	}
	next := n + n/4
	if s.limits.Hold(s.factor * int64(next)); n > s.max {
		return false
	}
	next = min(next, s.max)
	s.call.charge(int64(next-s.paid)/bytesPerCall, int64(next-s.paid))
	s.paid = next
	return true
}

// fitsArray reports whether the result may be an array of n elements.
func (s *resultSize) fitsArray(n int64) bool {
	s.raise(&s.length, min(n, int64(s.limits.MaxArray())))
	if n > value.MaxArrayLen {
		s.limits.Hold(fn.DatumBytes * min(n, value.MaxQueryArrayLen+1))
	}
	return n <= int64(s.limits.MaxArray())
}

// tooLarge returns the error for a result that does not fit.
func (s *resultSize) tooLarge() *value.Error {
	if !s.limits.Large() {
		return ErrResultTooLarge
	}
	return resultTooLarge(s.limits.MaxValue())
}

// tooManyElements returns the error for an array that does not fit.
func (s *resultSize) tooManyElements() *value.Error {
	if !s.limits.Large() {
		return ErrResultTooLarge
	}
	return value.ArrayTooLong(s.limits.MaxArray())
}
