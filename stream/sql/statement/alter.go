package statement

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// Alter gives a relation another definition.
type Alter struct {
	Info
	What string // its tag
	// Relation is the next definition, with its id; nil: there is nothing to do.
	Relation *catalog.Relation
	// Drops are relations that go before, dependents first, and Indexes those that go with a column.
	Drops, Indexes []uint32
	// Set makes the row of the next definition out of each row that there is: an expression per
	// column over the old ones. nil: rows stay as they are stored.
	Set []expr.Expr
	// Judged: the rows that there are must pass the constraints of the next definition.
	Judged bool
	// Sequences are the next definitions of the sequences of identity columns that get another type.
	Sequences []*catalog.Relation
}

// Truncate takes all rows of tables.
type Truncate struct {
	Info
	Tables  []uint32
	Restart bool // RESTART IDENTITY: their sequences begin again
}

// CreateTableAs makes a table out of the answer of a query.
type CreateTableAs struct {
	Info
	Relation *catalog.Relation // as in CreateStream
	Source   plan.Node         // its visible columns are those of the table; nil: WITH NO DATA
	Exists   bool              // IF NOT EXISTS and the name is taken: nothing to do
}

// RenameIndex gives an index another name.
type RenameIndex struct {
	Info
	Index uint32 // 0: there is nothing to do
	Name  string
}

// Tag implements Statement.
func (s *Alter) Tag() string { return s.What }

// Tag implements Statement.
func (*RenameIndex) Tag() string { return "ALTER INDEX" }

// Tag implements Statement.
func (*Truncate) Tag() string { return "TRUNCATE TABLE" }

// Tag implements Statement.
func (s *CreateTableAs) Tag() string {
	if s.Source == nil {
		return "CREATE TABLE AS"
	}
	return "SELECT"
}

func (*Alter) isStatement()         {}
func (*RenameIndex) isStatement()   {}
func (*Truncate) isStatement()      {}
func (*CreateTableAs) isStatement() {}

// RefreshTag is the tag of the Release that REFRESH MATERIALIZED VIEW is.
const RefreshTag = "REFRESH MATERIALIZED VIEW"
