package bind

import (
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// checkGenerated adds a CHECK constraint for each generated column of a stream. The log stores rows
// exactly as they were signed, so the producer computes such a column and validators check its
// value.
func (b *binder) checkGenerated(r *catalog.Relation, at int) error {
	names, types := make([]string, len(r.Columns)), make([]value.Type, len(r.Columns))
	for i, c := range r.Columns {
		names[i], types[i] = c.Name, c.Type
	}
	for i, c := range r.Columns {
		if !c.Computed || !b.rules.Supports(feature.GeneratedStreamColumns) {
			continue
		}
		same, err := b.apply(at, "is_not_distinct", scalar{expr: ColumnAt(i, c.Type)},
			scalar{expr: b.storedExpr(c.Default)})
		if err != nil {
			return err
		}
		if err := b.checkExpr(same.expr, types); err != nil {
			return b.positioned(at, err)
		}
		name := b.chooseCheckName(r.Name, c.Name, "generated", func(name string) bool {
			b.payName(r)
			return checkIndex(r, name) >= 0
		})
		r.Checks = append(r.Checks, catalog.Check{
			Name: name, SQL: expr.Print(same.expr, names), Expr: expr.AppendExpr(nil, same.expr),
		})
	}
	return nil
}
