package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/statement"
)

// withPortion turns a bound UPDATE or DELETE into a correction if it has FOR PORTION OF.
func (b *binder) withPortion(bound statement.Statement, err error) (statement.Statement, error) {
	p := b.raw.Clauses.Portion
	if p == nil || err != nil {
		return bound, err
	}
	if p.Period.Name != "system_time" {
		return nil, b.unsupported(p.Period.At, "FOR PORTION OF a period other than SYSTEM_TIME is",
			"Split the rows with UPDATE and INSERT in one transaction.")
	}
	if statement.ThroughOf(bound) != nil {
		return nil, b.unsupported(p.At, "FOR PORTION OF through a view is", "Name the table.")
	}
	var st *statement.Correction
	var assigned []int
	simple := false // the statement needs only the version at hand
	switch s := bound.(type) {
	case *statement.Update:
		st = &statement.Correction{Target: s.Target, Key: s.Key, Where: s.Where, Set: s.Set}
		assigned, simple = s.Named, s.Source == nil && s.Returning == nil
	case *statement.Delete:
		st = &statement.Correction{Target: s.Target, Key: s.Key, Where: s.Where}
		simple = s.Source == nil && s.Returning == nil
	}
	if err := b.checkCorrectable(b.catalog.ByID(st.Target), assigned, p.At); err != nil {
		return nil, err
	}
	if !simple || b.hasVolatile {
		return nil, b.unsupported(p.At, "FOR PORTION OF with a join, a subquery, RETURNING, a volatile "+
			"function or row-level security is",
			"Find the rows in a query first, and name them by their keys.")
	}
	if st.From, _, err = b.systemTimeBound(p.From); err != nil {
		return nil, err
	}
	if st.To, _, err = b.systemTimeBound(p.To); err != nil {
		return nil, err
	}
	return st, b.checkExprs(nil, []expr.Expr{st.From, st.To})
}

// checkCorrectable rejects a relation whose history cannot be corrected in the assigned columns.
func (b *binder) checkCorrectable(r *catalog.Relation, assigned []int, at int) error {
	inKey := func(c int) bool {
		added := func(u catalog.Unique) bool { return u.Primary && slices.Contains(u.Columns, c) }
		return slices.Contains(r.Key, c) || slices.ContainsFunc(r.Uniques, added)
	}
	switch {
	case !r.Versioned:
		return b.errorf(at, stateWrongObject, "%q is not a table with history", r.Name)
	case catalog.IsTemporary(r.ID):
		return b.unsupported(at, "FOR PORTION OF on a temporary table is", "Use a permanent table.")
	case !r.PerTransaction(): // a correction would overwrite the version of the same time
		return b.unsupported(at, "correcting a history from before protocol version 3 is",
			"Record the correction as a new version, with UPDATE.")
	case slices.ContainsFunc(assigned, inKey):
		return b.unsupported(at, "changing the primary key with FOR PORTION OF is",
			"The versions of a row are identified by its key.")
	}
	_, err := b.historyOf(r, at)
	return err
}
