package bind

import (
	"weir/protocol/feature"
	"weir/stream/value"
)

// viewTime binds now() in the query of a materialized view. It is allowed only in conditions, which
// later become temporal filters.
func (b *binder) viewTime(kind value.Kind, at int, c *exprContext) (scalar, error) {
	having := c.clause == "HAVING" && b.rules.Supports(feature.NowInHaving)
	if c.clause != "WHERE" && c.clause != "JOIN/ON" && !having || kind == value.Time {
		return scalar{}, b.unsupported(at, "now() in a materialized view is",
			temporalHint)
	}
	b.viewNows = append(b.viewNows, at)
	s, err := b.apply(at, "now")
	if err != nil {
		return scalar{}, err
	}
	e, err := b.castTo(s, value.Of(kind), true)
	return scalar{expr: e, at: at}, err
}
