package bind

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// values binds VALUES (...), (...) as a query.
func (b *binder) values(q *ast.SelectStmt) (*rows, error) {
	space := &space{}
	rows, err := b.valueRows(q, space)
	if err != nil {
		return nil, err
	}
	fields := make([]plan.Field, len(rows[0]))
	out := make([][]expr.Expr, len(rows))
	for i := range out {
		out[i] = make([]expr.Expr, len(fields))
	}
	column := make([]scalar, len(rows))
	for c := range fields {
		for i := range rows {
			column[i] = rows[i][c]
		}
		es, t, err := b.unify(column, q.Location())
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

// valueRows binds the rows of VALUES, all of one length.
func (b *binder) valueRows(q *ast.SelectStmt, s *space) ([][]scalar, error) {
	c := &exprContext{scope: &scope{outer: b.outer, space: s}, clause: "VALUES"}
	var out [][]scalar
	for _, n := range q.ValuesLists.Items {
		list, ok := n.(*ast.NodeList)
		if !ok {
			return nil, b.errorf(q.Location(), stateSyntax, "malformed VALUES")
		}
		row := make([]scalar, 0, len(list.Items))
		for _, n := range list.Items {
			if _, ok := n.(*ast.SetToDefault); ok && b.inInsert {
				row = append(row, scalar{expr: expr.Const{}, at: n.Location(), isDefault: true})
				continue
			}
			if b.seesVariables() {
				fields, _, star, err := b.expandStar(n, c)
				if row = append(row, fields...); err != nil {
					return nil, err
				} else if star {
					continue
				}
			}
			s, err := b.bindExpr(n, c)
			if err != nil {
				return nil, err
			}
			row = append(row, s)
		}
		if len(out) > 0 && len(row) != len(out[0]) {
			return nil, b.errorf(list.Location(), stateSyntax,
				"VALUES lists must all be the same length")
		}
		out = append(out, row)
	}
	return out, nil
}

// linkedValues is VALUES; rows with a subquery are joined to it.
func (b *binder) linkedValues(
	fields []plan.Field, rows [][]expr.Expr, s *space,
) (plan.Node, error) {
	var plain [][]expr.Expr
	var parts []plan.Node
	flush := func() {
		if len(plain) > 0 {
			parts, plain = append(parts, b.valuesNode(fields, plain)), nil
		}
	}
	for _, row := range rows {
		if !slices.ContainsFunc(row, b.hasSubquery) {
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
func (b *binder) unionOfRows(fields []plan.Field, parts []plan.Node) plan.Node {
	for _, part := range parts {
		p, ok := part.(*plan.Project)
		if !ok || b.rules.Has(legacy.VarcharBecomesText) {
			continue
		}
		p.Exprs = slices.Clone(p.Exprs)
		for i, f := range fields {
			if t := p.Exprs[i].Type(); t.Kind == value.Text && f.Type.Kind == value.Text {
				p.Exprs[i] = relabel(p.Exprs[i], f.Type)
			}
		}
	}
	return &plan.UnionAll{Inputs: parts}
}

// orderedValues is VALUES with subqueries in written order: hidden numbers behind the columns.
func (b *binder) orderedValues(
	fields []plan.Field, rows [][]expr.Expr, s *space,
) (plan.Node, error) {
	width := len(fields)
	fields = append(slices.Clone(fields), plan.Field{Name: "place", Type: Int8Type})
	for i, row := range rows {
		place := expr.Const{D: value.NewInt8(int64(i)), T: Int8Type}
		rows[i] = append(slices.Clone(row), place)
	}
	n, err := b.linkedValues(fields, rows, s)
	if err != nil {
		return nil, err
	}
	p := projectFirst(n, width+1)
	p.Hide[width] = true
	return &plan.Sort{Input: p, Keys: []plan.SortKey{{Col: width}}, Limit: -1}, nil
}

// valuesNode is a constant relation; rows that are not constant (now(), a division by zero that
// is to fail when it runs) are projections of a row of no columns.
func (b *binder) valuesNode(fields []plan.Field, rows [][]expr.Expr) plan.Node {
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
		p := &plan.Project{Input: oneRow(), Exprs: row}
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

func (b *binder) constantRow(row []expr.Expr) ([]value.Datum, bool) {
	out := make([]value.Datum, len(row))
	for i, e := range row {
		if _, ok := e.(expr.Const); !ok && e.Type().HasUnboundedChar() { // for its trailing spaces
			return nil, false
		}
		d, ok := b.constantOf(e)
		if !ok {
			return nil, false
		}
		out[i] = d
	}
	return out, true
}
