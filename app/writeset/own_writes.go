package writeset

import (
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
)

// CheckOwnWrites rejects a plan that reads a stream or a view which the transaction has changed,
// since those show its writes only after it has committed.
func (s *State) CheckOwnWrites(p plan.Node) *tx.Reject {
	if s.X.Rules.Has(legacy.ReadsMissOwnWrites) && !s.session || s.sideEffects == nil &&
		len(s.firstMarks)+len(s.Appended)+len(s.Erasures)+len(s.relations) == 0 {
		return nil
	}
	read := slices.DeleteFunc(plan.Inputs(p), func(id uint32) bool { return id == s.retracting })
	visited := 0
	outdated := sql.Outdated(s.Catalog(), read, func(def *catalog.Relation) bool {
		visited += 1 + def.DependencyCost()
		return s.hasChanged(def)
	})
	if s.Budget.Take(int64(visited / statusesPerUnit)); outdated == nil {
		return nil
	}
	rej := tx.RejectSQL("0A000", sql.OwnWritesMessage(outdated))
	rej.Hint = sql.OwnWritesHint
	return rej
}

// hasChanged reports whether the transaction has changed the rows of a relation, as far as the
// current statement can see.
func (s *State) hasChanged(def *catalog.Relation) bool {
	if def.Kind == catalog.Stream {
		return slices.Contains(s.Appended, def.ID) || s.routineAppended(def.ID) ||
			len(s.ErasedFrom(def.ID)) > 0
	}
	if !def.Grows() {
		return false
	}
	u := units.RowsOf(def)
	if s.X.Relations[def.ID] != nil && s.X.RowsOf(def.ID) != u {
		return true // it was truncated, loaded or rewritten
	}
	first, used := s.firstMarks[u]
	if !used || s.overlays[u] == nil {
		return false
	}
	if s.pinned == nil {
		return s.overlays[u].Mark() > first
	}
	at := slices.Index(s.order, s.overlays[u])
	return at < len(s.pinned.marks) && s.pinned.marks[at] > first
}

// HasChanged reports whether the transaction has changed the rows of a stream or a table.
func (s *State) HasChanged(id uint32) bool {
	def := s.Catalog().ByID(id)
	return def != nil &&
		(s.hasChanged(def) || def.Corrected() && s.hasChanged(s.Catalog().CorrectionsOf(def)))
}

// Targets reports whether the transaction has tried to write to a table, even if it found no row.
func (s *State) Targets(def *catalog.Relation) bool {
	_, used := s.firstMarks[units.RowsOf(def)]
	return used && def.Grows()
}

// OwnWrites returns how many writes the transaction has made to the rows of a table.
func (s *State) OwnWrites(table uint32) int {
	def := s.Catalog().ByID(table)
	if def == nil || !def.Grows() {
		return 0
	}
	u := units.RowsOf(def)
	if first, used := s.firstMarks[u]; used && s.overlays[u] != nil {
		return s.overlays[u].Mark() - first
	}
	return 0
}

// AnswerRetraction is AnswerAll for the source of a DELETE on a stream. The caller has checked that
// it selects none of the transaction's own rows of that stream.
func (s *State) AnswerRetraction(st *sql.Delete) (*engine.Rows, *tx.Reject) {
	defer func(before uint32) { s.retracting = before }(s.retracting)
	s.retracting = st.Target
	return s.AnswerAll(st.Source)
}
