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
	Gap             *Gap     // set if this is a gap; the fields below are then empty
	Key             []byte   // key of a queue message
	Body            []byte   // nil for a tombstone (a queue message with a null value)
	Headers         []Header // headers of a queue message
	// KeyValue and Value are Key and Body as read with their schemas, if a registry has those.
	KeyValue, Value *Value
	// PositionOnly is true if the record has no content, like the marker that ends a transaction.
	PositionOnly bool
	// Partitioned is true if the source has other partitions, whose order relative to this record is
	// not known.
	Partitioned bool
	// Client and ToDevice are set only for recorded serial traffic. Client identifies the sender and
	// is empty for the device. ToDevice is the direction.
	Client   string
	ToDevice bool
}

// Header is a header of a queue message.
type Header struct {
	Name  string
	Value []byte
}

// Gap is an interval in which input was or may have been lost.
type Gap struct {
	Since, Until time.Time
	Missing      int64 // number of lost records, or 0 if unknown
	Cause        string
	// Rewinds is true if the gap does not advance the position, which then cannot identify it.
	Rewinds bool
}

// ErrHeader reports that a record is a header line with the column names. It is skipped without
// becoming a row or a dead letter.
var ErrHeader = errors.New("a header that names the columns, not a row")

// DecodeError explains why a record cannot become a row of the relation.
type DecodeError struct {
	Column string // empty if the error concerns the entire record
	Reason string
	// ChangeEvent is true if the record is a change event although the frame does not say so. It must
	// not be skipped.
	ChangeEvent bool
}

func (b *DecodeError) Error() string {
	if b.Column == "" {
		return b.Reason
	}
	return "column " + b.Column + ": " + b.Reason
}
