package fn

import (
	"math"

	"weir/stream/row"
	"weir/stream/value"
)

// Limits bounds the values and rows that functions produce. A nil *Limits has the defaults,
// which are safe without a meter or a memory limit: MaxTextResult, value.MaxArrayLen and
// MaxSetRows. Constants are folded under them in every protocol version.
type Limits struct {
	// ValueBytes is the maximum size of one value.
	ValueBytes int
	// ArrayLen is the maximum number of elements of an array.
	ArrayLen int
	// SetRows is the maximum number of rows from one call of a set-returning function.
	SetRows int64
	// Reserve, if set, is called before a large value is allocated. It aborts the query by panicking
	// if the query cannot hold that many more bytes.
	Reserve func(bytes int64)
}

// StoredLimits are the limits inside the blocks of protocol version 3. The rows of set-returning
// functions are metered there, so they need no limit of their own.
var StoredLimits = &Limits{
	ValueBytes: row.MaxLargeRowBytes, ArrayLen: value.MaxStoredArrayLen, SetRows: math.MaxInt64,
}

// LimitsV2 are the limits in the writes of protocol versions 1 and 2, and in the views and streams
// that they created. These have the default sizes, and also let weights and times overflow.
var LimitsV2 = &Limits{ValueBytes: MaxTextResult, ArrayLen: value.MaxArrayLen, SetRows: MaxSetRows}

// LimitsFor returns StoredLimits if large is set, and otherwise LimitsV2.
func LimitsFor(large bool) *Limits {
	if large {
		return StoredLimits
	}
	return LimitsV2
}

// QueryLimits returns the limits of an ad hoc query, whose memory is bounded by reserve. The other
// bounds are those of PostgreSQL.
func QueryLimits(reserve func(bytes int64)) *Limits {
	return &Limits{
		ValueBytes: 1<<30 - 1, ArrayLen: value.MaxQueryArrayLen, SetRows: math.MaxInt64,
		Reserve: reserve,
	}
}

// Reserving returns a copy of the limits with Reserve set.
func (l *Limits) Reserving(reserve func(bytes int64)) *Limits {
	return &Limits{
		ValueBytes: l.MaxValue(), ArrayLen: l.MaxArray(), SetRows: l.MaxSetRows(), Reserve: reserve,
	}
}

// Large reports whether results may be so large that their size must be charged or reserved.
func (l *Limits) Large() bool { return l != nil && l != LimitsV2 }

// Reserves reports whether Hold has any effect, so that its argument is worth computing.
func (l *Limits) Reserves() bool { return l != nil && l.Reserve != nil }

// MaxValue returns the maximum size of a value in bytes.
func (l *Limits) MaxValue() int {
	if l == nil {
		return MaxTextResult
	}
	return l.ValueBytes
}

// MaxArray returns the maximum number of elements of an array.
func (l *Limits) MaxArray() int {
	if l == nil {
		return value.MaxArrayLen
	}
	return l.ArrayLen
}

// MaxSetRows returns the maximum number of rows from one call of a set-returning function.
func (l *Limits) MaxSetRows() int64 {
	if l == nil {
		return MaxSetRows
	}
	return l.SetRows
}

// Hold calls Reserve, if there is one, for an allocation that is large enough to matter.
func (l *Limits) Hold(bytes int64) {
	if bytes > MaxTextResult && l.Reserves() {
		l.Reserve(bytes)
	}
}

// TooLong returns the error for a value that exceeds MaxValue.
func (l *Limits) TooLong() *value.Error {
	if !l.Large() {
		return ErrTextResult
	}
	return value.Errorf(value.StateTooLarge, "a value may not be longer than %d bytes", l.ValueBytes)
}

// CheckArray returns an error if an array may not have that size.
func (l *Limits) CheckArray(length, bytes int) *value.Error {
	if length > l.MaxArray() {
		return value.ArrayTooLong(l.MaxArray())
	}
	if bytes > l.MaxValue() {
		return l.TooLong()
	}
	l.Hold(2 * int64(bytes))
	return nil
}

// DatumBytes is the memory that an element takes while its array or document is being built.
const DatumBytes = 96

// Fits reports whether the current call may return a value of n bytes. In an ad hoc query, it first
// reserves memory for the value and for its copy in the column. A detailed meter is charged for it.
func (x *Context) Fits(n int) bool {
	if n > freeGrowth &&
		!x.grow(&x.paid.bytes, (min(n, x.Env.Limits.MaxValue())-freeGrowth)/growthBytes) {
		return false
	}
	if n <= MaxTextResult {
		return true
	}
	x.Env.Limits.Hold(int64(x.Held) + 2*int64(n))
	return n <= x.Env.Limits.MaxValue()
}

// TooLong returns the error for a result that does not fit.
func (x *Context) TooLong() *value.Error { return x.Env.Limits.TooLong() }

// FitsArray is like Fits for an array of n elements.
func (x *Context) FitsArray(n int) bool {
	if n > freeGrowth &&
		!x.grow(&x.paid.elements, (min(n, x.Env.Limits.MaxArray())-freeGrowth)*growthCalls) {
		return false
	}
	if n <= value.MaxArrayLen {
		return true
	}
	x.Env.Limits.Hold(int64(x.Held) + DatumBytes*int64(n))
	return n <= x.Env.Limits.MaxArray()
}

// ArrayTooLong returns the error for an array that does not fit.
func (x *Context) ArrayTooLong() *value.Error { return value.ArrayTooLong(x.Env.Limits.MaxArray()) }

// CheckInput must be called before a text is parsed as a value of x.Type. It returns an error if
// the text is that of an array with too many elements.
func (x *Context) CheckInput(text string) *value.Error {
	if x.Type.Kind == value.Array || x.Type.Kind == value.JSONB {
		x.Env.Limits.Hold(int64(x.Held) + ParseFactor*int64(len(text)))
	}
	if err := x.ChargeInput(text); err != nil {
		return err
	}
	return value.CheckArrayInput(text, x.Type, x.Env.Limits.MaxArray())
}

// ParseFactor is the approximate memory, for each byte of a text, of parsing it as an array or a
// document.
const ParseFactor = 16
