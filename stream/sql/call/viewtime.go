package call

import (
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// viewTime binds now() in the query of a materialized view. It is allowed only in conditions, which
// package from later turns into temporal filters.
func (b *Binder) viewTime(kind value.Kind, at int, c *expression.Context) (scope.Scalar, error) {
	having := c.Clause == "HAVING" && b.Options.EventTime
	if c.Clause != "WHERE" && c.Clause != "JOIN/ON" && !having || kind == value.Time {
		return scope.Scalar{}, b.Unsupported(at, "now() in a materialized view is",
			scope.TemporalHint)
	}
	b.ViewNows = append(b.ViewNows, at)
	s, err := b.Apply(at, "now")
	if err != nil {
		return scope.Scalar{}, err
	}
	e, err := b.CastTo(s, value.Of(kind), true)
	return scope.Scalar{Expr: e, At: at}, err
}
