package statement

// SetConstraints sets when deferrable constraints are checked, for the rest of the transaction.
type SetConstraints struct {
	Info
	Constraints []uint32 // constraint IDs; nil for ALL
	Deferred    bool
}

// Tag implements Statement.
func (*SetConstraints) Tag() string { return "SET CONSTRAINTS" }

func (*SetConstraints) isStatement() {}
