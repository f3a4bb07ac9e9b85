package pgcatalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog/deparse"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql/bind"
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

// skippedExtensions has hints for the unavailable extensions that clients create whether or not
// they use them. With IF NOT EXISTS they cause only a warning.
var skippedExtensions = map[string]string{
	"citext": "There is no type citext: use lower(x) in queries.",
}

func (t *tables) extensions() (out []row) {
	for i, e := range append([][2]string{{"weir", "1"}}, catalog.Extensions...) {
		out = append(out, row{
			"oid": extension + i, "extname": e[0], "extowner": firstRole, "extnamespace": schemaCatalog,
			"extversion": e[1],
		})
	}
	return out
}

// CreateExtension executes CREATE EXTENSION, which changes nothing.
func CreateExtension(name string, ifNotExists bool, out pgwire.RowWriter) error {
	e := &pgwire.Error{
		SQLState: "0A000", Message: fmt.Sprintf("extension %q is not available", name),
		Hint: skippedExtensions[name],
	}
	severity := "WARNING"
	if slices.ContainsFunc(catalog.Extensions, func(e [2]string) bool { return e[0] == name }) {
		severity, e.SQLState = "NOTICE", "42710"
		e.Message = fmt.Sprintf("extension %q already exists", name)
		// A new database of PostgreSQL has only plpgsql, so scripts create the others unconditionally.
		e.Hint, ifNotExists = bind.ExtensionLacks(name), ifNotExists || name != catalog.PLpgSQL
	} else if e.Hint == "" {
		e.Hint = cmp.Or(bind.ExtensionHint(name), "Write functions in SQL, PL/pgSQL or WebAssembly.")
		return e
	}
	if !ifNotExists {
		return e
	}
	e.Severity, e.Message = severity, e.Message+", skipping"
	return out.Notice(e)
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
			for _, id := range t.dependenciesOf(r) {
				out = append(out, row{
					"classid": classRule, "objid": ruleOf + int(r.ID), "refclassid": classTable,
					"refobjid": int(id), "deptype": "n",
				})
			}
		}
		for n, i := range visible(r) { // makes pg_dump set the default after creating the sequence
			c := r.Columns[i]
			if c.Identity != catalog.NoIdentity {
				continue
			}
			for _, id := range defaultSequences(c.Default) {
				out = append(out, row{
					"classid": classDefault, "objid": defaultID(r, n), "refclassid": classTable,
					"refobjid": int(id), "deptype": "n",
				})
			}
		}
		if r.Kind == catalog.Table || r.Kind == catalog.PlainView && Dumping(t.Settings) {
			continue // pg_dump can postpone the query of a plain view only if just its rule has dependencies
		}
		for _, id := range t.dependenciesOf(r) { // pg_dump orders views by these rows
			out = append(out, row{
				"classid": classTable, "objid": int(r.ID), "refclassid": classTable, "refobjid": int(id),
				"deptype": "n",
			})
			if Dumping(t.Settings) && t.Catalog().ByID(id).Kind == catalog.PlainView {
				out = append(out, row{ // not the stand-in for a postponed query
					"classid": classTable, "objid": int(r.ID), "refclassid": classRule,
					"refobjid": ruleOf + int(id), "deptype": "n",
				})
			}
		}
	}
	return slices.Concat(out, t.sequenceOwners(), t.functionDependencies(), t.keyDependencies(),
		t.typeDependencies(), t.triggerDependencies(), t.callDependencies())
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
		tables := deparse.KeysNeeded(r, t.Catalog())
		if r.Kind == catalog.View { // its key and its plan derive from the keys of its inputs
			for _, id := range t.dependenciesOf(r) {
				tables = append(tables, t.Catalog().ByID(id))
			}
		}
		for _, table := range tables {
			if table == nil || keys[table.ID] == 0 {
				continue
			}
			out = append(out, row{
				"classid": classRule, "objid": ruleOf + int(r.ID), "refclassid": classConstraint,
				"refobjid": keys[table.ID], "deptype": "n",
			})
		}
	}
	return out
}

// functionDependencies returns the rows of pg_depend for functions that call functions or read
// relations, so that pg_dump creates those first.
func (t *tables) functionDependencies() (out []row) {
	for _, f := range userFunctions(t.Catalog()) {
		for _, b := range deparse.FunctionBindings(f, t.Catalog()) {
			if b.Class == catalog.ClassFunction {
				out = append(out, row{
					"classid": classFunction, "objid": int(f.ID), "refclassid": classFunction,
					"refobjid": int(b.ID), "deptype": "n",
				})
			} else if r := t.Catalog().ByID(b.ID); r != nil && f.Kind() == catalog.TableFunction {
				out = append(out, row{
					"classid": classFunction, "objid": int(f.ID), "refclassid": classTable,
					"refobjid": int(cmp.Or(r.Of, r.ID)), "deptype": "n",
				})
			}
		}
	}
	return out
}

// callDependencies returns the rows of pg_depend that make pg_dump create a function before the
// defaults, generated columns and checks that call it. Each gets all callees of its table.
func (t *tables) callDependencies() (out []row) {
	if !Dumping(t.Settings) {
		return nil
	}
	cat := t.Catalog()
	add := func(class, id int, r *catalog.Relation) {
		for _, f := range bind.Callees(r) {
			out = append(out, row{
				"classid": class, "objid": id, "refclassid": classFunction, "refobjid": int(f),
				"deptype": "n",
			})
		}
	}
	for _, r := range cat.All() {
		for n, i := range visible(r) {
			if bind.WrittenDefault(cat, r, i) != nil {
				add(classDefault, defaultID(r, n), r)
			}
		}
		for i, k := range t.checks(r) {
			if bind.WrittenCheck(cat, r, k) != nil {
				add(classConstraint, int(r.ID)*constraintIDsPerRelation+i+1, r)
			}
		}
	}
	return out
}

// dependenciesOf returns the relations that a definition reads or names, each once. A relation
// that the network creates automatically is represented by the one with which it is created.
func (t *tables) dependenciesOf(r *catalog.Relation) []uint32 {
	ids := slices.Concat(r.Inputs, r.Uses)
	for i, id := range ids {
		if in := t.Catalog().ByID(id); in != nil && in.Of != 0 && autoCreated(in) {
			ids[i] = in.Of
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
