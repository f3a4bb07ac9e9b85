package fn

import "math"

// Limits bounds the values and rows that functions produce. A nil *Limits has the limits of
// protocol versions 1 and 2: MaxTextResult and MaxSetRows.
type Limits struct {
	// ValueBytes is the maximum size of one value.
	ValueBytes int
	// SetRows is the maximum number of rows from one call of a set-returning function.
	SetRows int64
	// Reserve, if set, is called before a large value is allocated. It aborts the query by panicking
	// if the query cannot hold that many more bytes.
	Reserve func(bytes int64)
}

// Unlimited is the value of Limits.SetRows for callers that bound the rows themselves.
const Unlimited = math.MaxInt64

// MaxQueryValue is the maximum size in bytes of a value in an ad hoc query, as in PostgreSQL.
const MaxQueryValue = 1<<30 - 1

// MaxSetRows returns the maximum number of rows from one call of a set-returning function.
func (l *Limits) MaxSetRows() int64 {
	if l == nil {
		return MaxSetRows
	}
	return l.SetRows
}
