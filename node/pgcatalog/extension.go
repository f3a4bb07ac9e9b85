package pgcatalog

import (
	"slices"
	"strings"

	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
)

// extension is the OID of a fictitious, preinstalled extension. Relations that the network creates
// automatically are listed as its members, so that pg_dump omits them.
const extension = 13800

// autoCreated reports whether the network created a relation automatically. That is true of system
// tables and of auxiliary relations such as <view>_errors.
func autoCreated(r *catalog.Relation) bool {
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

// dependencies returns the rows of pg_depend.
func (t *tables) dependencies() (out []row) {
	for _, r := range t.Catalog().All() {
		if autoCreated(r) {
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
		for n, i := range visible(r) { // makes pg_dump set the default after creating the sequence
			c := r.Columns[i]
			if id := defaultSequence(c.Default); id > 0 && c.Identity == catalog.NoIdentity {
				out = append(out, row{
					"classid": classDefault, "objid": defaultID(r, n), "refclassid": classTable,
					"refobjid": int(id), "deptype": "n",
				})
			}
		}
		if r.Kind == catalog.Table {
			continue
		}
		for _, id := range dependenciesOf(r) { // pg_dump orders views by these rows
			out = append(out, row{
				"classid": classTable, "objid": int(r.ID), "refclassid": classTable, "refobjid": int(id),
				"deptype": "n",
			})
		}
	}
	return slices.Concat(out, t.sequenceOwners(), t.functionDependencies(), t.keyDependencies())
}

const classFunction = 1255 // pg_proc

// keyDependencies returns the rows of pg_depend for views that depend on primary keys, which
// pg_dump adds last. Computing them requires binding every view, so they are returned only for
// pg_dump's query.
func (t *tables) keyDependencies() (out []row) {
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

// functionDependencies returns the rows of pg_depend for functions that call other functions, so
// that pg_dump creates the callees first.
func (t *tables) functionDependencies() (out []row) {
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
