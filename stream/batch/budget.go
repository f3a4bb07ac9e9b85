package batch

import (
	"math"

	"weir/stream/value"
)

// Budget is the work that a statement may still do, in rows read or produced as Batch.Work counts
// them. A nil Budget is unlimited.
type Budget struct {
	Left int64
	// Spent is set once a charge has exceeded the budget.
	Spent bool
	// Metered enables the byte budget and the other charges that protocol version 3 added.
	Metered bool
	// Bytes is the number of bytes that may still be read, computed or written.
	Bytes int64
	// Abort makes Charge panic with Exhausted instead of returning false, so that even a loop that
	// ignores the result is stopped.
	Abort bool
}

// Exhausted is the panic value that aborts a computation whose budget is used up.
type Exhausted struct{}

// Prices under a metered budget.
const (
	// UnitBytes is the number of bytes that a transaction may use per unit of its work budget.
	UnitBytes = 256
	// StoredByteWeight is the factor by which a stored byte is charged, since it is copied, hashed and
	// written to disk.
	StoredByteWeight = 4
	// ReadElements is the number of elements of documents and arrays that are validated for one unit
	// when a stored row is read, and KeyElements the number that are encoded as a key.
	ReadElements = 32
	KeyElements  = 16
)

// Meter enables metering, and sets the byte budget in proportion to the remaining work.
func (b *Budget) Meter() *Budget {
	b.Metered, b.Bytes = true, UnitBytes*min(b.Left, math.MaxInt64/UnitBytes)
	return b
}

// Meters reports whether Charge has any effect.
func (b *Budget) Meters() bool { return b != nil && b.Metered }

// Charge deducts work and bytes from a metered budget and reports whether the budget sufficed. An
// unmetered budget is not charged.
func (b *Budget) Charge(work, bytes int64) bool {
	if !b.Meters() {
		return true
	}
	if b.Bytes -= bytes; b.Bytes < 0 {
		b.Left, b.Bytes, b.Spent = 0, 0, true
	}
	if !b.Take(work) && b.Abort {
		panic(Exhausted{})
	}
	return !b.Spent
}

// ChargeElements charges a metered budget for processing the elements of values the given number of
// times, at perUnit elements for a unit.
func (b *Budget) ChargeElements(times, perUnit int64, values ...value.Datum) {
	if b.Meters() {
		b.Charge(times*value.Elements(values...)/perUnit, 0)
	}
}

// Remaining returns the remaining work, or the remaining bytes converted to units of work if that
// is less.
func (b *Budget) Remaining() int64 {
	if b.Metered {
		return min(b.Left, b.Bytes/UnitBytes)
	}
	return b.Left
}

// Take deducts n units of work and reports whether the budget sufficed.
func (b *Budget) Take(n int64) bool {
	if b == nil {
		return true
	}
	if n > b.Left {
		b.Left, b.Spent = 0, true
	}
	if !b.Spent {
		b.Left -= n
	}
	return !b.Spent
}

// Gone reports whether a charge has exceeded the budget.
func (b *Budget) Gone() bool { return b != nil && b.Spent }

// Within returns the lesser of limit and the remaining work. A limit of 0 means unlimited, so a
// non-nil budget returns at least 1.
func (b *Budget) Within(limit int64) int64 {
	switch {
	case b == nil:
		return limit
	case limit == 0:
		return max(1, b.Left)
	}
	return max(1, min(limit, b.Left))
}
