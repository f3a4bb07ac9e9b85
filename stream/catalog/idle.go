package catalog

import "strconv"

// IdleTimeout is the name of the stream option that stores IdleMicros as a decimal number.
const IdleTimeout = "idle_timeout"

// IdleMicros returns how long a stream must go without an append before its watermarks follow block
// time, or 0 if they never do.
func (r *Relation) IdleMicros() int64 {
	micros, _ := strconv.ParseInt(r.Options.Get(IdleTimeout), 10, 64)
	return micros
}
