package fn

import (
	"math"
	"slices"

	"weir/stream/regex"
	"weir/stream/value"
)

// Work declares the cost of calling a function, in units of roughly a microsecond. Most functions
// declare none, and their calls cost a small fraction of a unit (see Meter.Calls).
type Work struct {
	Call int64 // fixed cost per call
	// Recompile is the additional cost per call if the second argument, a pattern, is not constant and
	// must be compiled for each row.
	Recompile int64
	// Bytes, if not 0, adds one unit for every Bytes bytes of arguments and result combined. A result
	// produced by a kernel or an appender is not counted, since it is no longer than the arguments.
	Bytes int64
	// Product, if not 0, adds the product of the lengths of the first two arguments divided by
	// Product.
	Product int64
	// Steps is set if the function counts its own steps in Context.Steps.
	Steps bool
	// Prepaid is set if the function calls Context.Prepay before all of its work. Such a call cannot
	// overrun the budget, so MaxPrepaid limits it instead of Meter.Most.
	Prepaid bool
}

// MaxPrepaid is the maximum cost of one call of a function with Work.Prepaid, in units.
const MaxPrepaid = 1_000_000

const (
	stepsUnit = 50 // steps of a pattern or JSON path per unit
	callsUnit = 64 // calls per unit, for functions that declare no work
	callBytes = 4  // result bytes that count as one call on a detailed meter
)

// Units returns a Work with a fixed cost of n units per call.
func Units(n int64) Work { return Work{Call: n} }

// Costs declares the work of f.
func (f *Form) Costs(w Work) *Form {
	f.Work = w
	return f
}

// Costing declares w as the work of each function in family that takes or returns a variable-length
// value and has not declared its own.
func Costing(w Work, family []*Form) []*Form {
	for _, f := range family {
		if f.Work == (Work{}) && (long(f.Result) || slices.ContainsFunc(f.Args, long)) {
			f.Work = w
		}
	}
	return family
}

// long reports whether values of a shape have variable length.
func long(s Shape) bool {
	return IsArray(s) || s.Class() == value.ClassBytes && s != value.UUID
}

// Meter counts the work of function calls as they are made. The total depends only on the rows and
// expressions: each row is charged as if it were evaluated on its own, whatever optimisations the
// evaluator applies. A nil Meter counts nothing.
type Meter struct {
	Most  int64 // limit per call, in units; a call that exceeds it fails
	Left  int64 // remaining units; once this is negative, every call fails
	Units int64 // units spent so far
	calls int64 // calls that do not yet add up to a unit
	// Patterns is set if compiling a non-constant pattern is also charged PatternWork.
	Patterns bool
	// Inputs is set if a cast from text pays in advance for each element that the text may have.
	Inputs bool

	// Detailed is set if calls are weighted by their types and charged for the bytes that they
	// produce.
	Detailed  bool
	surcharge int64             // calls added because of Detailed
	prepared  map[string]Scalar // see Prepared

	// Interrupt, if set, is like Env.Interrupt, but is called after every few milliseconds of work.
	Interrupt func()
	since     int64 // units since the last call of Interrupt
}

// interruptUnits is the number of units between calls of Meter.Interrupt.
const interruptUnits = 10_000

// NewMeter returns a meter that allows most units for any one call and all units in total. If most
// is 0, it returns nil, which disables metering.
func NewMeter(most, all int64) *Meter {
	if most == 0 {
		return nil
	}
	return &Meter{Most: most, Left: all}
}

// WithPatterns sets Patterns and returns the meter.
func (m *Meter) WithPatterns(on bool) *Meter {
	if m != nil {
		m.Patterns = on
	}
	return m
}

// Polling sets Interrupt and returns the meter.
func (m *Meter) Polling(interrupt func()) *Meter {
	if m != nil {
		m.Interrupt = interrupt
	}
	return m
}

// Errors for exceeding the per-call limit and the total budget.
var (
	ErrCallWork = value.Errorf(value.StateTooLarge, "a call of a function takes too much work")
	ErrWork     = value.Errorf(value.StateTooLarge, "the calls of functions take too much work")
)

// Spend charges the given number of units.
func (m *Meter) Spend(units int64) {
	m.Units += units
	m.Left -= units
	if m.Interrupt != nil {
		if m.since += units; m.since >= interruptUnits {
			m.since = 0
			m.Interrupt()
		}
	}
}

// Calls charges for n calls of functions that declare no work.
func (m *Meter) Calls(n int64) {
	if m != nil {
		m.calls += n
		m.Spend(m.calls / callsUnit)
		m.calls %= callsUnit
	}
}

