package writeset

import (
	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/internal/bitset"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Access has the columns of its target that a statement uses. The zero value stands for whole rows.
type Access struct {
	Reads   *plan.Named // nil for whole rows, in which case Written is ignored
	Written []int
	// Through is set for a write through views. Reads then has columns of the first.
	Through *sql.Through
}

// mayWriteColumns reports whether privileges on columns allow a write.
func (s *State) mayWriteColumns(
	def *catalog.Relation, role string, right auth.Rights, a Access,
) bool {
	return a.Reads != nil &&
		sysunits.Covers(def, s.columnsOn(def.ID, role).For(right), bitset.Of(a.Written...))
}

// columnsOn returns a role's privileges on the columns of a relation.
func (s *State) columnsOn(id uint32, role string) (c auth.Columns) {
	if s.X.Rules.Supports(feature.ColumnPrivileges) {
		var err error
		if c, err = auth.ColumnsOn(s.System(units.KindAuth), id, role); Refusal(err) != nil {
			return auth.Columns{}
		}
	}
	return c
}

// ReadableColumns returns the part of a table's rows that the role may read, apart from policies.
func (s *State) ReadableColumns(def *catalog.Relation) plan.Named {
	granted := s.columnsOn(def.ID, s.Member.Role).Select
	if granted == "" {
		return plan.Named{}
	}
	if may, _ := auth.MayRead(s.System(units.KindAuth), def.ID, def.Owner, s.Member.Role); may {
		return plan.Named{}
	}
	return plan.Named{Partial: true, Columns: granted}
}
