package fn

import (
	"math"
	"slices"

	"weir/stream/regex"
	"weir/stream/value"
)

// Work is what each call of a function costs beside its row, in units of about a microsecond. Most
// functions declare none: a call of theirs is a small part of a unit, see Meter.Calls.
type Work struct {
	Call int64 // of a call
	// Anew is more for a call whose second argument, a pattern, is no constant: it is read anew.
	Anew int64
	// Bytes is for how many bytes of arguments and result together there is one more; 0: for none.
	// The result does not count where a kernel or an appender makes it: it is no longer.
	Bytes int64
	// Product is for which product of the lengths of the first two arguments there is one more.
	Product int64
	// Steps says that calls count steps of their own, see Context.Steps.
	Steps bool
}

const (
	stepsUnit = 50 // steps of a pattern or a path that are a unit
	callsUnit = 64 // calls of functions that declare nothing
	callBytes = 4  // bytes of results that are a call, on a detailed meter
)

// Units is the Work of calls that all cost about the same.
func Units(n int64) Work { return Work{Call: n} }

// Costs declares the work of f.
func (f *Form) Costs(w Work) *Form {
	f.Work = w
	return f
}

// Costing declares the work of functions of texts, documents and arrays, but for those that have
// declared theirs.
func Costing(w Work, family []*Form) []*Form {
	for _, f := range family {
		if f.Work == (Work{}) && (long(f.Result) || slices.ContainsFunc(f.Args, long)) {
			f.Work = w
		}
	}
	return family
}

// long reports whether values of a shape can be long.
func long(s Shape) bool {
	return IsArray(s) || s.Class() == value.ClassBytes && s != value.UUID
}

// Meter counts the work of calls while they are made. What it comes to follows from rows and
// expressions alone: each row counts as if it were evaluated on its own, whatever an engine saves.
// A nil Meter counts nothing.
type Meter struct {
	Most  int64 // units of one call; beyond them the call is an error
	Left  int64 // units of all; below 0 they are used up, and every call is an error
	Units int64 // that were spent
	calls int64 // that are no unit yet
	// Patterns: a pattern that is read anew also costs PatternWork.
	Patterns bool

	// Detailed weighs calls by their types, and counts the bytes that they make.
	Detailed  bool
	surcharge int64 // calls that this has added

	// Interrupt is that of Env, called every few milliseconds of work; nil for most.
	Interrupt func()
	since     int64 // units since it was called
}

// interruptUnits are those after which a Meter calls Interrupt.
const interruptUnits = 10_000

// NewMeter returns the meter of calls of which one may take most units, and all of them all; nil,
// if none may take any, for calls that nobody counts.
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

// Errors of calls that are too much work.
var (
	ErrCallWork = value.Errorf(value.StateTooLarge, "a call of a function takes too much work")
	ErrWork     = value.Errorf(value.StateTooLarge, "the calls of functions take too much work")
)

// Spend counts units.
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

// Calls counts n calls, which are some units.
func (m *Meter) Calls(n int64) {
	if m != nil {
		m.calls += n
		m.Spend(m.calls / callsUnit)
		m.calls %= callsUnit
	}
}

// IsDetailed reports whether Surcharge and Made count anything.
func (m *Meter) IsDetailed() bool { return m != nil && m.Detailed }

// Surcharge counts n more calls on a detailed meter.
func (m *Meter) Surcharge(n int64) {
	if m.IsDetailed() {
		m.surcharge += n
		m.Calls(n)
	}
}

// Made counts the bytes of results on a detailed meter.
func (m *Meter) Made(bytes int64) { m.Surcharge(bytes / callBytes) }

// Plain is Units without what a detailed meter has added.
func (m *Meter) Plain() int64 { return max(0, m.Units-m.surcharge/callsUnit) }

// Affords reports whether n calls more leave the meter short of Out.
func (m *Meter) Affords(n int64) bool { return m == nil || (m.calls+n)/callsUnit <= m.Left }

// Out reports whether more was spent than there was.
func (m *Meter) Out() bool { return m != nil && m.Left < 0 }

// steps are those that the next call may take: with them it is over one of the limits.
func (m *Meter) steps() int { return int(min(m.Most, m.Left, math.MaxInt32)+1) * stepsUnit }

