package session

import (
	"cmp"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/value"
)

// bulkTarget describes the table that a bulk load fills.
type bulkTarget struct {
	Def *catalog.Relation
	// Into is the table's name as it is written in a statement.
	Into string
	// Fill holds the values of the trailing columns, which the data does not contain.
	Fill []value.Datum
	// Settings control how the data is parsed.
	Settings value.Settings

	part         tx.Part // the fields that all parts share
	columns      []string
	types        []value.Type // the types of the columns, in the order in which COPY lists them
	payloadIndex []int        // the index of each of those columns in the payload
	// send one part at a time, so that sequence defaults follow the row order
	sequential bool
}

// newBulkTarget returns the target for a COPY. The open transaction may have created or altered the
// table, so it takes two catalogs: now as the transaction sees it, and committed as validators see
// it. bind binds a statement against the latter. The result is nil if validators cannot validate
// the rows before the transaction commits, or if inserting them runs routines.
func newBulkTarget(
	st *sql.Copy, now, committed *catalog.Catalog, bind func(text string) (sql.Statement, error),
) *bulkTarget {
	def := now.ByID(st.Table)
	if def == nil || def.Kind != catalog.Table || def.System() || catalog.IsTemporary(def.ID) ||
		sql.Fires(def, catalog.OnInsert) {
		return nil
	}
	t := &bulkTarget{Def: def, Into: st.Into, columns: st.Columns, types: st.Types}
	given := t.orderColumns()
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
			if err == nil && expr.CallsRoutine(e) {
				return nil
			}
			_, constant := e.(expr.Const)
			t.sequential = t.sequential || err != nil || !constant && !c.Computed
		}
	}
	if was := committed.ByID(def.ID); was != nil && was.Named() == def.Named() {
		if _, ok := dml.LoadFits(was, def); ok && was.Version == def.Version {
			t.part.Relation, t.part.SchemaVersion = def.ID, def.Version
			return t
		}
	}
	if defaults { // they may use sequences that the transaction created
		return nil
	}
	t.part.Table = validationDDL(def, now)
	stmt, err := bind(t.part.Table)
	made, ok := stmt.(*sql.CreateTable)
	if err != nil || !ok {
		return nil
	}
	if _, ok := dml.LoadFits(made.Relation, def); !ok {
		return nil
	}
	return t
}

// orderColumns sets payloadIndex, and returns the indexes of the columns in ascending order.
func (t *bulkTarget) orderColumns() (given []int) {
	at := make([]int, len(t.columns))
	for i, name := range t.columns {
		at[i] = slices.IndexFunc(t.Def.Columns, func(c catalog.Column) bool { return c.Name == name })
	}
	given = slices.Sorted(slices.Values(at))
	for _, c := range at {
		t.payloadIndex = append(t.payloadIndex, slices.Index(given, c))
	}
	return given
}

// newUncheckedTarget returns a target that takes some columns of a table without its constraints,
// since triggers may yet change the rows.
func newUncheckedTarget(cat *catalog.Catalog, def *catalog.Relation, columns []string) *bulkTarget {
	t := &bulkTarget{Def: def, columns: columns}
	given, bare := t.orderColumns(), &catalog.Relation{Kind: catalog.Table}
	for i, c := range given {
		t.types = append(t.types, def.Columns[given[t.payloadIndex[i]]].Type)
		col := def.Columns[c]
		bare.Columns = append(bare.Columns, catalog.Column{Name: col.Name, Type: col.Type})
	}
	bare.NumberRows()
	t.part.Table = validationDDL(bare, cat)
	return t
}

