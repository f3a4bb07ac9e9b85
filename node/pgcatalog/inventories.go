package pgcatalog

import (
	"maps"
	"slices"
	"strconv"

	"weir/stream/catalog"
	"weir/stream/value"
)

// inventories is like rows, for the relations that repeat others in another form.
func (t *tables) inventories() map[string]func() []row {
	return map[string]func() []row{
		"pg_available_extensions": func() (out []row) {
			for _, e := range t.extensions() {
				out = append(out, row{
					"name": e["extname"], "default_version": e["extversion"],
					"installed_version": e["extversion"],
				})
			}
			return out
		},
		"information_schema.information_schema_catalog_name": func() []row {
			return []row{{"catalog_name": t.Database}}
		},
		"information_schema.character_sets": func() []row {
			return []row{{
				"character_set_name": "UTF8", "character_repertoire": "UCS", "form_of_use": "UTF8",
				"default_collate_catalog": t.Database, "default_collate_schema": "pg_catalog",
				"default_collate_name": "C",
			}}
		},
		"information_schema.collations": func() []row {
			return []row{{
				"collation_catalog": t.Database, "collation_schema": "pg_catalog", "collation_name": "C",
				"pad_attribute": "NO PAD",
			}}
		},
		"information_schema.enabled_roles":    t.enabledRoles,
		"information_schema.element_types":    t.elementTypes,
		"information_schema.view_table_usage": t.viewInputs,
	}
}

func (t *tables) enabledRoles() []row {
	out := []row{{"role_name": t.Role}}
	for _, m := range t.members() {
		for _, group := range m.Groups {
			if m.Name == t.Role {
				out = append(out, row{"role_name": group})
			}
		}
	}
	return out
}

// elementTypes describes the elements of the columns that are arrays. As in PostgreSQL, it omits
// their modifiers.
func (t *tables) elementTypes() (out []row) {
	for _, r := range t.Catalog().All() {
		for n, i := range visible(r) {
			c := r.Columns[i]
			if c.Type.Kind != value.Array {
				continue
			}
			line := t.infoType(catalog.Column{Type: c.Type.ElemType()})
			maps.DeleteFunc(line, func(name string, _ any) bool {
				return !slices.Contains([]string{"data_type", "udt_catalog", "udt_schema", "udt_name"}, name)
			})
			maps.Copy(line, row{
				"object_catalog": t.Database, "object_schema": schemaOf(t.Catalog(), r),
				"object_name": r.Name, "object_type": "TABLE",
				"collection_type_identifier": strconv.Itoa(n + 1), "dtd_identifier": "a" + strconv.Itoa(n+1),
			})
			out = append(out, line)
		}
	}
	return out
}

func (t *tables) viewInputs() (out []row) {
	cat := t.Catalog()
	for _, r := range cat.All() {
		if r.Kind != catalog.View && r.Kind != catalog.PlainView {
			continue
		}
		for _, id := range t.dependenciesOf(r) {
			if in := cat.ByID(id); in != nil && in.Kind != catalog.Enum && in.Kind != catalog.Numbers {
				out = append(out, row{
					"view_catalog": t.Database, "view_schema": schemaOf(cat, r), "view_name": r.Name,
					"table_catalog": t.Database, "table_schema": schemaOf(cat, in), "table_name": in.Name,
				})
			}
		}
	}
	return out
}