// Metered calls a function for one row under the Meter of x and returns what that cost, which is
// the caller's to spend. fixed is FixedWork, call the function's Scalar or what it prepared.
func (f *Form) Metered(x *Context, call Scalar, a []value.Datum, fixed int64) (
	d value.Datum, units int64, err *value.Error,
) {
	m := x.Env.Meter
	if m.Out() {
		return value.NullDatum, 0, ErrWork
	}
	size, units := f.Work.of(a)
	if m.Patterns && fixed > f.Work.Call {
		units += PatternWork(a[1].S)
	}
	if units += fixed; units > m.Most {
		return value.NullDatum, units, ErrCallWork // which takes no time
	}
	x.begin()
	if d, err = call(x, a); err != nil {
		d = value.NullDatum
	}
	if f.Work.Bytes > 0 && !f.Quick() {
		units += int64(size+len(d.S))/f.Work.Bytes - int64(size)/f.Work.Bytes
	}
	if units += x.took(); units > m.Most {
		return value.NullDatum, units, ErrCallWork
	}
	return d, units, err
}

// Quick reports whether a kernel or an appender computes f for many rows at once. For a function
// that declares Bytes this is agreed on: docs/spec/vectors/work.txt holds it.
func (f *Form) Quick() bool { return f.Kernel != nil || f.Appender != nil }

// ByArguments reports whether the bytes of a call are those of its arguments alone.
func (f *Form) ByArguments() bool {
	return f.Quick() || !IsArray(f.Result) && f.Result.Class() != value.ClassBytes
}

// Sized reports whether calls with arguments of at most these sizes cost no more than their bytes,
// and how much that is for one at most.
func (w *Work) Sized(sizes []int) (units int64, ok bool) {
	if w.Call+w.Anew > 0 || w.Steps || w.Bytes == 0 ||
		w.Product > 0 && int64(sizes[0])*int64(sizes[1]) >= w.Product {
		return 0, false
	}
	all := int64(0)
	for _, n := range sizes {
		all += int64(n)
	}
	return all / w.Bytes, true
}

// of is what the sizes of arguments cost, and their sum.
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

// Metered calls a function for one row and spends what that costs.
func (f *SetForm) Metered(x *Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
	m := x.Env.Meter
	if m.Out() {
		return ErrWork
	}
	x.begin()
	err := f.Rows(x, a, emit)
	_, units := f.Work.of(a)
	units += f.Work.Call + x.took()
	if m.Patterns && f.Work.Anew > 0 {
		units += f.Work.Anew + PatternWork(a[1].S)
	}
	if m.Spend(units); units > m.Most {
		return ErrCallWork
	}
	return err
}

// begin begins to count the steps of a call.
func (x *Context) begin() {
	x.Steps = 0
	if x.re != nil {
		x.re.Allow(x.Env.Meter.steps())
	}
}

// Inner counts the call of f with some arguments that a function makes: ErrCallWork once these are
// too much work.
func (x *Context) Inner(f *Form, a []value.Datum) *value.Error {
	if x.Env.Meter == nil || f.Work == (Work{}) {
		return nil
	}
	_, units := f.Work.of(a)
	if x.Env.Meter.Patterns && f.Work.Anew > 0 {
		units += PatternWork(a[1].S)
	}
	if x.Steps += stepsUnit * int(units+f.Work.Call+f.Work.Anew); x.Steps > x.Env.Meter.steps() {
		return ErrCallWork
	}
	return nil
}

// took is what the steps of a call cost.
func (x *Context) took() int64 {
	if x.re != nil {
		x.Steps += x.re.Spent()
	}
	return int64(x.Steps / stepsUnit)
}

// FixedWork is what every call costs; constant says whether the second argument is a constant.
func (f *Form) FixedWork(constant bool) int64 {
	if constant {
		return f.Work.Call
	}
	return f.Work.Call + f.Work.Anew
}

// PatternWork is what compiling a regular expression or a JSON path costs beyond Work.Anew, in
// units. It is an upper estimate from the text alone: a count in braces repeats one character, or
// after a parenthesis all that stands before it.
func PatternWork(pattern string) int64 {
	pattern = pattern[:min(len(pattern), regex.MaxPattern)]
	size := int64(0) // of the program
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

// countAt is the greatest of the numbers that a text begins with, up to 255.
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
