package pgcatalog

import (
	"slices"

	"weir/stream/catalog"
)

// keyIndex plus the ID of a table is the OID of its primary key index.
const keyIndex = 1 << 31

// index describes a primary key or a secondary index.
type index struct {
	cat     *catalog.Catalog // with the search path for names in expressions
	id      int
	name    string
	of      *catalog.Relation
	columns []int // -1 for an expression
	options []int // bit 0: descending, bit 1: NULLs first
	primary bool
	unique  bool
	valid   bool
	def     *catalog.Index // nil for a primary key

	nullsEqual, deferrable, excludes bool
}

func (t *tables) eachIndex(visit func(index)) {
	for _, r := range t.relations() {
		if t.keyed(r) {
			visit(index{
				id: keyIndex + int(r.ID), name: catalog.KeyName(r), of: r, columns: r.Key,
				options: make([]int, len(r.Key)), primary: true, unique: true, valid: true,
			})
		}
	}
	cat := t.alongPath()
	for _, x := range t.allIndexes() {
		if !t.inFocus(x.Of) {
			continue
		}
		r := t.Catalog().ByID(x.Of)
		i := index{id: int(x.ID), name: x.Name, of: r, def: x, valid: catalog.IsTemporary(x.Of)}
		i.cat = cat
		i.valid = i.valid || slices.Contains(t.Indexes(x.Of), x)
		i.unique = r.IsUnique(x)
		if u := r.UniqueBy(x.ID); u != nil {
			i.primary, i.nullsEqual = u.Primary, u.NullsNotDistinct
			i.deferrable, i.excludes = u.Timing != catalog.Immediate, u.Excludes()
		}
		for _, c := range x.Columns {
			option := 0
			if c.Desc {
				option |= 1
			}
			if c.NullsFirst {
				option |= 2
			}
			i.columns, i.options = append(i.columns, c.Column), append(i.options, option)
		}
		visit(i)
	}
}

// text returns the CREATE INDEX statement for the index.
func (x *index) text(cat *catalog.Catalog) string {
	if x.def == nil {
		return KeyText(cat, x.of)
	}
	return IndexText(x.cat, x.of, x.def)
}

// indexes returns the rows of pg_index.
func (t *tables) indexes() (out []row) {
	t.eachIndex(func(x index) {
		var condition any
		if x.def != nil && x.of.Condition(x.def) != nil {
			condition = Condition(x.cat, x.of, x.def, "")
		}
		out = append(out, row{
			"indpred": condition, "indexrelid": x.id, "indrelid": int(x.of.ID), "indnatts": len(x.columns),
			"indnkeyatts": len(x.columns), "indisunique": x.unique, "indisprimary": x.primary,
			"indimmediate": !x.deferrable, "indnullsnotdistinct": x.nullsEqual, "indisexclusion": x.excludes,
			"indisvalid": x.valid, "indisready": true, "indislive": true,
			"indkey": numbers(x.of, x.columns), "indoption": x.options, "indexprs": x.expressions(),
			"indclass": make([]int, len(x.columns)), "indcollation": make([]int, len(x.columns)),
		})
	})
	return out
}

// indexRows returns the rows of pg_indexes.
func (t *tables) indexRows() (out []row) {
	t.eachIndex(func(x index) {
		out = append(out, row{
			"schemaname": schemaOf(t.Catalog(), x.of), "tablename": x.of.Name, "indexname": x.name,
			"indexdef": x.text(t.Catalog()),
		})
	})
	return out
}

// indexColumns returns the rows of pg_attribute for the columns of indexes.
func (t *tables) indexColumns() (out []row) {
	t.eachIndex(func(x index) {
		for n := range x.columns {
			name, typ := x.column(n)
			out = append(out, attribute(x.id, n+1, name, typ))
		}
	})
	return out
}

// visible reports whether the index's unqualified name resolves to x. A primary key is visible if
// its table is.
func (x *index) visible(cat *catalog.Catalog) bool {
	if x.id >= keyIndex {
		return cat.Visible(x.of)
	}
	found := cat.LookupIndex(x.name)
	return found != nil && int(found.ID) == x.id
}
