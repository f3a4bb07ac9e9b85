package scope

import (
	"slices"
	"strconv"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// A whole-row reference uses the row of a FROM item as a value, as in SELECT t FROM t. If the item
// is on the nullable side of an outer join and has no match, the value is NULL, which the columns
// alone cannot distinguish from a row of NULLs. Such an item therefore gets a marker: a hidden
// column that is true in each of its rows. Few statements need markers, so the binder first binds
// without them, records the items that need one, and then binds the statement again (see package
// bind).

// AddMarker appends a marker column to the plan and column names of a FROM item.
func AddMarker(n plan.Node, names []string) (plan.Node, []string) {
	fields := n.Schema()
	p := ProjectFirst(n, len(fields))
	p.Names = nil
	p.Hide = make([]bool, len(fields), len(fields)+1)
	for i, f := range fields {
		p.Names, p.Hide[i] = append(p.Names, f.Name), f.Hidden
	}
	p.Exprs = append(p.Exprs, Bool(true))
	p.Names, p.Hide = append(p.Names, UnusedName("matched", p.Names)), append(p.Hide, true)
	return p, append(append([]string(nil), names...), "")
}

// MarkNullable marks columns as being on the nullable side of an outer join.
func MarkNullable(cols []Column) {
	for i := range cols {
		cols[i].nullable = true
	}
}

// WholeRow binds a whole-row reference to the named FROM item. ok is false if there is no such
// item.
func (b *Binder) WholeRow(sc *Scope, table string, at int) (s Scalar, ok bool, err error) {
	for level := sc; level != nil; level = level.Outer {
		if table == "" || !level.Has(table) {
			continue
		}
		s, err := b.rowOfTable(sc, level, table, at)
		return s, true, err
	}
	return Scalar{}, false, nil
}

func (b *Binder) rowOfTable(sc, level *Scope, table string, at int) (Scalar, error) {
	fields, names, err := b.FieldsOf(sc, level, table, at)
	if err != nil {
		return Scalar{}, err
	}
	s, err := b.Record(fields, names, at)
	nullable, marker := false, -1
	// A dropped column is unnamed too, but a real marker follows it.
	marked := !b.Options.ExactValues || slices.Contains(b.Markers, table)
	for i, c := range level.Cols {
		switch {
		case c.Table != table:
		case c.Sole:
			return b.columnOf(sc, level, c, at)
		case c.Marker && marked:
			marker = i
		default:
			nullable = nullable || c.nullable && !c.Joined
		}
	}
	switch {
	case err != nil || !nullable:
		return s, err
	case marker < 0:
		b.MissingMarkers = append(b.MissingMarkers, table)
		return s, nil
	}
	m, err := b.columnOf(sc, level, level.Cols[marker], at)
	s.Expr = UnlessNull(m.Expr, s.Expr)
	return s, err
}

// FieldsOf returns the columns that table.* expands to, as seen from sc. level is the scope that
// contains the table, which is sc or an enclosing scope.
func (b *Binder) FieldsOf(sc, level *Scope, table string, at int) (
	fields []Scalar, names []string, err error,
) {
	b.PaySearch(2 * len(level.Cols))
	for _, c := range level.Cols {
		if c.Table != table || c.Hidden {
			continue
		}
		b.Pay(ColumnTicks)
		s, err := b.columnOf(sc, level, c, at)
		if err != nil {
			return nil, nil, err
		}
		fields, names = append(fields, s), append(names, c.Name)
	}
	return fields, names, nil
}

// columnOf returns a reference from sc to column c of level, which is an outer reference unless
// level is sc.
func (b *Binder) columnOf(sc, level *Scope, c Column, at int) (Scalar, error) {
	if level == sc {
		return c.Scalar(at), nil
	}
	return b.outerColumn(level, c, at)
}

// AsRecord projects the columns of a query into a single record column.
func (b *Binder) AsRecord(n plan.Node, at int) (plan.Node, value.Type, error) {
	var fields []Scalar
	var names []string
	for i, f := range n.Schema() {
		fields = append(fields, Scalar{Expr: ColumnAt(i, f.Type)})
		names = append(names, f.Name)
	}
	s, err := b.Record(fields, names, at)
	if err != nil {
		return nil, value.Type{}, err
	}
	p := &plan.Project{Input: n, Exprs: []expr.Expr{s.Expr}, Names: []string{"row"}}
	return p, s.Type(), nil
}

// NameWholeRows prepares a stored expression over the columns of r for printing with QuotedNames.
// It replaces each whole-row reference by a column that stands for the relation, because ROW(...)
// would lose the field names when the text is bound again.
func NameWholeRows(e expr.Expr, r *catalog.Relation) expr.Expr {
	shown := r.ShownColumns()
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if IsWholeRow(e, shown) {
			return expr.Column{Index: len(r.Columns), T: e.Type()}
		}
		return e
	})
}

// IsWholeRow reports whether e is a whole-row reference to a relation with the given visible
// columns, the last of which may have been added after e was bound.
func IsWholeRow(e expr.Expr, shown []int) bool {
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

// QuotedNames returns the identifiers of a relation's columns, followed by that of its whole row.
func QuotedNames(r *catalog.Relation) []string {
	names := make([]string, len(r.Columns), len(r.Columns)+1)
	for i, c := range r.Columns {
		names[i] = expr.QuoteIdent(c.Name)
	}
	row := expr.QuoteIdent(r.Name) // t.* would be expanded within ROW(...)
	if slices.Contains(names, row) {
		row += ".*"
	}
	return append(names, row)
}

// StoredSQL returns the text of a check, an index or another expression over the columns of r that
// does not follow the session.
func StoredSQL(cat *catalog.Catalog, r *catalog.Relation, e expr.Expr) string {
	return expr.PrintSQL(expr.SpellUTC(NameWholeRows(e, r)), QuotedNames(r), EnumsOf(cat))
}