// IsDetailed reports whether Surcharge and Made have any effect.
func (m *Meter) IsDetailed() bool { return m != nil && m.Detailed }

// Surcharge charges for n additional calls if the meter is detailed.
func (m *Meter) Surcharge(n int64) {
	if m.IsDetailed() {
		m.surcharge += n
		m.Calls(n)
	}
}

// Made charges for the size of results if the meter is detailed.
func (m *Meter) Made(bytes int64) { m.Surcharge(bytes / callBytes) }

// Plain returns Units without the surcharges of a detailed meter.
func (m *Meter) Plain() int64 { return max(0, m.Units-m.surcharge/callsUnit) }

// Affords reports whether n more calls fit in the remaining budget.
func (m *Meter) Affords(n int64) bool { return m == nil || (m.calls+n)/callsUnit <= m.Left }

// Out reports whether the budget has been exceeded.
func (m *Meter) Out() bool { return m != nil && m.Left < 0 }

// steps returns the number of steps at which the next call exceeds the per-call limit or the
// remaining budget.
func (x *Context) steps() int {
	return int(min(x.most(), x.Env.Meter.Left, math.MaxInt32)+1) * stepsUnit
}

// sizeCall records the size of the current call's arguments and result. With large limits, the
// limit per call applies to each MaxTextResult bytes of them, so that large values remain usable.
func (x *Context) sizeCall(bytes int) {
	if x.scale = 0; x.Env.Limits.Large() {
		x.scale = int64(bytes / MaxTextResult)
	}
}

// most returns the limit on the work of the current call.
func (x *Context) most() int64 {
	most := x.Env.Meter.Most
	if x.scale == 0 || most > math.MaxInt64/(1+x.scale) {
		return most
	}
	return most * (1 + x.scale)
}

// Metered calls f for one row within the limits of the meter in x. It returns the cost, which the
// caller must then Spend. fixed is the result of FixedWork, and call is f.Scalar or the result of
// f.Prepare.
func (f *Form) Metered(x *Context, call Scalar, a []value.Datum, fixed int64) (
	d value.Datum, units int64, err *value.Error,
) {
	m := x.Env.Meter
	if m.Out() {
		return value.NullDatum, 0, ErrWork
	}
	size, units := f.Work.of(a)
	if m.Patterns && fixed > f.Work.Call {
		units += PatternWork(a[min(1, len(a)-1)].S) // it follows the subject, if there is one
	}
	x.sizeCall(size)
	if units += fixed; units > x.most() {
		return value.NullDatum, units, ErrCallWork // fail without doing the work
	}
	if f.Work.Recompile > 0 && f.Work.Bytes == 0 {
		m.scan(a)
	}
	if m.Detailed && units > m.Left {
		return value.NullDatum, units, ErrWork
	}
	x.begin()
	if d, err = call(x, a); err != nil {
		d = value.NullDatum
	}
	if f.Work.Bytes > 0 && !f.Vectorized() {
		units += int64(size+len(d.S))/f.Work.Bytes - int64(size)/f.Work.Bytes
	}
	x.sizeCall(size + len(d.S))
	if units += x.took(); units > x.most() && !f.Work.Prepaid {
		return value.NullDatum, units, ErrCallWork
	}
	return d, units, err
}

// Vectorized reports whether f has a kernel or an appender. For a function that declares
// Work.Bytes, this affects its cost and is therefore part of the protocol (see
// docs/spec/vectors/work.txt).
func (f *Form) Vectorized() bool { return f.Kernel != nil || f.Appender != nil }

// ByArguments reports whether a call is charged only for the bytes of its arguments, not of its
// result.
func (f *Form) ByArguments() bool {
	return f.Vectorized() || !IsArray(f.Result) && f.Result.Class() != value.ClassBytes
}

// Sized reports whether calls whose arguments have at most the given sizes are charged only for
// their bytes. If so, units is the maximum cost of one call.
func (w *Work) Sized(sizes []int) (units int64, ok bool) {
	if w.Call+w.Recompile > 0 || w.Steps || w.Bytes == 0 ||
		w.Product > 0 && int64(sizes[0])*int64(sizes[1]) >= w.Product {
		return 0, false
	}
	all := int64(0)
	for _, n := range sizes {
		all += int64(n)
	}
	return all / w.Bytes, true
}

