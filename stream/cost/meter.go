package cost

import "fmt"

// Unit is the number of ticks in a unit of work. A tick is roughly the cost of visiting or copying
// one expression node: at most 60 ns and 30 allocated bytes.
const Unit = 16

// MaxWork is the maximum work for planning one statement; exceeding it is SQLSTATE 54001.
const MaxWork = 2_000_000

// Meter is a work budget for planning. A nil Meter, like Off, neither charges nor measures
// anything.
type Meter struct {
	limit, used int64 // in ticks
	off         bool

	watch    func(bytes int64) error // see Watch
	nextPoll int64                   // the ticks at which it is called again
}

// Off is the meter for statements executed under protocol versions that do not meter planning.
var Off = &Meter{off: true}

// New returns a meter with a budget of the given number of units, capped at MaxWork.
func New(units int64) *Meter { return &Meter{limit: min(units, MaxWork) * Unit} }

// UnitsOf returns the units that cover a number of ticks.
func UnitsOf(ticks int) int64 { return (int64(ticks) + Unit - 1) / Unit }

// TickBytes is the memory that planning typically keeps for a tick.
const TickBytes = 16

// pollTicks is the number of ticks between calls of a meter's watch.
const pollTicks = 1 << 16

// Watch makes the meter report the memory of planning as it grows. If watch fails, the budget is
// exhausted. Blocks have no watch.
func (m *Meter) Watch(watch func(bytes int64) error) *Meter {
	m.watch, m.nextPoll = watch, pollTicks
	return m
}

// Exhausted is the value with which a meter panics when its budget is used up. Planning has no side
// effects, so its entry points can recover and reject the statement.
type Exhausted struct{ Units int64 }

// Error implements error.
func (e Exhausted) Error() string {
	return fmt.Sprintf("the statement needs more than %d units of work to plan", e.Units)
}

// Run calls do, which charges the meter, and returns an Exhausted error if the budget runs out.
func (m *Meter) Run(do func()) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case Exhausted:
			err = p
		default:
			panic(p)
		}
	}()
	do()
	return nil
}

// On reports whether the meter is enabled.
func (m *Meter) On() bool { return m != nil && !m.off }

// Pay charges the given number of ticks. It panics with Exhausted if they exceed the budget.
func (m *Meter) Pay(ticks int) {
	if !m.On() {
		return
	}
	if m.used += int64(ticks); m.watch != nil && m.used >= m.nextPoll && m.used <= m.limit {
		if m.nextPoll = m.used + pollTicks; m.watch(TickBytes*m.used) != nil {
			m.limit = 0
		}
	}
	if m.used > m.limit {
		panic(Exhausted{m.limit / Unit})
	}
}

// PaySearch charges for a linear search of n small items, such as names or column numbers.
func (m *Meter) PaySearch(n int) { m.Pay(n / 16) }

// PayScan charges for sorting and searching n entries of the catalog.
func (m *Meter) PayScan(n int) { m.Pay(3 * n) }

// Gone reports whether the charges have exceeded the budget.
func (m *Meter) Gone() bool { return m.On() && m.used > m.limit }

// Left returns the units that remain.
func (m *Meter) Left() int64 {
	if !m.On() {
		return MaxWork
	}
	return max(0, m.limit-m.used) / Unit
}

// Used returns the work charged so far in units, capped at the budget.
func (m *Meter) Used() int64 {
	if !m.On() {
		return 0
	}
	return (min(m.used, m.limit) + Unit - 1) / Unit
}
