package statement

import "weir/stream/catalog"

// Numbered is a serial or identity column whose sequence the statement creates. The column's
// default can be set only when the statement runs, because the sequence has no ID before that.
type Numbered struct {
	Of       *catalog.Relation // the definition that contains the column
	Column   int
	Sequence *catalog.Relation // has no ID yet
	// Later is set if a later subcommand made the column an identity column, so that existing rows are
	// not assigned values from the sequence.
	Later bool
}

// CreateSequence defines a sequence.
type CreateSequence struct {
	Info
	Relation *catalog.Relation // as in CreateStream
	Exists   bool              // IF NOT EXISTS found the name taken; nothing to do
}

// AlterSequence changes the definition of a sequence or restarts it.
type AlterSequence struct {
	Info
	Relation *catalog.Relation // the new definition, with its ID; nil if there is nothing to do
	Restart  *int64            // the value to restart at, or nil
}

// Tag implements Statement.
func (*CreateSequence) Tag() string { return "CREATE SEQUENCE" }

// Tag implements Statement.
func (*AlterSequence) Tag() string { return "ALTER SEQUENCE" }

func (*CreateSequence) isStatement() {}
func (*AlterSequence) isStatement()  {}
