package statement

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// Alter replaces the definition of a relation.
type Alter struct {
	Info
	What string // the command tag
	// Relation is the new definition, with its ID, or nil if there is nothing to do.
	Relation *catalog.Relation
	// Drops lists the relations to drop first, dependents before their dependencies. Indexes lists the
	// indexes that are dropped with a column.
	Drops, Indexes []uint32
	// Set rewrites the existing rows. It holds one expression over the old columns for each column of
	// the new definition, and is nil if the stored rows stay unchanged.
	Set []expr.Expr
	// DropsColumn is set if the values of dropped columns must be cleared. Set does that, except in a
	// table with a history.
	DropsColumn bool
	// Verify is set if existing rows must be validated against the constraints of the new definition.
	Verify bool
	// KeptChecks is true for each CHECK constraint of Relation that the statement does not affect.
	// Existing rows are not validated against those.
	KeptChecks []bool
	// Sequences holds the new definitions of the sequences of identity columns whose type changes.
	Sequences []*catalog.Relation
	// Roles lists the roles that the statement names in a policy. They must exist.
	Roles []string
	// Relabels is set if the statement renames a label of an enum. Relabeled then has the changes of
	// other relations, in dependency order, and their Reindexed the new definitions of their indexes.
	Relabels           bool
	OldLabel, NewLabel string
	Relabeled          []*Alter
	Reindexed          []*catalog.Index // also the indexes whose predicates read a retyped column
	// Followers has the changes of the tables and streams that follow from the change of a domain.
	Followers []*Alter
	// Keyed is set if the statement adds a primary key by which the rows can be stored. It also
	// rewrites them by that key. It replaces the statement wherever that is possible: for a table
	// that one block can rewrite, and in a job that has no other statements.
	Keyed *Alter
}

// Truncate deletes all rows of some tables.
type Truncate struct {
	Info
	Tables  []uint32
	Restart bool // RESTART IDENTITY: also restart their sequences
}

// CreateTableAs creates a table from the result of a query.
type CreateTableAs struct {
	Info
	Relation *catalog.Relation // as in CreateStream
	Source   plan.Node         // its visible columns become the table's; nil for WITH NO DATA
	Exists   bool              // IF NOT EXISTS found the name taken; nothing to do
}

// RenameIndex renames an index.
type RenameIndex struct {
	Info
	Index uint32 // 0 if there is nothing to do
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

// RefreshTag is the command tag of REFRESH MATERIALIZED VIEW, which is bound as a Release.
const RefreshTag = "REFRESH MATERIALIZED VIEW"
