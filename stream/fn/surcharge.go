package fn

import (
	"math"
	"strings"

	"weir/stream/value"
)

// A function pays a detailed meter in advance for the work that its declared Work does not cover.
// These charges do not count towards Meter.Most, so a row of a view that succeeded under an earlier
// protocol version still succeeds when it is retracted.
const (
	// FreeBytes is the length up to which reading or copying a value is covered by other charges.
	FreeBytes = 256
	// freeGrowth is the number of bytes, and of elements, that a result may have without prepayment.
	freeGrowth   = 1 << 10
	growthBytes  = 8 // further bytes that count as one call
	growthCalls  = 2 // calls for each further element
	freeFormat   = 32
	formatWeight = 4 // calls for each byte of a format beyond freeFormat
)

// Overdrawn reports whether a detailed meter has exceeded its budget.
func (m *Meter) Overdrawn() bool { return m.IsDetailed() && m.Out() }

// AffordsResults reports whether the budget covers Made(bytes), which the caller is certain to
// charge later. If it does not, it is exhausted now.
func (m *Meter) AffordsResults(bytes int64) bool {
	if !m.IsDetailed() || m.Affords(bytes/callBytes) {
		return true
	}
	m.Made(bytes)
	return false
}

// scan charges for one pass over each value.
func (m *Meter) scan(values []value.Datum) {
	for i := range values {
		if n := len(values[i].S); n > FreeBytes {
			m.Made(int64(n - FreeBytes))
		}
	}
}

// Charge charges a detailed meter for as much time as the given number of calls take. After an
// error, the function must not do the work.
func (x *Context) Charge(calls int64) *value.Error {
	if x.Env.Meter.Surcharge(calls); x.Env.Meter.Overdrawn() {
		return ErrWork
	}
	return nil
}

// CallsLeft returns a number of calls for which Charge would fail, capped at math.MaxInt32.
func (x *Context) CallsLeft() int64 {
	if m := x.Env.Meter; m.IsDetailed() && m.Left < math.MaxInt32/callsUnit {
		return (max(0, m.Left) + 1) * callsUnit
	}
	return math.MaxInt32
}

// AffordsSteps reports whether the budget of a detailed meter covers n steps of the current call.
func (x *Context) AffordsSteps(n int) bool {
	m := x.Env.Meter
	return !m.IsDetailed() || int64(n/stepsUnit) <= m.Left
}

// ChargeBytes is Charge for reading or copying n bytes.
func (x *Context) ChargeBytes(n int) *value.Error { return x.Charge(int64(n / callBytes)) }

// ChargeCompare is Charge for comparing d once more, which decodes a document, an array or a row.
func (x *Context) ChargeCompare(d *value.Datum) *value.Error {
	if d.Kind < value.JSONB || !x.Env.Meter.IsDetailed() {
		return nil
	}
	return x.Charge(ElementCalls * value.Elements(*d))
}

// ChargePattern is Charge for compiling a regular expression.
func (x *Context) ChargePattern(pattern string) *value.Error {
	return x.Charge(callsUnit * PatternWork(pattern))
}

// ChargeFormat is Charge for parsing a format of n bytes for times or numbers.
func (x *Context) ChargeFormat(n int) *value.Error {
	if n <= freeFormat || n > MaxTimeFormat {
		return nil
	}
	return x.Charge(formatWeight * int64(n-freeFormat))
}

// ChargeInput is Charge for parsing a text as a value of x.Type.
func (x *Context) ChargeInput(text string) *value.Error {
	const freeInput, inputBytes = 64, 2
	if !x.Env.Meter.IsDetailed() {
		return nil
	}
	calls := 0
	if x.Type.Kind.Class() != value.ClassBytes {
		calls = max(0, len(text)-freeInput) / inputBytes
	}
	if ElemOf(ShapeOf(x.Type)).Class() == value.ClassFloat {
		calls += floatCalls(text)
	}
	if x.Env.Meter.Inputs {
		calls += elementCalls(text, x.Type)
	}
	return x.Charge(int64(calls))
}

// elementCalls returns the price of parsing the elements or fields in a text. The result pays for
// them too, but far less, and a cast that fails has none.
func elementCalls(text string, t value.Type) (calls int) {
	const commaCalls, subnormalCalls = 16, 128
	if t.Kind > value.JSONB {
		calls = commaCalls * strings.Count(text, ",")
	}
	if ElemOf(ShapeOf(t)) == value.Float4 {
		calls += subnormalCalls * smallExponents(text)
	}
	return calls
}

// smallExponents returns the number of exponents of -10 or less in a text. A real without one is
// subnormal only if it has so many digits that floatCalls charges for them.
func smallExponents(text string) (n int) {
	var previous byte
	digits := -1 // the significant ones, within a negative exponent
	for _, c := range []byte(text) {
		switch {
		case c == '\\' || c == '"':
			continue
		case c == '-' && (previous == 'e' || previous == 'E'):
			digits = 0
		case c < '0' || c > '9':
			digits = -1
		case digits > 0:
			n, digits = n+1, -1
		case digits == 0 && c != '0':
			digits = 1
		}
		previous = c
	}
	return n
}

// floatCalls returns the price of the floats in a text that may need multiprecision arithmetic.
func floatCalls(text string) (calls int) {
	const freeDigits, digitCalls, exponentCalls = 24, 4, 512
	digits, exponent := 0, false
	for _, c := range []byte(text) {
		switch {
		case '0' <= c && c <= '9':
			if digits++; digits > freeDigits {
				calls += digitCalls
			} else if exponent && digits == 3 {
				calls += exponentCalls
			}
		case c != '+' && c != '-' && c != '.' && c != '\\':
			digits, exponent = 0, c == 'e' || c == 'E'
		}
	}
	return calls
}

// growth is the size of the current call's result that has been paid for, in calls. A result is
// otherwise charged only when it is complete, and not at all if the call fails.
type growth struct {
	metered         bool
	bytes, elements int
}

// grow raises *paid to calls, and reports whether the budget covers that.
func (x *Context) grow(paid *int, calls int) bool {
	if !x.paid.metered {
		return true
	}
	more := max(0, calls-*paid)
	*paid += more
	return x.Charge(int64(more)) == nil
}
