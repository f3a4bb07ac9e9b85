package evidence

import (
	"slices"

	"weir/app"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// proveNames proves how the names in a query resolve. It proves the schemas of the search path and
// of the relations and functions used, and that no schema earlier in the path has a relation with
// the same name. A query that uses only the schema public needs none of this.
func proveNames(e *verify.Evidence, snap *app.Snapshot, st *sql.Select) error {
	n := &verify.Names{Path: st.Path}
	if n.Path == nil {
		n.Path = []string{catalog.PublicName}
	}
	schemas := slices.Clone(n.Path)
	for _, r := range append(slices.Clip(e.Relations), e.Views...) {
		schemas = append(schemas, snap.Catalog.SchemaName(snap.Catalog.ByID(r.ID).Schema))
	}
	for _, o := range e.Overloads {
		schemas = append(schemas, snap.Catalog.SchemaName(o.Schema))
	}
	slices.Sort(schemas)
	for _, name := range slices.Compact(schemas) {
		if !verify.NeedsProof(name) {
			continue
		}
		lo, hi := verify.SchemaRange(name)
		proof, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return err
		}
		n.Schemas = append(n.Schemas, verify.Schema{Name: name, Proof: proof})
	}
	for _, m := range missingNames(snap, st, e.SQL) {
		lo, hi := verify.RelationRange(m)
		proof, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return err
		}
		n.Missing = append(n.Missing, verify.Missing{Name: m, Proof: proof})
	}
	if st.Path != nil || len(n.Schemas)+len(n.Missing) > 0 {
		e.Names = n
	}
	return nil
}

// missingNames returns the names that a verifier expects to be proven absent. Binding records them
// only along an explicit search path.
func missingNames(snap *app.Snapshot, st *sql.Select, text string) []catalog.Name {
	path := verdict.ProvenPath(st.Path, snap.Rules())
	if slices.Equal(path, st.Path) {
		return st.Missing
	}
	q, err := sql.Query(text, snap.Catalog, sql.Options{
		Rules: protocol.Rules{}.In(snap.Rules().Database()), Path: path,
	})
	if err != nil {
		return nil // no verifier accepts the text
	}
	return q.Missing
}
