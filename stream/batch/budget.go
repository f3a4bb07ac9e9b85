package batch

import "math"

// Budget is how much a statement may still do: rows read or made, as Work counts them. A nil one
// has no end.
type Budget struct {
	Left int64
	// Spent: more was asked for than there was.
	Spent bool
	// Metered enables the budget of bytes, and the charges that protocol version 3 added.
	Metered bool
	// Bytes is how many bytes may still be read, computed or written.
	Bytes int64
	// Abort makes Charge panic with Exhausted instead of returning false, which stops any loop.
	Abort bool
}

// Exhausted is the panic that ends a computation whose budget is used up.
type Exhausted struct{}

// Prices under a metered budget.
const (
	// UnitBytes is how many bytes a transaction may use for each unit of work that it has.
	UnitBytes = 256
	// KeptWeight is how many times a stored byte counts: it is copied, hashed and written to disk.
	KeptWeight = 4
)

// Meter gives the budget its bytes, in proportion to the work that it has left.
func (b *Budget) Meter() *Budget {
	b.Metered, b.Bytes = true, UnitBytes*min(b.Left, math.MaxInt64/UnitBytes)
	return b
}

// Meters reports whether Charge has any effect.
func (b *Budget) Meters() bool { return b != nil && b.Metered }

// Charge takes work and bytes from a metered budget, and reports whether there was as much. Other
// budgets are not charged.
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

// Remaining is how many units are left if the bytes used are paid for in units too.
func (b *Budget) Remaining() int64 {
	if b.Metered {
		return min(b.Left, b.Bytes/UnitBytes)
	}
	return b.Left
}

// Take takes n from the budget, and reports whether there was as much.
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

// Gone reports whether more was asked for than there was.
func (b *Budget) Gone() bool { return b != nil && b.Spent }

// Within is the lesser of a limit and what is left. 0 stands for no limit, so it gives at least 1.
func (b *Budget) Within(limit int64) int64 {
	switch {
	case b == nil:
		return limit
	case limit == 0:
		return max(1, b.Left)
	}
	return max(1, min(limit, b.Left))
}
