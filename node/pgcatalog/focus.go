package pgcatalog

import (
	"cmp"
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/value"
)

// A question about one table must not compute the rows and definitions of all others. The functions
// that list something for each relation therefore go through tables.relations, which a focus
// restricts to the relations that some OIDs or names belong to.

// identifying lists the columns whose value tells to which relation a row belongs. The rows of
// these system relations must not depend on those for other relations.
var identifying = map[string][]string{
	"pg_class": {"oid", "relname"}, "pg_attribute": {"attrelid"}, "pg_attrdef": {"adrelid"},
	"pg_index": {"indrelid", "indexrelid"}, "pg_constraint": {"conrelid", "oid"},
	"pg_type": {"oid"}, "pg_trigger": {"tgrelid"}, "pg_description": {"objoid"},
	"pg_tables": {"tablename"}, "pg_indexes": {"tablename", "indexname"},
	"information_schema.tables": {"table_name"}, "information_schema.columns": {"table_name"},
	"information_schema.table_constraints": {"table_name"},
	"information_schema.key_column_usage":  {"table_name"},
}

// nameSeparator stands between a schema and a name in the key of a lookup. It occurs in no name.
const nameSeparator = "\x01"

// relations returns all relations, or those in focus, in ascending order of IDs. The caller must
// not change the list.
func (t *tables) relations() []*catalog.Relation {
	if t.focused {
		return t.focus
	}
	if t.all == nil {
		t.all = t.Catalog().All()
	}
	return t.all
}

// whole returns t without its focus.
func (t *tables) whole() *tables {
	if t.focused {
		return t.parent
	}
	return t
}

// focusedOn returns tables that list at least what has one of some OIDs or names.
func (t *tables) focusedOn(keys []value.Datum) *tables {
	oids, names := map[int]bool{}, map[string]bool{}
	for _, k := range keys {
		if k.Kind == value.Text {
			names[k.S[strings.LastIndex(k.S, nameSeparator)+1:]], names[k.S] = true, true
		} else if k.Kind.IsInteger() {
			oids[int(k.I)], oids[int(k.I)/constraintIDsPerRelation] = true, true
		}
	}
	indexed := map[uint32]bool{}
	for _, x := range t.allIndexes() {
		if oids[int(x.ID)] || names[x.Name] {
			indexed[x.Of] = true
		}
	}
	out := &tables{Source: t.Source, focused: true, parent: t.whole()}
	for _, r := range t.whole().relations() {
		if indexed[r.ID] || len(oids) > 0 && hasOID(r, oids) ||
			len(names) > 0 && (names[r.Name] || names[catalog.KeyName(r)]) {
			out.focus = append(out.focus, r)
		}
	}
	return out
}

// hasOID reports whether a relation, its type, its key, a foreign key or a trigger has one of some
// OIDs, among which those of constraints also stand divided by constraintIDsPerRelation.
func hasOID(r *catalog.Relation, oids map[int]bool) bool {
	for i := range r.References {
		if oids[int(r.References[i].ID)] {
			return true
		}
	}
	return oids[int(r.ID)] || oids[keyIndex+int(r.ID)] || oids[typeOID(r)] || oids[typeOID(r)+1] ||
		r.HasTriggers() && slices.ContainsFunc(triggersOf(r), func(g trigger) bool { return oids[g.id] })
}

// allIndexes returns the indexes of all relations.
func (t *tables) allIndexes() []*catalog.Index {
	if t = t.whole(); t.indexList == nil {
		t.indexList = t.Catalog().Indexes(0)
	}
	return t.indexList
}

// inFocus reports whether relations lists a relation.
func (t *tables) inFocus(id uint32) bool {
	_, found := slices.BinarySearchFunc(t.focus, id, func(r *catalog.Relation, id uint32) int {
		return cmp.Compare(r.ID, id)
	})
	return found || !t.focused
}
