package joint

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/feature"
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
	settledSuffix     = "_settled"     // a table with the adjustments that closings have taken
	failedSuffix      = "_failed"      // a table that counts the failed rows which a period lacks
	rulesSuffix       = "_rules"       // a table with the definitions behind each period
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

// isFinalPart reports whether a relation belongs, under one of the suffixes, to a closing view
// whose closed periods are final. def may be nil.
func isFinalPart(cat *catalog.Catalog, def *catalog.Relation, suffixes ...string) bool {
	return def != nil && slices.ContainsFunc(suffixes, func(suffix string) bool {
		name, ok := strings.CutSuffix(def.Name, suffix)
		v := closingView{cat, catalog.Name{Schema: def.Schema, Name: name}}
		return ok && v.part(closedSuffix).Final() && v.source() != nil
	})
}

// HoldsClosedPeriods reports whether def is one of the tables that only close_period writes.
func HoldsClosedPeriods(cat *catalog.Catalog, def *catalog.Relation) bool {
	return isFinalPart(cat, def, closedSuffix, periodsSuffix, settledSuffix, failedSuffix,
		rulesSuffix)
}

// ShowsFinalPeriods reports whether def is one of the views that only create_closing_view defines.
func ShowsFinalPeriods(cat *catalog.Catalog, def *catalog.Relation) bool {
	return isFinalPart(cat, def, "", adjustmentsSuffix) && def.Kind == catalog.View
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
	return sqlquote.Ident(c.Name) + " " + columnType(cat, c)
}

func columnType(cat *catalog.Catalog, c catalog.Column) string {
	name := c.Type.String()
	if n := c.Type.EnumNumber(); n > 0 {
		name = qualified(cat, catalog.Object{Relation: cat.TypeNumbered(n)}.Named())
	} else if n := c.Type.ElemType().EnumNumber(); n > 0 {
		name = qualified(cat, catalog.Object{Relation: cat.TypeNumbered(n)}.Named()) + "[]"
	} else if c.Type.RowID() != 0 {
		name = sql.TypeSQL(cat.Along([]string{}), c.Type, 0)
	}
	return name
}

func hasColumn(columns []catalog.Column, name string) bool {
	return slices.ContainsFunc(columns, func(c catalog.Column) bool { return c.Name == name })
}

// Definition has the statements that define the tables and the views of a closing view.
type Definition struct {
	Name          catalog.Name
	Tables, Views []string
}

// CreateClosingView returns the statements for create_closing_view(name, source, period). If the
// view exists, they give it the columns that its source has gained. cat has the search path.
func CreateClosingView(
	rules protocol.Rules, cat *catalog.Catalog, name, source, period string,
) (*Definition, *tx.Reject) {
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
	if v.part("") != nil {
		if rej := v.checkExisting(from, period); rej != nil {
			return nil, rej
		}
	}
	if !rules.Supports(feature.FinalPeriods) {
		return &Definition{Tables: v.legacyStatements(from, columns[at])}, nil
	}
	return &Definition{v.name, v.tableStatements(from, columns[at]), []string{
		v.viewStatement(from, columns[at]),
		"CREATE OR REPLACE MATERIALIZED VIEW " + v.partName(adjustmentsSuffix) + " AS " +
			v.adjustments(from, columns[at]),
	}}, nil
}

// checkColumns rejects a source that has lost a column of the view, or changed its type. Closed
// periods would lose the column, and their copies would be rounded to the old type.
func (v closingView) checkColumns(from *catalog.Relation) *tx.Reject {
	closed := v.part(closedSuffix)
	for _, c := range visibleColumns(v.definition()) {
		if !hasColumn(visibleColumns(from), c.Name) {
			rej := tx.RejectSQL("55000", txt.Sprintf("%q lacks column %q of closing view %q", from.Name,
				c.Name, v.name.Name))
			rej.Hint = txt.Sprintf("Keep the column. If all members agree, RESET (append_only) and "+
				"rename it in %q and its tables too.", v.name.Name)
			return rej
		}
	}
	for _, c := range visibleColumns(from) {
		if slices.ContainsFunc(closed.Columns, func(was catalog.Column) bool {
			return was.Name == c.Name && columnDefinition(v.cat, was) != columnDefinition(v.cat, c)
		}) {
			rej := tx.RejectSQL("55000", txt.Sprintf("column %q has different types in %q and %q", c.Name,
				from.Name, closed.Name))
			rej.Hint = "Keep the column with its type, and add one of the new type under another name."
			return rej
		}
	}
	return nil
}

