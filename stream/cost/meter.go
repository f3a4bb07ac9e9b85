package cost

import "fmt"

// Unit is the number of ticks in a unit of work. A tick is about what it takes to visit or copy one
// node of an expression: 60 ns and 30 allocated bytes at most.
const Unit = 16

// MaxWork is how many units of work planning one statement may take; else 54001.
const MaxWork = 2_000_000

// Meter is a budget of work. One that is nil or Off charges nothing and measures nothing.
type Meter struct {
	limit, used int64 // in ticks
	off         bool
}

// Off is the meter of statements that protocol versions without metered planning execute.
var Off = &Meter{off: true}

// New returns a budget of so many units, MaxWork at most.
func New(units int64) *Meter { return &Meter{limit: min(units, MaxWork) * Unit} }

// Exhausted is what a meter panics with when its budget is gone. Planning changes nothing, so its
// entry points recover and refuse the statement.
type Exhausted struct{ Units int64 }

// Error implements error.
func (e Exhausted) Error() string {
	return fmt.Sprintf("the statement needs more than %d units of work to plan", e.Units)
}

// Run calls a function that charges the meter. The error is Exhausted.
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

// On reports whether the meter counts.
func (m *Meter) On() bool { return m != nil && !m.off }

// Pay charges ticks.
func (m *Meter) Pay(ticks int) {
	if !m.On() {
		return
	}
	if m.used += int64(ticks); m.used > m.limit {
		panic(Exhausted{m.limit / Unit})
	}
}

// PaySearch charges for comparing with n small items, such as names or column numbers.
func (m *Meter) PaySearch(n int) { m.Pay(n / 16) }

// PayScan charges for sorting and searching n entries of the catalog.
func (m *Meter) PayScan(n int) { m.Pay(3 * n) }

// Gone reports whether more was charged than the budget has.
func (m *Meter) Gone() bool { return m.On() && m.used > m.limit }

// Used is the work that was charged, in units, up to the budget.
func (m *Meter) Used() int64 {
	if !m.On() {
		return 0
	}
	return (min(m.used, m.limit) + Unit - 1) / Unit
}