// validationDDL returns a CREATE TABLE statement with the columns and constraints against which a
// table's staged rows are validated.
func validationDDL(def *catalog.Relation, cat *catalog.Catalog) string {
	var parts []string
	for _, c := range def.Columns {
		if c.Hidden {
			continue
		}
		one := texts.QuoteIdent(c.Name) + " " +
			cmp.Or(sql.TypeSQL(cat.Along([]string{}), c.Type, c.Domain), typeText(c.Type, cat))
		if c.NotNull {
			one += " NOT NULL"
		}
		parts = append(parts, one)
	}
	if def.RowNumber() < 0 {
		parts = append(parts, "PRIMARY KEY "+pgcatalog.Columns(def, def.Key))
	}
	for _, u := range def.Uniques {
		if u.Excludes() {
			parts = append(parts, pgcatalog.ExclusionText(cat.Along([]string{}), def, &u))
		}
		if !u.OnColumns() {
			continue // CREATE TABLE cannot declare an index, so the load will not fit
		}
		one := "UNIQUE"
		if u.NullsNotDistinct {
			one += " NULLS NOT DISTINCT"
		}
		parts = append(parts, one+" "+pgcatalog.Columns(def, u.Columns))
	}
	for _, c := range def.DeclaredChecks() {
		parts = append(parts, "CHECK ("+c.SQL+")")
	}
	return `CREATE TABLE "rows of COPY" (` + strings.Join(parts, ", ") + ")"
}

func typeText(t value.Type, cat *catalog.Catalog) string {
	if t.Kind == value.Array && t.ElemType().EnumNumber() != 0 {
		return typeText(t.ElemType(), cat) + "[]"
	}
	if n := t.EnumNumber(); n != 0 {
		return sql.Written(cat, cat.TypeNumbered(n))
	}
	return t.String()
}

// sessionDefaults returns the columns whose defaults read the session's settings in an INSERT.
func sessionDefaults(def *catalog.Relation, insert sql.Statement) (columns []string) {
	for _, use := range insert.Common().SettingUses {
		columns = append(columns, use.Column)
	}
	for _, c := range def.Columns {
		if e, _, err := expr.DecodeExpr(c.Default); err == nil && !c.Hidden && expr.ReadsCaller(e) {
			columns = append(columns, c.Name)
		}
	}
	return columns
}

// localDefaults adds to a COPY the columns whose defaults depend on the session's settings, and
// returns their values. The node must compute them because parts do not carry settings. ok is false
// if the values would differ between rows.
func (s *session) localDefaults(state State, st *sql.Copy) (
	filled *sql.Copy, values []value.Datum, ok bool,
) {
	def := state.Catalog().ByID(st.Table)
	if st.Settings == (value.Settings{}) && s.caller() == nil || def == nil ||
		def.Kind != catalog.Table {
		return st, nil, true
	}
	stmt, err := s.bindText(state, "INSERT INTO "+st.Into+" DEFAULT VALUES")
	if err != nil {
		return nil, nil, false
	}
	out := *st
	for _, column := range sessionDefaults(def, stmt) {
		if column == "" || slices.Contains(out.Columns, column) {
			continue
		}
		at := slices.IndexFunc(def.Columns, func(c catalog.Column) bool { return c.Name == column })
		d, fault := expr.EvalRow(stmt.(*sql.Insert).Rows[0][at], nil, fn.Env{Now: state.Now()})
		if fault != nil { // includes defaults that call a volatile function
			return nil, nil, false
		}
		out.Columns = append(slices.Clip(out.Columns), column)
		out.Types, values = append(slices.Clip(out.Types), def.Columns[at].Type), append(values, d)
	}
	return &out, values, true
}

// qualifiedName returns the name of a relation with its schema, as written in a statement.
func qualifiedName(cat *catalog.Catalog, def *catalog.Relation) string {
	return texts.QuoteIdent(cat.SchemaName(def.Schema)) + "." + texts.QuoteIdent(def.Name)
}

// insertableColumns returns the columns of a table to which an INSERT can give values.
func insertableColumns(def *catalog.Relation) []int {
	return slices.DeleteFunc(def.ShownColumns(), func(i int) bool { return def.Columns[i].Computed })
}
