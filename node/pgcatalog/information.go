package pgcatalog

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/stream/catalog"
	"weir/stream/sql/bind"
)

func (t *tables) infoSchemata() (out []row) {
	for _, n := range t.namespaces() {
		owner := t.roles()[0]
		if id := n["nspowner"].(int); id != databaseOwner {
			owner = t.roles()[id-firstRole]
		}
		out = append(out, row{
			"catalog_name": t.Database, "schema_name": n["nspname"], "schema_owner": owner,
		})
	}
	return out
}

// infoTables has materialized views too, which PostgreSQL leaves out: they are what Weir is for.
func (t *tables) infoTables() (out []row) {
	for _, r := range t.relations() {
		kind, insertable := "BASE TABLE", "YES"
		switch t.relkind(r) {
		case "S", "t":
			continue
		case "m":
			kind, insertable = "MATERIALIZED VIEW", "NO"
		case "v":
			kind, insertable = "VIEW", yes(slices.Contains(t.updatableColumns(r), true))
		case "r":
			if r.Schema == catalog.Temporary {
				kind = "LOCAL TEMPORARY"
			}
		}
		out = append(out, row{
			"table_catalog": t.Database, "table_schema": schemaOf(t.Catalog(), r), "table_name": r.Name,
			"table_type": kind, "is_insertable_into": insertable, "is_typed": "NO",
		})
	}
	return out
}

func (t *tables) infoViews() (out []row) {
	for _, r := range t.relations() {
		if r.Kind == catalog.View || r.Kind == catalog.PlainView {
			updatable := yes(slices.Contains(t.updatableColumns(r), true))
			out = append(out, row{
				"table_catalog": t.Database, "table_schema": schemaOf(t.Catalog(), r), "table_name": r.Name,
				"view_definition": t.viewQuery(r), "is_updatable": updatable, "is_insertable_into": updatable,
				"check_option":         strings.ToUpper(cmp.Or(r.Options.Get(catalog.OptionCheck), "none")),
				"is_trigger_updatable": "NO", "is_trigger_deletable": "NO", "is_trigger_insertable_into": "NO",
			})
		}
	}
	return out
}

func (t *tables) infoColumns() (out []row) {
	identities := t.identities()
	for _, r := range t.relations() {
		if r.Sequence != nil {
			continue
		}
		inView := t.updatableColumns(r)
		for n, i := range visible(r) {
			c := r.Columns[i]
			nullable, updatable := "YES", yes(r.Kind == catalog.Table || inView != nil && inView[i])
			if c.NotNull {
				nullable = "NO"
			}
			line := row{
				"table_catalog": t.Database, "table_schema": schemaOf(t.Catalog(), r), "table_name": r.Name,
				"column_name": c.Name, "ordinal_position": n + 1, "is_nullable": nullable,
				"is_self_referencing": "NO", "is_identity": "NO", "is_generated": "NEVER",
				"is_updatable": updatable, "identity_cycle": "NO", "dtd_identifier": strconv.Itoa(n + 1),
			}
			maps.Copy(line, identities[columnRef{r.ID, i}])
			if text := DefaultText(t.alongPath(), r, i); c.Computed {
				line["is_generated"], line["generation_expression"] = "ALWAYS", text
			} else if text != "" {
				line["column_default"] = text
			}
			maps.Copy(line, t.infoType(c))
			out = append(out, line)
		}
	}
	return out
}

// updatableColumns is bind.UpdatableColumns for any relation. It binds the view's query, so it
// returns nil if the question does not ask for the result.
func (t *tables) updatableColumns(r *catalog.Relation) []bool {
	if r.Kind != catalog.PlainView || !t.mentions("updatable", "insertable", "*", "table ") {
		return nil
	}
	return bind.UpdatableColumns(r, t.Catalog(), t.Rules)
}
