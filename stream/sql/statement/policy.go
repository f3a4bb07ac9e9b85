package statement

import "weir/stream/catalog"

// RowSecurity tells the binder to whom policies apply.
type RowSecurity interface {
	// Restricting returns the definition whose policies restrict a role's access to a relation, or nil
	// if there is none. For a query of a past state, it is newer than the definition that is read.
	Restricting(relation uint32, role string) *catalog.Relation
}

// PastState is a RowSecurity whose state may have been chosen by its height.
type PastState interface {
	// Past reports whether it was. What a catalog.PolicyQuery allowed then may be hidden by now.
	Past() bool
}

// RowCheck names a test of the rows that a statement writes.
type RowCheck struct {
	Command catalog.Command
	New     bool // it is for a new row, and not for the one that ON CONFLICT finds
}

// RowChecks holds the tests that need a catalog.PolicyQuery. Each returns the rows that pass.
type RowChecks map[RowCheck]*Asked

// Barrier describes the security barrier of a statement; see package barrier.
type Barrier struct {
	// Hides reports whether the reader may not read all rows of a relation that a plain view reads.
	Hides func(relation uint32) bool
	// Frozen is set if validators will run the statement, so that its plan must be the one that they
	// make. If that plan is unsafe, the statement is refused.
	Frozen bool
}

// The hints of statements that validators would let see hidden rows.
const (
	HintBarrier      = "Write the condition as (condition)::int = 1, which sees only visible rows."
	HintViewFunction = "Call the view's table function directly."
)

// Restriction says which policies the Source of an UPDATE or DELETE applies to its target.
type Restriction uint8

// The restrictions.
const (
	Unrestricted Restriction = iota
	// ByCommand is for a statement that reads no column of its target. Only the policies for its own
	// command apply.
	ByCommand
	// ByCommandAndSelect adds the policies for SELECT, which new rows must then pass too.
	ByCommandAndSelect
)
