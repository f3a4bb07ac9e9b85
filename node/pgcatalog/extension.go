package pgcatalog

import (
	"slices"
	"strings"

	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
)

// Relations that the network makes itself look like members of an extension, which is there before
// any database: pg_dump leaves those out.
const extension = 13800

// made reports whether the network has made a relation itself: its tables, and what belongs to a
// stream, a view or a table, such as the rows that have failed.
func made(r *catalog.Relation) bool {
	switch r.Kind {
	case catalog.Stream, catalog.Table, catalog.View, catalog.PlainView, catalog.Numbers:
		return r.System()
	}
	return true
}

func (t *tables) extensions() []row {
	return []row{{
		"oid": extension, "extname": "weir", "extowner": firstRole, "extnamespace": schemaCatalog,
		"extversion": "1",
	}}
}

// dependencies are pg_depend.
func (t *tables) dependencies() (out []row) {
	for _, r := range t.Catalog().All() {
		if made(r) {
			out = append(out, row{
				"classid": classTable, "objid": int(r.ID), "refclassid": classExtension,
				"refobjid": extension, "deptype": "e",
			})
			continue
		}
		if r.Kind == catalog.View || r.Kind == catalog.PlainView {
			out = append(out, row{
				"classid": classRule, "objid": ruleOf + int(r.ID), "refclassid": classTable,
				"refobjid": int(r.ID), "deptype": "i",
			})
			for _, id := range dependenciesOf(r) {
				out = append(out, row{
					"classid": classRule, "objid": ruleOf + int(r.ID), "refclassid": classTable,
					"refobjid": int(id), "deptype": "n",
				})
			}
		}
		for n, i := range visible(r) { // pg_dump sets such defaults when the sequence is there
			c := r.Columns[i]
			if id := sequence(c.Default); id > 0 && c.Identity == catalog.NoIdentity {
				out = append(out, row{
					"classid": classDefault, "objid": defaultID(r, n), "refclassid": classTable,
					"refobjid": int(id), "deptype": "n",
				})
			}
		}
		if r.Kind == catalog.Table {
			continue
		}
		for _, id := range dependenciesOf(r) { // by which pg_dump puts views in order
			out = append(out, row{
				"classid": classTable, "objid": int(r.ID), "refclassid": classTable, "refobjid": int(id),
				"deptype": "n",
			})
		}
	}
	return slices.Concat(out, t.owned(), t.calls(), t.keysNeeded())
}

const classFunction = 1255 // pg_proc

// keysNeeded say in pg_depend which views rest on primary keys, which pg_dump adds last. It takes
// binding them, so only the query of pg_dump gets these rows.
func (t *tables) keysNeeded() (out []row) {
	if !strings.Contains(t.Text, "deptype != 'p'") {
		return nil
	}
	keys := map[uint32]int{}
	t.eachConstraint(func(c constraint) {
		if c.kind == "p" {
			keys[c.of.ID] = c.id
		}
	})
	for _, r := range t.Catalog().All() {
		if r.Kind != catalog.View && r.Kind != catalog.PlainView {
			continue
		}
		for _, table := range deparse.KeysNeeded(r, t.Catalog()) {
			out = append(out, row{
				"classid": classRule, "objid": ruleOf + int(r.ID), "refclassid": classConstraint,
				"refobjid": keys[table.ID], "deptype": "n",
			})
		}
	}
	return out
}

// calls say in pg_depend which functions call others, which pg_dump then creates first.
func (t *tables) calls() (out []row) {
	for _, f := range t.Catalog().Functions("") {
		for _, b := range deparse.FunctionBindings(f, t.Catalog()) {
			if b.Class == catalog.ClassFunction {
				out = append(out, row{
					"classid": classFunction, "objid": int(f.ID), "refclassid": classFunction,
					"refobjid": int(b.ID), "deptype": "n",
				})
			}
		}
	}
	return out
}

// dependenciesOf returns the relations that a definition reads or names, each once.
func dependenciesOf(r *catalog.Relation) []uint32 {
	isInput := func(id uint32) bool { return slices.Contains(r.Inputs, id) }
	return slices.Concat(r.Inputs, slices.DeleteFunc(slices.Clone(r.Uses), isInput))
}
