package fn

import "weir/stream/value"

// VolatileSource supplies the values of volatile functions, which differ from call to call:
// sequence values and random bits. If an Env has no source, calls of volatile functions fail.
type VolatileSource interface {
	// Next advances the sequence with the given relation id and returns its new value.
	Next(sequence uint32) (int64, *value.Error)
	// Last returns the value that the session or transaction most recently obtained from the sequence,
	// or from any sequence if the id is 0.
	Last(sequence uint32) (int64, *value.Error)
	// Set implements setval: n becomes the sequence's last value, or its next value if called is
	// false.
	Set(sequence uint32, n int64, called bool) *value.Error
	// Counter returns the current state of a sequence.
	Counter(sequence uint32) (last int64, called bool, err *value.Error)
	// Random returns 128 random bits.
	Random() ([16]byte, *value.Error)
}

// RandomGuard is implemented by a VolatileSource that does not always allow random().
type RandomGuard interface {
	// CheckRandom returns an error if random() cannot be called now.
	CheckRandom() *value.Error
}

// Clock supplies the values of clock_timestamp().
type Clock interface {
	// ReadClock returns the time in Unix microseconds.
	ReadClock() int64
}

// SessionCaller is implemented by the VolatileSource of a session. It provides functions that
// validators cannot run, such as pg_sleep.
type SessionCaller interface {
	// Ask calls the named session function with up to two arguments in text form.
	Ask(name, a, b string) (string, *value.Error)
}

// RoutineCaller is implemented by a VolatileSource that can execute statements.
type RoutineCaller interface {
	// CallRoutine runs a routine, and returns its result or the rows of its set, of the given type.
	CallRoutine(id uint32, args []value.Datum, types []value.Type, result value.Type) (
		[]value.Datum, *value.Error,
	)
}

// MarkVolatile marks f as volatile. Its calls are never constant-folded, and are evaluated exactly
// once per row.
func (f *Form) MarkVolatile() *Form {
	f.Volatile, f.Hidden = true, true
	return f
}
