package session

import (
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// target is a table that takes rows in parts.
type target struct {
	Def *catalog.Relation
	// Into is its name in a statement.
	Into string
	// Fill are the values of the last columns, which the data do not have.
	Fill []value.Datum
	// Settings are those under which the data are read. Finite: the network has no infinite times.
	Settings value.Settings
	Finite   bool

	part    tx.Part // what all parts have in common
	columns []string
	types   []value.Type // of the columns that COPY names, in its order
	place   []int        // of each of them in the payload
	inTurn  bool         // one part at a time: rows may draw from a sequence, in their order
}

// targetOf returns a table, to be filled in some columns. A transaction may have made it, or
// changed it: so now is the catalog as it sees that, and agreed the one that validators have. bind
// binds a statement over the latter. It is nil if validators cannot judge the rows before the
// transaction ends.
func targetOf(
	st *sql.Copy, now, agreed *catalog.Catalog, bind func(text string) (sql.Statement, error),
) *target {
	def := now.ByID(st.Table)
	if def == nil || def.Kind != catalog.Table || def.System() || catalog.IsTemporary(def.ID) {
		return nil
	}
	t := &target{Def: def, Into: st.Into, columns: st.Columns, types: st.Types}
	at := make([]int, len(st.Columns))
	for i, name := range st.Columns {
		at[i] = slices.IndexFunc(def.Columns, func(c catalog.Column) bool { return c.Name == name })
	}
	given := slices.Sorted(slices.Values(at))
	for _, c := range at {
		t.place = append(t.place, slices.Index(given, c))
	}
	if len(given) < len(def.ShownColumns()) {
		t.part.Columns = make([]byte, (len(def.Columns)+7)/8)
		for _, c := range given {
			t.part.Columns[c/8] |= 1 << (c % 8)
		}
	}
	defaults := false
	for i, c := range def.Columns {
		if len(c.Default) > 0 && !slices.Contains(given, i) {
			defaults = true
			e, _, err := expr.DecodeExpr(c.Default)
			_, constant := e.(expr.Const)
			t.inTurn = t.inTurn || err != nil || !constant && !c.Computed
		}
	}
	if was := agreed.ByID(def.ID); was != nil && was.Named() == def.Named() {
		if _, ok := dml.Fits(was, def); ok && was.Version == def.Version {
			t.part.Relation, t.part.SchemaVersion = def.ID, def.Version
			return t
		}
	}
	if defaults { // the block may have made what they draw from
		return nil
	}
	t.part.Table = describe(def, now)
	stmt, err := bind(t.part.Table)
	made, ok := stmt.(*sql.CreateTable)
	if err != nil || !ok {
		return nil
	}
	if _, ok := dml.Fits(made.Relation, def); !ok {
		return nil
	}
	return t
}

// Takes refuses more rows than one statement inserts, unless the table can exchange all of its rows
// for them.
func (t *target) Takes(empty bool) error {
	if !empty || t.Def.Versioned || len(t.Def.References) > 0 && t.part.Relation == 0 {
		return dml.TooMany(t.Def, empty)
	}
	return nil
}

// describe is the CREATE TABLE of a table as far as its rows are judged by it.
func describe(def *catalog.Relation, cat *catalog.Catalog) string {
	var parts []string
	names := func(columns []int) string {
		list := make([]string, len(columns))
		for i, c := range columns {
			list[i] = expr.QuoteIdent(def.Columns[c].Name)
		}
		return " (" + strings.Join(list, ", ") + ")"
	}
	for _, c := range def.Columns {
		if c.Hidden {
			continue
		}
		one := expr.QuoteIdent(c.Name) + " " + typeText(c.Type, cat)
		if c.NotNull {
			one += " NOT NULL"
		}
		parts = append(parts, one)
	}
	if def.RowNumber() < 0 {
		parts = append(parts, "PRIMARY KEY"+names(def.Key))
	}
	for _, u := range def.Uniques {
		one := "UNIQUE"
		if u.NullsNotDistinct {
			one += " NULLS NOT DISTINCT"
		}
		parts = append(parts, one+names(u.Columns))
	}
	for _, c := range def.Checks {
		parts = append(parts, "CHECK ("+c.SQL+")")
	}
	return `CREATE TABLE "rows of COPY" (` + strings.Join(parts, ", ") + ")"
}

func typeText(t value.Type, cat *catalog.Catalog) string {
	if n := t.EnumNumber(); n != 0 {
		return sql.Written(cat, cat.TypeNumbered(n))
	}
	return t.String()
}
