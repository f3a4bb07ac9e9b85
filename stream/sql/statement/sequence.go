package statement

import "weir/stream/catalog"

// Numbered is a column that gets a sequence of its own with the statement: its default draws from
// it, which has no id before.
type Numbered struct {
	Of       *catalog.Relation // the definition that has the column
	Column   int
	Sequence *catalog.Relation // without an id
	// Later: the column became an identity by a later subcommand, so existing rows get no numbers.
	Later bool
}

// CreateSequence defines a sequence.
type CreateSequence struct {
	Info
	Relation *catalog.Relation // as in CreateStream
	Exists   bool              // IF NOT EXISTS and the name is taken: nothing to do
}

// AlterSequence gives a sequence another definition, or another number.
type AlterSequence struct {
	Info
	Relation *catalog.Relation // the next definition, with its id; nil: there is nothing to do
	Restart  *int64            // its next number; nil: it goes on
}

// Tag implements Statement.
func (*CreateSequence) Tag() string { return "CREATE SEQUENCE" }

// Tag implements Statement.
func (*AlterSequence) Tag() string { return "ALTER SEQUENCE" }

func (*CreateSequence) isStatement() {}
func (*AlterSequence) isStatement()  {}
