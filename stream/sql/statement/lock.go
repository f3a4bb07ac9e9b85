package statement

import (
	"iter"
	"slices"

	"weir/stream/plan"
	"weir/stream/value"
)

// Locking is a row-locking clause of a query, such as FOR UPDATE.
type Locking struct {
	// Relations lists the IDs of the tables in FROM that the clause applies to.
	Relations []uint32
	Strength  LockStrength
	Wait      LockWait
	// Views is set if it also applies to a plain view.
	Views bool
}

// Held is a table whose rows a locking clause locks. Columns is the number of columns in its key.
type Held struct {
	Relation uint32
	Columns  int
}

// LockedKeys yields the table and the primary key of each row that a visible row of Keys locks.
func (q *Select) LockedKeys(row []value.Datum) iter.Seq2[uint32, []value.Datum] {
	return func(yield func(uint32, []value.Datum) bool) {
		rest := row[len(q.Columns):]
		for _, h := range q.Held {
			key := rest[:h.Columns]
			rest = rest[h.Columns:]
			// The nullable side of an outer join may have no row.
			if !slices.ContainsFunc(key, value.Datum.IsNull) && !yield(h.Relation, key) {
				return
			}
		}
	}
}

// Unkeyed returns the relations whose rows a query may lock through a subquery or a view, so that
// Keys does not name them.
func (q *Select) Unkeyed() (ids []uint32) {
	for _, l := range q.Lock {
		if ids = append(ids, l.Relations...); l.Views {
			ids = plan.Inputs(q.Plan)
			break
		}
	}
	return slices.DeleteFunc(ids, func(id uint32) bool {
		return slices.ContainsFunc(q.Held, func(h Held) bool { return h.Relation == id })
	})
}

// LockStrength is a row lock mode.
type LockStrength uint8

// The row lock modes, from weakest to strongest.
const (
	ForKeyShare LockStrength = iota
	ForShare
	ForNoKeyUpdate
	ForUpdate
)

// String returns the SQL clause.
func (s LockStrength) String() string {
	return [...]string{"FOR KEY SHARE", "FOR SHARE", "FOR NO KEY UPDATE", "FOR UPDATE"}[s]
}

// LockWait specifies how a query treats rows that other sessions have locked.
type LockWait uint8

// The lock wait policies.
const (
	LockWaits  LockWait = iota // wait for the lock
	SkipLocked                 // skip the row
	NoWait                     // fail with 55P03
)
