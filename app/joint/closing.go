package joint

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// A closing view shows the rows of its source for open periods, and a copy of them for closed ones.
// It consists of ordinary relations, so it is proven, linked, dumped and rebuilt like any others.
// The functions here return the statements that define and change them. Their text is stored in the
// catalog, and so is part of the protocol.

// The suffixes of the relations that belong to a closing view.
const (
	closedSuffix      = "_closed"      // a table with the rows of closed periods
	periodsSuffix     = "_periods"     // a table that lists those periods in its first column
	adjustmentsSuffix = "_adjustments" // a view of how the source now differs from those rows
)

// closingView locates the relations of a closing view, which need not exist yet.
type closingView struct {
	cat  *catalog.Catalog
	name catalog.Name
}

func (v closingView) part(suffix string) *catalog.Relation {
	return v.cat.Named(catalog.Name{Schema: v.name.Schema, Name: v.name.Name + suffix})
}

// definition returns the view, or its next definition if it is being replaced.
func (v closingView) definition() *catalog.Relation {
	return v.cat.Upcoming(v.part("").ID).Relation
}

func (v closingView) partName(suffix string) string {
	return qualified(v.cat, catalog.Name{Schema: v.name.Schema, Name: v.name.Name + suffix})
}

// source returns the relation whose periods the view closes, or nil if it is no closing view.
func (v closingView) source() *catalog.Relation {
	view, closed, periods := v.part(""), v.part(closedSuffix), v.part(periodsSuffix)
	if view == nil || closed == nil || periods == nil || view.Kind != catalog.View {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(view.Inputs), func(id uint32) bool {
		return id == closed.ID || id == periods.ID
	})
	if len(view.Inputs) != 3 || len(others) != 1 {
		return nil
	}
	return v.cat.ByID(others[0])
}

func qualified(cat *catalog.Catalog, name catalog.Name) string {
	return sqlquote.Ident(cat.SchemaName(name.Schema)) + "." + sqlquote.Ident(name.Name)
}

func visibleColumns(def *catalog.Relation) []catalog.Column {
	hidden := func(c catalog.Column) bool { return c.Hidden }
	return slices.DeleteFunc(slices.Clone(def.Columns), hidden)
}

func keyColumns(def *catalog.Relation) (key []catalog.Column) {
	for _, c := range def.Key {
		key = append(key, def.Columns[c])
	}
	return key
}

func columnList(columns []catalog.Column) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = sqlquote.Ident(c.Name)
	}
	return strings.Join(names, ", ")
}

func columnDefinition(cat *catalog.Catalog, c catalog.Column) string {
	name := c.Type.String()
	if n := c.Type.EnumNumber(); n > 0 {
		name = qualified(cat, catalog.Object{Relation: cat.TypeNumbered(n)}.Named())
	} else if n := c.Type.ElemType().EnumNumber(); n > 0 {
		name = qualified(cat, catalog.Object{Relation: cat.TypeNumbered(n)}.Named()) + "[]"
	} else if c.Type.RowID() != 0 {
		name = sql.TypeSQL(cat.Along([]string{}), c.Type, 0)
	}
	return sqlquote.Ident(c.Name) + " " + name
}

func hasColumn(columns []catalog.Column, name string) bool {
	return slices.ContainsFunc(columns, func(c catalog.Column) bool { return c.Name == name })
}

// underPolicies reports whether a relation has policies, or is a view over a relation of the same
// owner that has.
func underPolicies(cat *catalog.Catalog, from *catalog.Relation) bool {
	below := append(cat.ReadBy(from.ID), cat.SourcesBelow(from)...)
	return slices.ContainsFunc(append(below, from), func(r *catalog.Relation) bool {
		return r.Owner == from.Owner && r.ActivePolicies() != ""
	})
}

