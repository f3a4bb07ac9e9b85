package pgcatalog

import "weir/stream/catalog"

const (
	classRule = 2618    // pg_rewrite
	ruleOf    = 3 << 30 // added to the ID of a view to form the OID of its rule
)

// rules returns the rows of pg_rewrite. PostgreSQL represents a view as a table with a rule, and
// clients such as dbt derive the dependencies of views from pg_rewrite and pg_depend.
func (t *tables) rules() (out []row) {
	for _, r := range t.Catalog().All() {
		if t.postData(r) != "" {
			out = append(out, row{
				"oid": postDataOf + int(r.ID), "rulename": postDataRule, "ev_class": int(r.ID),
				"ev_type": "3", "ev_enabled": "O", "is_instead": false,
			})
		}
		if !autoCreated(r) && (r.Kind == catalog.View || r.Kind == catalog.PlainView) {
			out = append(out, row{
				"oid": ruleOf + int(r.ID), "rulename": "_RETURN", "ev_class": int(r.ID), "ev_type": "1",
				"ev_enabled": "O", "is_instead": true,
			})
		}
	}
	return out
}
