package bind

import (
	"slices"
	"strconv"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// A whole-row reference uses the row of a FROM item as a value, as in SELECT t FROM t. If the item
// is on the nullable side of an outer join and has no match, the value is NULL, which the columns
// alone cannot distinguish from a row of NULLs. Such an item therefore gets a marker: a hidden
// column that is true in each of its rows. Few statements need markers, so the binder first binds
// without them, records the items that need one, and then binds the statement again (see package
// bind).

// addMarker appends a marker column to the plan and column names of a FROM item.
func addMarker(n plan.Node, names []string) (plan.Node, []string) {
	fields := n.Schema()
	p := projectFirst(n, len(fields))
	p.Names = nil
	p.Hide = make([]bool, len(fields), len(fields)+1)
	for i, f := range fields {
		p.Names, p.Hide[i] = append(p.Names, f.Name), f.Hidden
	}
	p.Exprs = append(p.Exprs, boolConst(true))
	p.Names, p.Hide = append(p.Names, unusedName("matched", p.Names)), append(p.Hide, true)
	return p, append(append([]string(nil), names...), "")
}

// markNullable marks columns as being on the nullable side of an outer join.
func markNullable(cols []scopeColumn) {
	for i := range cols {
		cols[i].nullable = true
	}
}

// wholeRow binds a whole-row reference to the named FROM item. ok is false if there is no such
// item.
func (b *binder) wholeRow(sc *scope, table string, at int) (s scalar, ok bool, err error) {
	for level := sc; level != nil; level = level.outer {
		if table == "" || !level.has(table) {
			continue
		}
		s, err := b.rowOfTable(sc, level, table, at)
		return s, true, err
	}
	return scalar{}, false, nil
}

func (b *binder) rowOfTable(sc, level *scope, table string, at int) (scalar, error) {
	fields, names, err := b.fieldsOf(sc, level, table, at)
	if err != nil {
		return scalar{}, err
	}
	s, err := b.record(fields, names, at)
	s = b.asTableRow(s, level, table)
	nullable, marker := false, -1
	// A dropped column is unnamed too, but a real marker follows it.
	marked := b.rules.Has(legacy.DroppedColumnNullsRow) || slices.Contains(b.markers, table)
	for i, c := range level.cols {
		switch {
		case c.table != table:
		case c.sole:
			return b.columnOf(sc, level, c, at)
		case c.marker && marked:
			marker = i
		default:
			nullable = nullable || c.nullable && !c.joined
		}
	}
	switch {
	case err != nil || !nullable:
		return s, err
	case marker < 0:
		b.missingMarkers = append(b.missingMarkers, table)
		return s, nil
	}
	m, err := b.columnOf(sc, level, level.cols[marker], at)
	s.expr = unlessNull(m.expr, s.expr)
	return s, err
}

// fieldsOf returns the columns that table.* expands to, as seen from sc. level is the scope that
// contains the table, which is sc or an enclosing scope.
func (b *binder) fieldsOf(sc, level *scope, table string, at int) (
	fields []scalar, names []string, err error,
) {
	if _, err := b.distinguishing(level, "", table, at); err != nil {
		return nil, nil, err
	}
	b.PaySearch(2 * len(level.cols))
	for _, c := range level.cols {
		if c.table != table || c.hidden {
			continue
		}
		b.Pay(columnTicks)
		s, err := b.columnOf(sc, level, c, at)
		if err != nil {
			return nil, nil, err
		}
		fields, names = append(fields, s), append(names, c.name)
	}
	return fields, names, nil
}

// columnOf returns a reference from sc to column c of level, which is an outer reference unless
// level is sc.
func (b *binder) columnOf(sc, level *scope, c scopeColumn, at int) (scalar, error) {
	if level == sc {
		return c.scalar(at), nil
	}
	return b.outerColumn(level, c, at)
}

// asRecord projects the columns of a query into a single record column.
func (b *binder) asRecord(n plan.Node, at int) (plan.Node, value.Type, error) {
	var fields []scalar
	var names []string
	for i, f := range n.Schema() {
		fields = append(fields, scalar{expr: ColumnAt(i, f.Type)})
		names = append(names, f.Name)
	}
	s, err := b.record(fields, names, at)
	if err != nil {
		return nil, value.Type{}, err
	}
	p := &plan.Project{Input: n, Exprs: []expr.Expr{s.expr}, Names: []string{"row"}}
	return p, s.typ(), nil
}

// nameWholeRows prepares a stored expression over the columns of r for printing with quotedNames.
// It replaces each whole-row reference by a column that stands for the relation, because ROW(...)
// would lose the field names when the text is bound again.
func nameWholeRows(e expr.Expr, r *catalog.Relation) expr.Expr {
	shown := r.ShownColumns()
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if isWholeRow(e, shown) {
			return expr.Column{Index: len(r.Columns), T: e.Type()}
		}
		return e
	})
}

// isWholeRow reports whether e is a whole-row reference to a relation with the given visible
// columns, the last of which may have been added after e was bound.
func isWholeRow(e expr.Expr, shown []int) bool {
	row, ok := e.(*expr.Row)
	if !ok || len(row.Args) > len(shown) {
		return false
	}
	named := false
	for i, f := range row.T.RecordFields() {
		if c, ok := row.Args[i].(expr.Column); !ok || c.Index != shown[i] {
			return false
		}
		named = named || f.Name != "f"+strconv.Itoa(i+1)
	}
	return named
}

// quotedNames returns the identifiers of a relation's columns, followed by that of its whole row.
func quotedNames(r *catalog.Relation) []string {
	names := make([]string, len(r.Columns), len(r.Columns)+1)
	for i, c := range r.Columns {
		names[i] = texts.QuoteIdent(c.Name)
	}
	row := texts.QuoteIdent(r.Name) // t.* would be expanded within ROW(...)
	if slices.Contains(names, row) {
		row += ".*"
	}
	return append(names, row)
}

// StoredSQL returns the text of a check, an index or another expression over the columns of r that
// does not follow the session. calls is as for NameComputations.
func StoredSQL(cat *catalog.Catalog, r *catalog.Relation, e expr.Expr, calls ...uint32) string {
	e = expr.SpellUTC(nameWholeRows(NameComputations(cat, e, calls...), r))
	return expr.PrintSQL(e, quotedNames(r), EnumsOf(cat))
}
