package app

import (
	"fmt"

	"weir/app/schema"
	"weir/app/statement"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/substr"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// admitErasures refuses an ERASE under a view that would go on showing the rows, on a protocol
// version that leaves views alone.
func admitErasures(s *Snapshot, t *tx.Tx) error {
	for _, op := range t.Header.GetOperations() {
		st := op.GetStatement()
		role, text, assumed := statement.CutRole(st.GetSql())
		if !mentionsErase(text) {
			continue
		}
		if !assumed {
			role = t.Header.GetRole()
		}
		raws, err := sql.ParseAs(text, sql.Options{Rules: s.Rules()})
		if err != nil || len(raws) != 1 || raws[0].Clauses.Erase == nil {
			continue
		}
		path, err := schema.Path(s.Catalog, s.AuthReader(), role, st.GetPath())
		if err != nil {
			return err
		}
		name, cat := raws[0].Clauses.Erase.Stream, s.Catalog
		if name.Schema != "" {
			path = []string{name.Schema}
		}
		if path != nil {
			cat = cat.Along(path)
		}
		if source := cat.Lookup(name.Name); source != nil {
			if view := showingView(s, source); view != nil {
				rej := tx.RejectSQL("55000", fmt.Sprintf("materialized view %s would keep the erased rows "+
					"under protocol version %d", s.Catalog.Describe(view), s.Rules().Version()))
				rej.Hint = "Run weir upgrade. Or first SUSPEND the view WITHOUT BACKLOG, and afterwards " +
					"RESUME it FROM RETAINED, which loses what it has computed from expired rows."
				return rej
			}
		}
	}
	return nil
}

// mentionsErase spares other statements the parser.
func mentionsErase(text string) bool {
	_, _, found := substr.Cut(txt.ToLower(text), "erase")
	return found
}

// showingView returns a view that shows rows of a stream or of a table's history, and that can be
// read again without a rebuild. It returns nil if there is none.
func showingView(s *Snapshot, source *catalog.Relation) *catalog.Relation {
	if source.Kind != catalog.Stream {
		if source = s.Catalog.HistoryOf(source); source == nil {
			return nil
		}
	}
	for _, v := range s.Catalog.Dependents(source.ID) {
		st, _ := s.Status(v.ID)
		if (st.State != catalog.Suspended || st.Watermark != nil) &&
			sysunits.Shows(s.Catalog, s.Status, v, source.ID) {
			return v
		}
	}
	return nil
}