// CreateClosingView returns the statements for create_closing_view(name, source, period). If the
// view exists, they give it the columns that its source has gained. cat has the search path.
func CreateClosingView(
	rules protocol.Rules, cat *catalog.Catalog, name, source, period string,
) ([]string, *tx.Reject) {
	v, from := closingView{cat: cat}, cat.Find(source)
	parts, ok := catalog.Dotted(name), false
	switch len(parts) {
	case 1:
		v.name.Schema, ok = cat.Home()
	case 2:
		v.name.Schema, ok = cat.SchemaNamed(parts[0])
	}
	switch {
	case !ok:
		return nil, tx.RejectSQL("3F000", txt.Sprintf("%q is not a name in an existing schema", name))
	case from == nil:
		return nil, tx.RejectSQL("42P01", txt.Sprintf("relation %q does not exist", source))
	case from.Kind != catalog.View && from.Kind != catalog.Table:
		return nil, tx.RejectSQL("42809", txt.Sprintf("%q is not a table or materialized view", source))
	}
	v.name.Name, from = parts[len(parts)-1], cat.Upcoming(from.ID).Relation
	if len(from.Key) == 0 ||
		slices.ContainsFunc(from.Key, func(c int) bool { return from.Columns[c].Hidden }) {
		rej := tx.RejectSQL("42P16", txt.Sprintf("%q has no key, so its amounts cannot be told from the "+
			"columns that identify a row", source))
		rej.Hint = "Use a view that ends with GROUP BY, or a table that was created with a primary key."
		return nil, rej
	}
	columns := visibleColumns(from)
	if path := catalog.Dotted(period); len(path) == 1 && !hasColumn(columns, period) {
		period = path[0]
	}
	at := slices.IndexFunc(columns, func(c catalog.Column) bool { return c.Name == period })
	if at < 0 {
		return nil, tx.RejectSQL("42703", txt.Sprintf("%q has no column %q", source, period))
	}
	tables, rej := v.tableStatements(from, columns[at])
	if rej != nil {
		return nil, rej
	}
	if !rules.Has(legacy.MembersCannotReadJointObjects) && underPolicies(cat, from) {
		// Members would otherwise read in the copy what the source's policies hide from them.
		tables = append(tables, "ALTER TABLE "+v.partName(closedSuffix)+" ENABLE ROW LEVEL SECURITY")
	}
	return append(tables, v.viewStatements(from, columns[at])...), nil
}

// checkColumns rejects a source that has lost a column of the view, or changed its type. Closed
// periods would lose the column, and their copies would be rounded to the old type.
func (v closingView) checkColumns(from *catalog.Relation) *tx.Reject {
	closed := v.part(closedSuffix)
	for _, c := range visibleColumns(v.definition()) {
		if !hasColumn(visibleColumns(from), c.Name) {
			rej := tx.RejectSQL("55000", txt.Sprintf("%q lacks column %q of closing view %q", from.Name,
				c.Name, v.name.Name))
			rej.Hint = txt.Sprintf("Keep the column, or rename it in %q and %q too.", v.name.Name,
				closed.Name)
			return rej
		}
	}
	for _, c := range visibleColumns(from) {
		if slices.ContainsFunc(closed.Columns, func(was catalog.Column) bool {
			return was.Name == c.Name && columnDefinition(v.cat, was) != columnDefinition(v.cat, c)
		}) {
			rej := tx.RejectSQL("55000", txt.Sprintf("column %q has different types in %q and %q", c.Name,
				from.Name, closed.Name))
			rej.Hint = txt.Sprintf("Rename the column of %q, call create_closing_view, and copy the "+
				"values to the new column with UPDATE, all in one script.", closed.Name)
			return rej
		}
	}
	return nil
}

// CheckClosingViews rejects a script after which the key of a role's closing view no longer tells
// the rows of its source apart. The view would omit some of them.
func CheckClosingViews(cat *catalog.Catalog, role string, changed []uint32) *tx.Reject {
	for _, def := range cat.All() {
		if def.Kind != catalog.View || def.Owner != role {
			continue
		}
		v := closingView{cat, def.Named()}
		from := v.source()
		if from == nil {
			continue
		}
		if _, found := slices.BinarySearch(changed, from.ID); !found {
			continue
		}
		own, key := keyColumns(v.definition()), keyColumns(cat.Upcoming(from.ID).Relation)
		if len(key) == 0 ||
			slices.ContainsFunc(key, func(c catalog.Column) bool { return !hasColumn(own, c.Name) }) {
			rej := tx.RejectSQL("55000", txt.Sprintf("closing view %q lacks the key of its source %q",
				def.Name, from.Name))
			rej.Hint = "Call create_closing_view again in the same script."
			return rej
		}
	}
	return nil
}

func (v closingView) tableStatements(from *catalog.Relation, period catalog.Column) (
	out []string, _ *tx.Reject,
) {
	closed := v.partName(closedSuffix)
	if v.part("") != nil {
		if was := v.source(); was == nil || was.ID != from.ID ||
			v.part(periodsSuffix).Columns[0].Name != period.Name {
			return nil, tx.RejectSQL("42P07", txt.Sprintf("relation %q already exists, and does not close "+
				"the periods of %q by %q", v.name.Name, from.Name, period.Name))
		}
		for _, c := range visibleColumns(from) {
			if !hasColumn(v.part(closedSuffix).Columns, c.Name) {
				out = append(out, "ALTER TABLE "+closed+" ADD COLUMN "+columnDefinition(v.cat, c))
			}
		}
		return out, v.checkColumns(from)
	}
	var definitions []string
	for _, c := range visibleColumns(from) {
		definitions = append(definitions, columnDefinition(v.cat, c))
	}
	periods := v.partName(periodsSuffix)
	return []string{
		"CREATE TABLE " + closed + " (" + strings.Join(definitions, ", ") + ")",
		"CREATE TABLE " + periods + " (" + columnDefinition(v.cat, period) +
			" PRIMARY KEY, closed_at timestamptz NOT NULL, row_count bigint NOT NULL)",
		// A new table may be public, and the copy must not have more readers than the source.
		"REVOKE SELECT ON " + closed + ", " + periods + " FROM PUBLIC",
	}, nil
}

