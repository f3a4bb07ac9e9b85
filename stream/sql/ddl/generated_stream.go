package ddl

import (
	"slices"
	"strconv"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// checkGenerated adds a CHECK constraint for each generated column of a stream. The log stores rows
// exactly as they were signed, so the producer computes such a column and validators check its
// value.
func (b *Binder) checkGenerated(r *catalog.Relation, at int) error {
	names, types := make([]string, len(r.Columns)), make([]value.Type, len(r.Columns))
	for i, c := range r.Columns {
		names[i], types[i] = c.Name, c.Type
	}
	for i, c := range r.Columns {
		if !c.Computed || !b.Options.EventTime {
			continue
		}
		same, err := b.Apply(at, "is_not_distinct", scope.Scalar{Expr: scope.ColumnAt(i, c.Type)},
			scope.Scalar{Expr: b.StoredExpr(c.Default)})
		if err != nil {
			return err
		}
		if err := b.CheckExpr(same.Expr, types); err != nil {
			return b.At(at, err)
		}
		b.PayName(r)
		base := r.Name + "_" + c.Name + "_generated"
		name := base
		taken := func(o catalog.Check) bool { return o.Name == name }
		for n := 1; slices.ContainsFunc(r.Checks, taken); n++ {
			b.PayName(r)
			name = base + strconv.Itoa(n)
		}
		r.Checks = append(r.Checks, catalog.Check{
			Name: name, SQL: expr.Print(same.Expr, names), Expr: expr.AppendExpr(nil, same.Expr),
		})
	}
	return nil
}
