package statement

// Locking is a row-locking clause of a query, such as FOR UPDATE.
type Locking struct {
	// Relations lists the IDs of the tables in FROM that the clause applies to.
	Relations []uint32
	Strength  LockStrength
	Wait      LockWait
}

// Held is a table whose rows a locking clause locks. Columns is the number of columns in its key.
type Held struct {
	Relation uint32
	Columns  int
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
