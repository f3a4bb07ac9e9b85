package pgcatalog

import (
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
)

// indexMethods has the OIDs of the access methods that an index can be declared with. Only an
// EXCLUDE constraint can name another than btree.
var indexMethods = map[string]int{"btree": btree, "hash": 405, "gist": 783, "spgist": 4000}

// indexMethod returns the declared access method of an index, which is nil for a primary key.
func indexMethod(def *catalog.Relation, x *catalog.Index) string {
	if x != nil {
		if u := def.UniqueBy(x.ID); u != nil && u.Excludes() {
			return u.Exclusion.Method
		}
	}
	return "btree"
}

// ExclusionText formats an EXCLUDE constraint of a table, without its timing.
func ExclusionText(cat *catalog.Catalog, def *catalog.Relation, u *catalog.Unique) string {
	parts := make([]string, len(u.Keys))
	for i, k := range u.Keys {
		x := &catalog.Index{ID: u.ID, Columns: []catalog.IndexColumn{k}}
		key, op := IndexColumns(cat, def, x), "="
		if i+1 == u.Exclusion.Overlap {
			op = "&&"
		}
		parts[i] = key[1:len(key)-1] + " WITH " + op
	}
	out := "EXCLUDE USING " + u.Exclusion.Method + " (" + strings.Join(parts, ", ") + ")"
	if u.Where != nil {
		where := Condition(cat, def, &catalog.Index{ID: u.ID, Name: u.Name}, "")
		if e, _, _ := expr.DecodeExpr(u.Where); len(expr.Children(e)) > 0 { // as in PostgreSQL
			where = "(" + where + ")"
		}
		out += " WHERE " + where
	}
	return out
}
