package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Plans have only base types. Record variables and CREATE TABLE AS need the domains of a result all
// the same, so they are found by following its columns to where they come from.

// resultDomains returns the domain, or 0, of each column that a statement returns.
func (b *binder) resultDomains(st statement.Statement) (domains []uint32) {
	if q, ok := st.(*statement.Select); ok && q.Command == "" {
		for _, col := range plan.Visible(q.Plan.Schema()) {
			domains = append(domains, b.columnDomain(q.Plan, col))
		}
	} else if r := statement.Returns(st); r != nil && r.Asked == nil {
		target := b.catalog.ByID(statement.Target(st))
		for _, e := range r.Exprs {
			domains = append(domains, b.exprDomain(e, func(col int) uint32 {
				if target == nil || col >= len(target.Columns) {
					return 0
				}
				return target.Columns[col].Domain
			}))
		}
	}
	return domains
}

// keepDomains gives the columns of r the domains of the query q, whose plan is n.
func (b *binder) keepDomains(r *catalog.Relation, q *ast.SelectStmt, n plan.Node) {
	casts := map[string]uint32{} // one to the base type leaves no trace in the plan
	for _, item := range Items(q.TargetList) {
		t := item.(*ast.ResTarget)
		if cast, ok := StripParens(t.Val).(*ast.TypeCast); ok {
			casts[cmp.Or(t.Name, OutputName(t.Val))] = b.domainNamed(cast.TypeName)
		}
	}
	fields := n.Schema()
	for i, col := range plan.Visible(fields) {
		domain, cast := casts[fields[col].Name]
		if !cast {
			domain = b.columnDomain(n, col)
		}
		b.setDomain(&r.Columns[i], domain)
	}
}

// setDomain gives a column a domain, unless a conversion has changed its type on the way.
func (b *binder) setDomain(c *catalog.Column, domain uint32) {
	if d := b.catalog.ByID(domain); d != nil && (d.Type() == c.Type || d.Type() == ElementOf(c.Type)) {
		c.Domain = domain
	}
}

// columnDomain returns the domain of a column of n, or 0.
func (b *binder) columnDomain(n plan.Node, col int) uint32 {
	b.Pay(exprTicks)
	switch n := n.(type) {
	case *plan.Scan:
		if r := b.catalog.ByID(n.Relation); r != nil && n.Columns[col] < len(r.Columns) {
			return b.storedDomain(r, n.Columns[col])
		}
	case *plan.Project:
		return b.exprDomain(n.Exprs[col], func(col int) uint32 { return b.columnDomain(n.Input, col) })
	case *plan.UnionAll, *plan.SetOp:
		return commonDomain(n.Children(), func(in plan.Node) uint32 { return b.columnDomain(in, col) })
	case *plan.Aggregate:
		if col < len(n.GroupBy) {
			return b.columnDomain(n.Input, n.GroupBy[col])
		}
	case *plan.Filter, *plan.Sort, *plan.TopN, *plan.Once, *plan.Join, *plan.Over, *plan.Flatten:
		for _, in := range n.Children() { // these have the columns of their inputs, and then their own
			width := plan.Width(in)
			if b.Pay(width); col < width {
				return b.columnDomain(in, col)
			}
			col -= width
		}
	}
	return 0
}

// storedDomain returns the domain of a column of a relation, or 0. Views do not record theirs.
func (b *binder) storedDomain(r *catalog.Relation, col int) uint32 {
	if r.Kind != catalog.View && r.Kind != catalog.PlainView {
		return r.Columns[col].Domain
	}
	if n := b.decode(r.Plan); col < plan.Width(n) {
		return b.columnDomain(n, col)
	}
	return 0
}

// exprDomain returns the domain of an expression over columns with the given domains, or 0.
func (b *binder) exprDomain(e expr.Expr, column func(int) uint32) uint32 {
	b.Pay(exprTicks)
	each := func(e expr.Expr) uint32 { return b.exprDomain(e, column) }
	switch e := e.(type) {
	case expr.Column:
		return column(e.Index)
	case *expr.Coalesce:
		return commonDomain(e.Args, each)
	case *expr.Case:
		return commonDomain(append(slices.Clip(e.Thens), e.Else), each)
	}
	if f := b.catalog.FunctionByID(expr.RoutineOf(e)); f != nil {
		b.Pay(f.RoutineBytes() / 8)
		if of := b.catalog.ByID(f.Routine().ResultOf); of != nil && of.IsDomain() {
			return of.ID
		}
	}
	return castDomain(e)
}

// commonDomain returns the domain that all alternatives have, or 0.
func commonDomain[T any](list []T, domainOf func(T) uint32) (domain uint32) {
	for i, one := range list {
		own := domainOf(one)
		if own == 0 || i > 0 && own != domain {
			return 0
		}
		domain = own
	}
	return domain
}

// keepFieldDomains gives the fields of a row the domains of the values that it was built from.
func keepFieldDomains(row *expr.Row, values []scalar) error {
	fields := row.T.RecordFields()
	for i, s := range values {
		fields[i].Domain = s.domain
	}
	t, err := value.RecordOf(fields)
	if err != nil {
		return err
	}
	row.T = t
	return nil
}

// castDomain returns the domain to which, or to whose array, e is a cast, or 0.
func castDomain(e expr.Expr) uint32 {
	call, ok := e.(*expr.Call)
	if !ok || !strings.HasPrefix(string(call.Fn), library.Checked+"(") {
		return 0
	}
	id, _ := call.Args[2].(expr.Const)
	return uint32(max(id.D.I, -id.D.I))
}
