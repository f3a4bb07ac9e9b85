package ddl

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// AddedColumn reads a column that comes to the next definition of a table, with its constraints.
// fill is what the rows that there are get, nil if a constant stands for it in the definition;
// judged tells whether these rows must be looked at.
func (b *Binder) AddedColumn(r *catalog.Relation, n *ast.ColumnDef) (
	fill expr.Expr, judged bool, err error,
) {
	sh := &tableShape{scope: RowScope(r)}
	checks := len(r.Checks)
	if err := b.columnDef(n, r, sh); err != nil {
		return nil, false, err
	}
	if sh.key != nil {
		c := ast.NewConstraint(ast.CONSTR_PRIMARY)
		c.Conname = sh.keyName
		sh.declared = append(sh.declared, declared{c, sh.key[0]})
	}
	i := len(r.Columns) - 1
	c := &r.Columns[i]
	c.Since = r.Version
	if err := b.checks(r, sh); err != nil {
		return nil, false, err
	}
	if err := b.constrain(r, sh.declared); err != nil {
		return nil, false, err
	}
	if c.Computed {
		return expr.Const{T: c.Type}, true, nil // the writer of rows computes it
	}
	last := len(b.Numbered) - 1
	if c.NotNull && len(c.Default) == 0 && last >= 0 && b.Numbered[last].Column == i {
		return expr.Const{T: c.Type}, true, nil // numbers, once there is the sequence
	}
	given := value.Datum{}
	if len(c.Default) > 0 {
		e := b.DefaultOf(r, *c)
		d, ok := b.ConstantOf(e)
		if !ok {
			return e, true, nil
		}
		if c.Fill = row.AppendRowDatums(nil, []value.Datum{d}); len(c.Fill) > MaxFillBytes {
			c.Fill = nil
			return e, true, nil
		}
		given = d
	}
	if c.NotNull && given.IsNull() {
		return nil, true, nil
	}
	vals := make([]value.Datum, len(r.Columns))
	vals[i] = given
	for _, check := range r.Checks[checks:] {
		e, _, err := expr.DecodeExpr(check.Expr)
		if err != nil {
			return nil, false, err
		}
		if cols := expr.Columns(e); len(cols) != 1 || cols[0] != i || expr.ReadsRole(e) {
			return nil, true, nil
		}
		if d, fault := expr.EvalRow(e, vals, b.Env()); fault != nil || !d.IsNull() && !d.Bool() {
			return nil, true, nil
		}
	}
	return nil, false, nil
}

// RowScope has the columns of a table in their places.
func RowScope(r *catalog.Relation) *scope.Scope {
	sc := &scope.Scope{Tables: []string{r.Name}}
	for i, c := range r.Columns {
		if !c.Dropped() {
			sc.Cols = append(sc.Cols, scope.Column{
				Table: r.Name, Name: c.Name, Type: c.Type, Index: i, Hidden: c.Hidden,
			})
		}
	}
	return sc
}

// DefaultExpr binds the DEFAULT of a column that is there.
func (b *Binder) DefaultExpr(n ast.Node, c catalog.Column) ([]byte, error) {
	out, err := b.defaultExpr(n, c, false)
	b.Now, b.Draws = false, false // INSERT evaluates it
	return out, err
}

// Defined judges the next definition of a relation.
func (b *Binder) Defined(r *catalog.Relation, at int) error { return b.defined(r, at) }

// Definition starts the relation that a CREATE statement defines. exists: IF NOT EXISTS and the
// name is taken.
func (b *Binder) Definition(n *ast.RangeVar, kind catalog.Kind, ifNotExists bool) (
	r *catalog.Relation, exists bool, err error,
) {
	return b.definition(n, kind, ifNotExists)
}

// CheckColumn binds CHECK constraints that a type brings with it: the length of varchar(n).
func (b *Binder) CheckColumn(r *catalog.Relation, i, length int) error {
	if length == 0 {
		return nil
	}
	n := ast.NewColumnDef(r.Columns[i].Name, nil, 0)
	sh := &tableShape{scope: RowScope(r), checks: []check{{expression.AtMost(n, length), i}}}
	return b.checks(r, sh)
}