// checkSettled rejects settled adjustments that no longer match the columns of the closed rows.
// They would be billed again, or rounded.
func (v closingView) checkSettled() *tx.Reject {
	closed, settled := v.part(closedSuffix), v.part(settledSuffix)
	for _, c := range visibleColumns(settled) {
		if c.Name != "row_change" && c.Name != "settled_with" &&
			!slices.ContainsFunc(closed.Columns, func(o catalog.Column) bool {
				return o.Name == c.Name &&
					(o.Type == c.Type || isAmount(o.Type) && differenceType(o.Type) == c.Type)
			}) {
			return tx.RejectSQL("55000", txt.Sprintf("column %q of %q matches none of %q", c.Name,
				settled.Name, closed.Name))
		}
	}
	return nil
}

// CheckClosingViews rejects a script after which the key of a role's closing view no longer tells
// the rows of its source apart. The view would omit some of them. So it does if the view's
// relations lack the policies of the source.
func (c Context) CheckClosingViews(
	cat *catalog.Catalog, role string, changed []uint32,
) *tx.Reject {
	for _, def := range cat.All() {
		if def.Kind != catalog.View || def.Owner != role {
			continue
		}
		v := closingView{cat, def.Named()}
		from := v.source()
		if from == nil {
			continue
		}
		if len(changed) > 0 && v.part(closedSuffix).Final() {
			if rej := c.checkPolicies(v); rej != nil {
				return rej
			}
		}
		if _, found := slices.BinarySearch(changed, from.ID); !found {
			continue
		}
		own, key := keyColumns(v.definition()), keyColumns(cat.Upcoming(from.ID).Relation)
		if len(key) == 0 ||
			slices.ContainsFunc(key, func(k catalog.Column) bool { return !hasColumn(own, k.Name) }) {
			rej := tx.RejectSQL("55000", txt.Sprintf("closing view %q lacks the key of its source %q",
				def.Name, from.Name))
			rej.Hint = "Call create_closing_view again in the same script."
			return rej
		}
	}
	return nil
}

// checkExisting rejects a relation of the view's name that closes other periods, or none.
func (v closingView) checkExisting(from *catalog.Relation, period string) *tx.Reject {
	if was := v.source(); was == nil || was.ID != from.ID ||
		v.part(periodsSuffix).Columns[0].Name != period {
		return tx.RejectSQL("42P07", txt.Sprintf("relation %q already exists, and does not close "+
			"the periods of %q by %q", v.name.Name, from.Name, period))
	}
	if rej := v.checkColumns(from); rej != nil || !v.settles() {
		return rej
	}
	return v.checkSettled()
}

// settles reports whether the view's adjustments leave out the settled ones.
func (v closingView) settles() bool {
	open, settled := v.part(adjustmentsSuffix), v.part(settledSuffix)
	return open != nil && settled != nil &&
		slices.Contains(v.cat.Upcoming(open.ID).Relation.Inputs, settled.ID)
}

// columnSQL is the name of a column with its definition.
type columnSQL struct{ name, definition string }

// tableStatements creates the append-only tables of the view, or gives them what they lack.
func (v closingView) tableStatements(from *catalog.Relation, period catalog.Column) []string {
	fixed := func(definitions ...string) (out []columnSQL) {
		for _, d := range definitions {
			out = append(out, columnSQL{strings.Fields(d)[0], d})
		}
		return out
	}
	first, with := columnSQL{period.Name, columnDefinition(v.cat, period)}, period
	with.Name = "settled_with"
	var closed []columnSQL
	settled := fixed("row_change integer")
	key := v.key(from, period)
	for _, c := range visibleColumns(from) {
		closed = append(closed, columnSQL{c.Name, columnDefinition(v.cat, c)})
		if isAmount(c.Type) && !hasColumn(key, c.Name) {
			c.Type = differenceType(c.Type)
		}
		settled = append(settled, columnSQL{c.Name, columnDefinition(v.cat, c)})
	}
	settled = append(settled, columnSQL{with.Name, columnDefinition(v.cat, with)})
	failed := append([]columnSQL{first},
		fixed("view text", "sqlstate text", "producers text[]", "row_count bigint",
			"traced boolean")...)
	with.Name = "period"
	rules := append([]columnSQL{{with.Name, columnDefinition(v.cat, with)}},
		fixed("number integer", "kind text", "schema text", "name text", "owner text",
			"approvers text[]", "definition text", "decides boolean")...)
	first.definition += " PRIMARY KEY"
	periods := append([]columnSQL{first}, fixed("closed_at timestamptz NOT NULL",
		"row_count bigint NOT NULL", "height bigint", "rules text", "inputs jsonb",
		"failed_rows bigint")...)
	return slices.Concat(v.table(closedSuffix, closed), v.table(periodsSuffix, periods),
		v.table(settledSuffix, settled), v.table(failedSuffix, failed), v.table(rulesSuffix, rules))
}

