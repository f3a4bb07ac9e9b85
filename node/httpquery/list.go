package httpquery

import (
	"cmp"
	"slices"

	"weir/client/api"
	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
)

// All returns the relations that queries can read, ordered by schema and name.
func All(cat *catalog.Catalog) []*catalog.Relation {
	out := slices.DeleteFunc(slices.Clone(cat.All()), func(def *catalog.Relation) bool {
		return def.Kind == catalog.Successor
	})
	slices.SortFunc(out, func(a, b *catalog.Relation) int {
		return cmp.Or(cmp.Compare(schema(cat, a), schema(cat, b)), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// schema returns the name of a relation's schema, or "" for public.
func schema(cat *catalog.Catalog, def *catalog.Relation) string {
	if def.Schema == catalog.Public {
		return ""
	}
	return cat.SchemaName(def.Schema)
}

// Listed returns the list entry of a relation, without row counts. It includes the definition
// unless brief is set.
func Listed(
	cat *catalog.Catalog, status func(view uint32) (catalog.Status, bool), def *catalog.Relation,
	brief bool,
) api.RelationInfo {
	one := api.RelationInfo{
		Relation: api.Relation{ID: def.ID, Name: def.Name, Kind: Kind(def), Version: def.Version},
		Text:     texts.QuoteIdent(def.Name), Of: def.Of, Part: parts[def.Kind],
		System: def.System(), Schema: schema(cat, def), Owner: def.Owner,
	}
	if one.Schema != "" {
		one.Text = texts.QuoteIdent(one.Schema) + "." + one.Text
	}
	if !brief {
		one.Relation, one.SQL = Relation(def), def.SQL
	}
	if def.Kind == catalog.View || def.Kind == catalog.PlainView {
		for _, id := range slices.Concat(def.Inputs, def.Uses) {
			if cat.ByID(id) != nil && !slices.Contains(one.Inputs, id) {
				one.Inputs = append(one.Inputs, id)
			}
		}
	}
	if st, ok := status(def.ID); ok && def.Kind == catalog.View {
		one.State, one.Reason, one.Errors = pgcatalog.StateName(st.State), st.Reason, st.ErrorCount
	}
	return one
}

// parts names the kinds of auxiliary relation, such as <stream>_late, that belong to another
// relation.
var parts = map[catalog.Kind]string{
	catalog.Late: "late", catalog.Rejected: "rejected", catalog.Errors: "errors",
	catalog.History: "history", catalog.OnTime: "on_time", catalog.Corrections: "corrections",
}
