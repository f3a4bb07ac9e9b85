package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/value"
)

// addTableColumn binds a new column and its constraints, and appends it to the table definition r.
// fill is the column's value in existing rows. It is nil if the definition records a constant
// instead, so that no row has to be rewritten. validate reports whether the existing rows must be
// scanned.
func (b *binder) addTableColumn(r *catalog.Relation, n *ast.ColumnDef) (
	fill expr.Expr, validate bool, err error,
) {
	sh := &tableShape{scope: b.rowScope(r)}
	checks := len(r.Checks)
	if err := b.columnDef(n, r, sh); err != nil {
		return nil, false, err
	}
	if sh.key != nil {
		c := ast.NewConstraint(ast.CONSTR_PRIMARY)
		c.Conname = sh.keyName
		sh.constraints = append(sh.constraints, constraintDecl{c, sh.key[0]})
	}
	i := len(r.Columns) - 1
	c := &r.Columns[i]
	c.Since = r.Version
	if err := b.bindExprs(r, sh); err != nil {
		return nil, false, err
	}
	if err := b.applyDomain(r, i); err != nil {
		return nil, false, err
	}
	if err := b.bindConstraints(r, sh.constraints); err != nil {
		return nil, false, err
	}
	if c.Computed {
		return expr.Const{T: c.Type}, true, nil // computed when the rows are rewritten
	}
	last := len(b.newSequences) - 1
	if c.NotNull && len(c.Default) == 0 && last >= 0 && b.newSequences[last].Column == i {
		return expr.Const{T: c.Type}, true, nil // assigned once the sequence exists
	}
	fillValue := value.Datum{}
	if len(c.Default) > 0 {
		e := b.defaultOf(r, *c)
		d, ok := b.constantOf(e)
		if !ok {
			return e, true, nil
		}
		if c.Fill = row.AppendRowDatums(nil, []value.Datum{d}); len(c.Fill) > maxFillBytes {
			c.Fill = nil
			return e, true, nil
		}
		fillValue = d
	}
	if c.NotNull && fillValue.IsNull() {
		return nil, true, nil
	}
	vals := make([]value.Datum, len(r.Columns))
	vals[i] = fillValue
	for _, check := range r.Checks[checks:] {
		e, _, err := expr.DecodeExpr(check.Expr)
		if err != nil {
			return nil, false, err
		}
		if cols := expr.Columns(e); len(cols) != 1 || cols[0] != i || expr.ReadsRole(e) {
			return nil, true, nil
		}
		if d, fault := expr.EvalRow(e, vals, b.env()); fault != nil || !d.IsNull() && !d.Bool() {
			return nil, true, nil
		}
	}
	return nil, false, nil
}

// targetScope returns a scope with the columns of a table, at their indexes in its rows.
func rowScope(r *catalog.Relation) *scope {
	sc := &scope{tables: []string{r.Name}, cols: make([]scopeColumn, 0, len(r.Columns))}
	for i, c := range r.Columns {
		if !c.Dropped() {
			sc.cols = append(sc.cols, scopeColumn{
				table: r.Name, name: c.Name, typ: c.Type, index: i, hidden: c.Hidden,
			})
		}
	}
	return sc
}

// targetScope is the metered form of the function rowScope, for scopes that a statement may build
// many times.
func (b *binder) rowScope(r *catalog.Relation) *scope {
	if b.viewOf(r) != nil {
		return b.targetScope(r, nil)
	}
	b.Pay(8 * len(r.Columns))
	return rowScope(r)
}

// alteredDefault binds the DEFAULT of an existing column.
func (b *binder) alteredDefault(n ast.Node, c catalog.Column) ([]byte, error) {
	out, err := b.defaultExpr(n, c, false)
	b.usesNow, b.hasVolatile = false, false // evaluated by INSERT, not by this statement
	return out, err
}

// addLengthCheck adds the CHECK constraint that enforces the length of a varchar(n) on column i. It
// does nothing if length is 0.
func (b *binder) addLengthCheck(r *catalog.Relation, i, length int) error {
	if length == 0 {
		return nil
	}
	n := ast.NewColumnDef(r.Columns[i].Name, nil, 0)
	sh := &tableShape{scope: b.rowScope(r), checks: []check{{lengthCheck(n, length), i}}}
	return b.bindExprs(r, sh)
}
