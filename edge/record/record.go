package record

import (
	"errors"
	"time"
)

// Record is one message, frame or line of a source, or a gap between two. Its byte slices belong to
// the reader that returned it, and are valid until the next read.
type Record struct {
	// Next is the source position after the record. Reading from there returns the next record.
	Next int64
	// At is the time of receipt, or the timestamp of a queue message. ClockUnverified is true if the
	// clock was not known to be correct at that time.
	At              time.Time
	ClockUnverified bool
	Gap             *Gap   // set if this is a gap; the fields below are then empty
	Key             []byte // key of a queue message
	Body            []byte // nil for a tombstone (a queue message with a null value)
	// Client and ToDevice are set only for recorded serial traffic. Client identifies the sender and
	// is empty for the device. ToDevice is the direction.
	Client   string
	ToDevice bool
}

// Gap is an interval in which input was or may have been lost.
type Gap struct {
	Since, Until time.Time
	Missing      int64 // number of lost records, or 0 if unknown
	Cause        string
}

// ErrHeader reports that a record is a header line with the column names. It is skipped without
// becoming a row or a dead letter.
var ErrHeader = errors.New("a header that names the columns, not a row")

// DecodeError explains why a record cannot become a row of the relation.
type DecodeError struct {
	Column string // empty if the error concerns the entire record
	Reason string
}

func (b *DecodeError) Error() string {
	if b.Column == "" {
		return b.Reason
	}
	return "column " + b.Column + ": " + b.Reason
}
