package catalog

import "strconv"

// IdleTimeout is the option of a stream that has IdleMicros, in decimal.
const IdleTimeout = "idle_timeout"

// IdleMicros is the time without an append after which the watermarks of a stream follow block
// time; 0 if they never do.
func (r *Relation) IdleMicros() int64 {
	micros, _ := strconv.ParseInt(r.Options.Get(IdleTimeout), 10, 64)
	return micros
}