func (v closingView) table(suffix string, columns []columnSQL) (out []string) {
	name, old, view := v.partName(suffix), v.part(suffix), v.part("")
	if old == nil || view == nil || old.Owner != view.Owner { // CREATE refuses a name that is taken
		var list []string
		for _, c := range columns {
			list = append(list, c.definition)
		}
		return []string{
			"CREATE TABLE " + name + " (" + strings.Join(list, ", ") + ") WITH (append_only = true)",
			// The copy must not have more readers than the source.
			"REVOKE SELECT ON " + name + " FROM PUBLIC",
		}
	}
	for _, c := range columns {
		if !hasColumn(old.Columns, c.name) {
			out = append(out, "ALTER TABLE "+name+" ADD COLUMN "+c.definition)
		}
	}
	if !old.Final() {
		out = append(out, "ALTER TABLE "+name+" SET (append_only = true)")
	}
	return out
}

// key returns the columns that identify a row of the view. A row can move to another period, and
// only a former key may tell the closed rows apart.
func (v closingView) key(from *catalog.Relation, period catalog.Column) []catalog.Column {
	key, more := keyColumns(from), []catalog.Column{period}
	if v.part("") != nil {
		more = append(more, keyColumns(v.definition())...)
	}
	for _, c := range more {
		if !hasColumn(key, c.Name) {
			key = append(key, c)
		}
	}
	return key
}

// inClosedPeriod returns the condition that the row s of the source belongs to a closed period.
func (v closingView) inClosedPeriod(period catalog.Column) string {
	return fmt.Sprintf("EXISTS (SELECT FROM %s p WHERE p.%s = s.%[2]s)", v.partName(periodsSuffix),
		sqlquote.Ident(period.Name))
}

func (v closingView) viewStatement(from *catalog.Relation, period catalog.Column) string {
	// DISTINCT ON removes no row. It gives the view the key, which lookups and blinding need.
	return fmt.Sprintf("CREATE OR REPLACE MATERIALIZED VIEW %s AS SELECT DISTINCT ON (%s) %s "+
		"FROM (SELECT %[3]s FROM %s UNION ALL SELECT %[3]s FROM %[5]s s WHERE NOT %s) u",
		v.partName(""), columnList(v.key(from, period)), columnList(visibleColumns(from)),
		v.partName(closedSuffix), qualified(v.cat, from.Named()), v.inClosedPeriod(period))
}

// adjustments returns the query for the source minus what has been closed or settled.
func (v closingView) adjustments(from *catalog.Relation, period catalog.Column) string {
	columns := visibleColumns(from)
	outputs, groups, changes := differences(columns, v.key(from, period),
		func(c catalog.Column) string {
			return fmt.Sprintf("coalesce(sum(weir_sign * %s), 0)::%s", sqlquote.Ident(c.Name),
				differenceType(c.Type))
		})
	return fmt.Sprintf("SELECT sum(row_change) AS row_change, %s "+
		"FROM (SELECT -1 AS row_change, -1 AS weir_sign, %s FROM %s "+
		"UNION ALL SELECT -row_change, -1, %[2]s FROM %[4]s "+
		"UNION ALL SELECT 1, 1, %[2]s FROM %[5]s s WHERE %s) d GROUP BY %s HAVING sum(row_change) <> 0%s",
		outputs, columnList(columns), v.partName(closedSuffix), v.partName(settledSuffix),
		qualified(v.cat, from.Named()), v.inClosedPeriod(period), groups, changes)
}

// differences returns the parts of a query that sums the amounts of rows which are otherwise equal:
// its outputs, its groups, and conditions that an amount has changed, each behind an OR.
func differences(columns, key []catalog.Column, sum func(catalog.Column) string) (_, _, _ string) {
	groups, changes := slices.Clone(key), ""
	var outputs []string
	for _, c := range columns {
		output := sqlquote.Ident(c.Name)
		switch {
		case hasColumn(key, c.Name):
		case isAmount(c.Type):
			output, changes = sum(c)+" AS "+output, changes+" OR "+sum(c)+" <> 0"
		default:
			groups = append(groups, c)
		}
		outputs = append(outputs, output)
	}
	return strings.Join(outputs, ", "), columnList(groups), changes
}

// differenceType returns a type that holds the difference of two amounts.
func differenceType(t value.Type) value.Type {
	switch t.Kind {
	case value.Int2, value.Int4:
		return value.Of(value.Int8)
	case value.Float4, value.Float8:
		return value.Of(value.Float8)
	}
	return value.Of(value.Numeric)
}

func isAmount(t value.Type) bool {
	return slices.Contains([]value.Kind{
		value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8,
	}, t.Kind)
}
