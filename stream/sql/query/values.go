package query

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// values binds VALUES (...), (...) as a query.
func (b *Binder) values(q *ast.SelectStmt) (*Rows, error) {
	space := &scope.Space{}
	rows, err := b.ValueRows(q, space)
	if err != nil {
		return nil, err
	}
	fields := make([]plan.Field, len(rows[0]))
	out := make([][]expr.Expr, len(rows))
	for i := range out {
		out[i] = make([]expr.Expr, len(fields))
	}
	column := make([]scope.Scalar, len(rows))
	for c := range fields {
		for i := range rows {
			column[i] = rows[i][c]
		}
		es, t, err := b.Unify(column, q.Location())
		if err != nil {
			return nil, err
		}
		for i, e := range es {
			out[i][c] = e
		}
		fields[c] = plan.Field{Name: fmt.Sprintf("column%d", c+1), Type: t}
	}
	n, err := b.linkedValues(fields, out, space)
	if err != nil {
		return nil, err
	}
	return relOf(n), nil
}

// ValueRows binds the rows of VALUES, all of one length.
func (b *Binder) ValueRows(q *ast.SelectStmt, s *scope.Space) ([][]scope.Scalar, error) {
	c := &expression.Context{Scope: &scope.Scope{Outer: b.Outer, Space: s}, Clause: "VALUES"}
	var out [][]scope.Scalar
	for _, n := range q.ValuesLists.Items {
		list, ok := n.(*ast.NodeList)
		if !ok {
			return nil, b.Errorf(q.Location(), scope.StateSyntax, "malformed VALUES")
		}
		row := make([]scope.Scalar, len(list.Items))
		for i, n := range list.Items {
			if _, ok := n.(*ast.SetToDefault); ok && b.InInsert {
				row[i] = scope.Scalar{Expr: expr.Const{}, At: n.Location(), IsDefault: true}
				continue
			}
			s, err := b.Expr(n, c)
			if err != nil {
				return nil, err
			}
			row[i] = s
		}
		if len(out) > 0 && len(row) != len(out[0]) {
			return nil, b.Errorf(list.Location(), scope.StateSyntax,
				"VALUES lists must all be the same length")
		}
		out = append(out, row)
	}
	return out, nil
}

// linkedValues is VALUES; rows with a subquery are joined to it.
func (b *Binder) linkedValues(
	fields []plan.Field, rows [][]expr.Expr, s *scope.Space,
) (plan.Node, error) {
	var plain [][]expr.Expr
	var parts []plan.Node
	flush := func() {
		if len(plain) > 0 {
			parts, plain = append(parts, b.ValuesNode(fields, plain)), nil
		}
	}
	for _, row := range rows {
		if !slices.ContainsFunc(row, b.HasSubquery) {
			plain = append(plain, row)
			continue
		}
		flush()
		n, es, err := b.joinSubqueriesInRow(row, s)
		if err != nil {
			return nil, err
		}
		p := &plan.Project{Input: n, Exprs: es}
		for _, f := range fields {
			p.Names = append(p.Names, f.Name)
		}
		parts = append(parts, p)
	}
	flush()
	if len(parts) == 1 {
		return parts[0], nil
	}
	return b.unionOfRows(fields, parts), nil
}

// unionOfRows concatenates the parts of VALUES. A text needs no cast to be stored as varchar, so an
// expression such as a column's default may not have the type of its field yet.
func (b *Binder) unionOfRows(fields []plan.Field, parts []plan.Node) plan.Node {
	for _, part := range parts {
		p, ok := part.(*plan.Project)
		if !ok || !b.Options.ExactValues {
			continue
		}
		p.Exprs = slices.Clone(p.Exprs)
		for i, f := range fields {
			if t := p.Exprs[i].Type(); t.Kind == value.Text && f.Type.Kind == value.Text {
				p.Exprs[i] = scope.Relabel(p.Exprs[i], f.Type)
			}
		}
	}
	return &plan.UnionAll{Inputs: parts}
}

// OrderedValues is VALUES with subqueries in written order: hidden numbers behind the columns.
func (b *Binder) OrderedValues(
	fields []plan.Field, rows [][]expr.Expr, s *scope.Space,
) (plan.Node, error) {
	width := len(fields)
	fields = append(slices.Clone(fields), plan.Field{Name: "place", Type: scope.Int8Type})
	for i, row := range rows {
		place := expr.Const{D: value.NewInt8(int64(i)), T: scope.Int8Type}
		rows[i] = append(slices.Clone(row), place)
	}
	n, err := b.linkedValues(fields, rows, s)
	if err != nil {
		return nil, err
	}
	p := scope.ProjectFirst(n, width+1)
	p.Hide[width] = true
	return &plan.Sort{Input: p, Keys: []plan.SortKey{{Col: width}}, Limit: -1}, nil
}

// ValuesNode is a constant relation; rows that are not constant (now(), a division by zero that
// is to fail when it runs) are projections of a row of no columns.
func (b *Binder) ValuesNode(fields []plan.Field, rows [][]expr.Expr) plan.Node {
	var parts []plan.Node
	constants := func() *plan.Values {
		if len(parts) > 0 {
			if v, ok := parts[len(parts)-1].(*plan.Values); ok {
				return v
			}
		}
		v := &plan.Values{Fields: fields}
		parts = append(parts, v)
		return v
	}
	for _, row := range rows {
		if ds, ok := b.constantRow(row); ok {
			v := constants()
			v.Rows = append(v.Rows, ds)
			continue
		}
		p := &plan.Project{Input: scope.OneRow(), Exprs: row}
		for _, f := range fields {
			p.Names = append(p.Names, f.Name)
		}
		parts = append(parts, p)
	}
	switch len(parts) {
	case 0:
		return constants()
	case 1:
		return parts[0]
	}
	return b.unionOfRows(fields, parts)
}

func (b *Binder) constantRow(row []expr.Expr) ([]value.Datum, bool) {
	out := make([]value.Datum, len(row))
	for i, e := range row {
		if _, ok := e.(expr.Const); !ok && e.Type().HasUnboundedChar() { // for its trailing spaces
			return nil, false
		}
		d, ok := b.ConstantOf(e)
		if !ok {
			return nil, false
		}
		out[i] = d
	}
	return out, true
}