// of returns the total size of the arguments and the cost that results from their sizes.
func (w *Work) of(a []value.Datum) (size int, units int64) {
	for i := range a {
		size += len(a[i].S)
	}
	if w.Bytes > 0 {
		units = int64(size) / w.Bytes
	}
	if w.Product > 0 {
		units += int64(len(a[0].S)) * int64(len(a[1].S)) / w.Product
	}
	return size, units
}

// Metered calls f for one row and charges the meter in x.
func (f *SetForm) Metered(x *Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
	m := x.Env.Meter
	if f.Work.Bytes == 0 {
		m.scan(a)
	}
	if m.ParseValues(a...); m.Out() {
		return ErrWork
	}
	size, units := f.Work.of(a)
	x.sizeCall(size)
	x.begin()
	err := f.Rows(x, a, emit)
	units += f.Work.Call + x.took()
	if m.Patterns && f.Work.Recompile > 0 {
		units += f.Work.Recompile + PatternWork(a[1].S)
	}
	if m.Spend(units); units > x.most() {
		return ErrCallWork
	}
	return err
}

// begin resets the step count for a new call.
func (x *Context) begin() {
	x.Steps, x.paid = 0, growth{metered: x.Env.Meter.Detailed}
	if x.re != nil {
		x.re.Allow(x.steps())
	}
}

// Inner charges for a nested call of f that the current function makes. It returns ErrCallWork once
// the limit is exceeded.
func (x *Context) Inner(f *Form, a []value.Datum) *value.Error {
	if x.Env.Meter == nil || f.Work == (Work{}) {
		return nil
	}
	_, units := f.Work.of(a)
	if x.Env.Meter.Patterns && f.Work.Recompile > 0 {
		units += PatternWork(a[1].S)
	}
	if x.Steps += stepsUnit * int(units+f.Work.Call+f.Work.Recompile); x.Steps > x.steps() {
		return ErrCallWork
	}
	return nil
}

// Prepay adds units to the cost of the current call of a function with Work.Prepaid. After an
// error, the function must not do the work.
func (x *Context) Prepay(units int64) *value.Error {
	if units > MaxPrepaid {
		return ErrCallWork
	}
	if m := x.Env.Meter; m != nil {
		if x.Steps += stepsUnit * int(units); int64(x.Steps/stepsUnit) > m.Left {
			return ErrWork
		}
	}
	return nil
}

// Spent adds the units that the current call has used within its Allowance. They may exceed it, by
// the work of cleaning up, and the call then fails.
func (x *Context) Spent(units int64) {
	if x.Env.Meter != nil {
		x.Steps += stepsUnit * int(units)
	}
}

// Allowance returns the number of units that the current call may still use.
func (x *Context) Allowance() int64 {
	if x.Env.Meter == nil {
		return math.MaxInt32
	}
	return max(0, int64((x.steps()-x.Steps)/stepsUnit)-1)
}

// took returns the cost in units of the current call's steps.
func (x *Context) took() int64 {
	if x.re != nil {
		x.Steps += x.re.Spent()
	}
	return int64(x.Steps / stepsUnit)
}

// FixedWork returns the cost of a call that does not depend on the argument values. constant
// specifies whether the second argument is a constant.
func (f *Form) FixedWork(constant bool) int64 {
	if constant {
		return f.Work.Call
	}
	return f.Work.Call + f.Work.Recompile
}

// PatternWork returns the cost in units of compiling a regular expression or a JSON path, in
// addition to Work.Recompile. It is an upper estimate based on the text alone. It assumes that a
// count in braces repeats one character or, after a closing parenthesis, everything before it.
func PatternWork(pattern string) int64 {
	pattern = pattern[:min(len(pattern), regex.MaxPattern)]
	size := int64(0) // estimated size of the compiled program
	for i := 0; i < len(pattern) && size < regex.MaxProgram; i++ {
		group := i > 0 && pattern[i-1] != ']' && (pattern[i-1] == ')' || pattern[i-1] <= ' ')
		switch {
		case group && (pattern[i] == '+' || pattern[i] == '{'):
			size *= 2 + countAt(pattern[i+1:])
		case pattern[i] == '{':
			size += 2 * countAt(pattern[i+1:])
		}
		size++
	}
	return int64(len(pattern)) + min(size, regex.MaxProgram)/4
}

// countAt returns the greatest number in the comma-separated list at the start of s, capped at 255.
func countAt(s string) (most int64) {
	n := int64(0)
	for i := 0; i < len(s) && (s[i] == ',' || s[i] >= '0' && s[i] <= '9'); i++ {
		if n = min(10*n+int64(s[i]-'0'), 255); s[i] == ',' {
			n = 0
		}
		most = max(most, n)
	}
	return most
}
