package jsonpath

import "weir/stream/value"

// Meter is charged during an evaluation, in plain function calls.
type Meter interface {
	// Charge returns an error if the budget is exhausted, which ends the evaluation.
	Charge(calls int64) *value.Error
	// CallsLeft returns a number of calls that exhausts the budget.
	CallsLeft() int64
}

const (
	stepCalls   = 12  // calls per step
	doubleCalls = 128 // for .double(), which parses and prints a float
	textBytes   = 4   // bytes of a string or a wide number that count as one call when it is read
	digitCalls  = 8   // for each digit of a wide number in exact arithmetic
	// matcherSteps is what creating the matcher of a regular expression counts as.
	matcherSteps = 1000
)

// Metered returns a copy of the path whose evaluations charge m.
func (p *Path) Metered(m Meter) *Path {
	metered := *p
	metered.meter = m
	return &metered
}

// charge reports whether the meter, if there is one, covers the given number of calls.
func (e *eval) charge(calls int) bool {
	if e.meter == nil {
		return true
	}
	err := e.meter.Charge(int64(calls))
	if err != nil {
		e.abort(err)
	}
	return err == nil
}

// read is charge for reading the text of an item.
func (e *eval) read(j *value.JSON) bool { return e.charge((len(j.Str) + len(j.Wide)) / textBytes) }
