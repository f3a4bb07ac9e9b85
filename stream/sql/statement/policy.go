package statement

import "weir/stream/catalog"

// RowSecurity tells the binder to whom policies apply.
type RowSecurity interface {
	// Restricting returns the definition whose policies restrict a role's access to a relation, or nil
	// if there is none. For a query of a past state, it is newer than the definition that is read.
	Restricting(relation uint32, role string) *catalog.Relation
}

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
