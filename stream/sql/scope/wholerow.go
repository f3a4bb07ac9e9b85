package scope

import (
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// A row of a FROM item is a value as well: SELECT t FROM t. Where the item is on the nullable side
// of an outer join and has no match, that value is NULL, which its columns alone do not tell from
// a row of NULLs. So such items have a marker, a hidden column that is true in each of their rows.
// Few statements ask for rows: a marker is added to the items that the statement turned out to ask
// for when it was bound before (see Bind).

// Marked adds a marker to an item of FROM.
func Marked(n plan.Node, names []string) (plan.Node, []string) {
	fields := n.Schema()
	p := Picked(n, len(fields))
	p.Names = nil
	p.Hide = make([]bool, len(fields), len(fields)+1)
	for i, f := range fields {
		p.Names, p.Hide[i] = append(p.Names, f.Name), f.Hidden
	}
	p.Exprs = append(p.Exprs, Bool(true))
	p.Names, p.Hide = append(p.Names, UnusedName("matched", p.Names)), append(p.Hide, true)
	return p, append(append([]string(nil), names...), "")
}

// Optional marks the columns of the nullable side of an outer join.
func Optional(cols []Column) {
	for i := range cols {
		cols[i].optional = true
	}
}

// WholeRow binds the name of a FROM item as the value of its row; ok: there is one.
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
	optional, marker := false, -1
	for i, c := range level.Cols {
		switch {
		case c.Table != table:
		case c.Sole:
			return b.columnOf(sc, level, c, at)
		case c.Marker:
			marker = i
		default:
			optional = optional || c.optional && !c.Joined
		}
	}
	switch {
	case err != nil || !optional:
		return s, err
	case marker < 0:
		b.Unmarked = append(b.Unmarked, table)
		return s, nil
	}
	m, err := b.columnOf(sc, level, level.Cols[marker], at)
	s.Expr = UnlessNull(m.Expr, s.Expr)
	return s, err
}

// FieldsOf are the columns of a FROM item that t.* shows, as they are seen from a scope.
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

// columnOf is a column of a scope, or of one around it.
func (b *Binder) columnOf(sc, level *Scope, c Column, at int) (Scalar, error) {
	if level == sc {
		return c.Scalar(at), nil
	}
	return b.outerColumn(level, c, at)
}

// RowsOf makes the columns of a query one record.
func (b *Binder) RowsOf(n plan.Node, at int) (plan.Node, value.Type, error) {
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
