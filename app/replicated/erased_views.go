package replicated

import (
	"slices"

	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// ErasedAfter reports whether anything was erased after a height, from any relation.
func (s *Snapshot) ErasedAfter(height int64) bool { return s.later.newestHeight() > height }

// ShowsErased returns 55000 if the rows or errors that a materialized view has in this snapshot may
// show erased rows: those of a later ERASE, or those of an earlier one while it is not live.
func (s *Snapshot) ShowsErased(def *catalog.Relation) error {
	if def.Kind == catalog.Errors {
		def = s.Catalog.ByID(def.Of)
	}
	if def.Kind != catalog.View {
		return nil
	}
	after := s.Height()
	if st, _ := s.Status(def.ID); st.State != catalog.Live {
		after = 0
	}
	if !s.ErasedAfter(after) {
		return nil
	}
	for _, source := range s.Catalog.SourcesBelow(def) {
		list, now := s.later.of(units.Log(source.ID))
		if slices.ContainsFunc(list, func(e Erased) bool {
			return e.Height > after && (e.Height <= s.Height() || e.Expired(now) && s.had(source, &e))
		}) && sysunits.Shows(s.Catalog, s.Status, def, source.ID) {
			rej := tx.RejectSQL("55000", txt.Sprintf(
				"%q cannot be read at height %d: it may show rows that were erased from %q", def.Name,
				s.Height(), source.Name))
			rej.Hint = "Read a height after the ERASE at which the view is live."
			return rej
		}
	}
	return nil
}

// had reports whether a stream or a table may have had the rows of a later erasure.
func (s *Snapshot) had(source *catalog.Relation, e *Erased) bool {
	if source.Kind != catalog.Stream {
		return true
	}
	log, err := s.storedLog(units.Log(source.ID)) // fails if the stream was dropped
	return err != nil || log != nil && e.First < log.Size()
}