func (v closingView) viewStatements(from *catalog.Relation, period catalog.Column) []string {
	columns := visibleColumns(from)
	// A row can move to another period, and only a former key may tell the closed rows apart.
	key, more := keyColumns(from), []catalog.Column{period}
	if v.part("") != nil {
		more = append(more, keyColumns(v.definition())...)
	}
	for _, c := range more {
		if !hasColumn(key, c.Name) {
			key = append(key, c)
		}
	}
	groups := slices.Clone(key)
	var outputs, changes []string
	for _, c := range columns {
		output := sqlquote.Ident(c.Name)
		switch {
		case hasColumn(key, c.Name):
		case isAmount(c.Type):
			sum := "coalesce(sum(row_change * " + output + "), 0)"
			output, changes = sum+" AS "+output, append(changes, " OR "+sum+" <> 0")
		default:
			groups = append(groups, c)
		}
		outputs = append(outputs, output)
	}
	all, closed := columnList(columns), v.partName(closedSuffix)
	inClosedPeriod := fmt.Sprintf("EXISTS (SELECT FROM %s p WHERE p.%s = s.%[2]s)",
		v.partName(periodsSuffix), sqlquote.Ident(period.Name))
	source := qualified(v.cat, from.Named())
	return []string{
		// DISTINCT ON removes no row. It gives the view the key, which lookups and blinding need.
		fmt.Sprintf("CREATE OR REPLACE MATERIALIZED VIEW %s AS SELECT DISTINCT ON (%s) %s "+
			"FROM (SELECT %[3]s FROM %s UNION ALL SELECT %[3]s FROM %[5]s s WHERE NOT %s) u",
			v.partName(""), columnList(key), all, closed, source, inClosedPeriod),
		fmt.Sprintf("CREATE OR REPLACE MATERIALIZED VIEW %s AS SELECT sum(row_change) AS row_change, %s "+
			"FROM (SELECT -1 AS row_change, %s FROM %s UNION ALL SELECT 1, %[3]s FROM %[5]s s WHERE %s) d "+
			"GROUP BY %s HAVING sum(row_change) <> 0%s",
			v.partName(adjustmentsSuffix), strings.Join(outputs, ", "), all, closed, source, inClosedPeriod,
			columnList(groups), strings.Join(changes, "")),
	}
}

func isAmount(t value.Type) bool {
	return slices.Contains([]value.Kind{
		value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8,
	}, t.Kind)
}

// ClosePeriod returns the statements for close_period(view, period).
func ClosePeriod(cat *catalog.Catalog, view, period string) ([]string, *tx.Reject) {
	def := cat.Find(view)
	if def == nil {
		return nil, tx.RejectSQL("42P01", txt.Sprintf("relation %q does not exist", view))
	}
	v := closingView{cat, def.Named()}
	from := v.source()
	if from == nil {
		rej := tx.RejectSQL("42809", txt.Sprintf("%q is not a closing view", view))
		rej.Hint = "CALL create_closing_view(name, source, period) creates one. Its tables must keep " +
			"its name, followed by " + closedSuffix + " and " + periodsSuffix + "."
		return nil, rej
	}
	columns := visibleColumns(from)
	if len(columns) != len(visibleColumns(v.definition())) {
		rej := tx.RejectSQL("55000", txt.Sprintf("%q lacks columns of its source %q", view, from.Name))
		rej.Hint = "Call create_closing_view again, which adds them."
		return nil, rej
	}
	if rej := v.checkColumns(from); rej != nil {
		return nil, rej
	}
	rows := fmt.Sprintf("FROM %s WHERE %s = %s", qualified(cat, from.Named()),
		sqlquote.Ident(v.part(periodsSuffix).Columns[0].Name), sqlquote.Literal(period))
	return []string{
		fmt.Sprintf("INSERT INTO %s VALUES (%s, now(), (SELECT count(*) %s))", v.partName(periodsSuffix),
			sqlquote.Literal(period), rows),
		fmt.Sprintf("INSERT INTO %s (%s) SELECT %[2]s %s", v.partName(closedSuffix), columnList(columns),
			rows),
	}, nil
}
