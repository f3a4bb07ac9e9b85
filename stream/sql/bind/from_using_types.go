package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/texttype"
	"weir/stream/value"
)

// mergedCast is a column of USING that must be cast to the common type of its two sides.
type mergedCast struct {
	col int // index in the scope
	to  value.Type
}

// mergedType returns the type of the column that merges kept and other. ok is false if kept can
// represent it.
func (b *binder) mergedType(kept, other value.Type) (_ value.Type, ok bool) {
	if b.rules.Has(legacy.UsingKeepsOneType) {
		return kept, false
	}
	if inet := value.Spelled(texttype.Inet); kept.Spelling() == texttype.CIDR && other == inet {
		return inet, true
	}
	t, err := library.CommonType([]value.Type{kept, other})
	if err == nil && b.exactModifiers && kept != other && ElementOf(kept).Kind != value.Text {
		return t, t != kept // a new table must not get a modifier that only one side has
	}
	return t, err == nil && (t.Kind != kept.Kind || t.Elem != kept.Elem)
}

// mergeSides merges the columns l and r of a join other than FULL, and returns the one that remains
// visible. As in PostgreSQL, an inner join prefers a side that already has the common type.
func (b *binder) mergeSides(s *joinSides, l, r int) (kept int) {
	cols, kept, other := s.scope.cols, l, r
	if s.kind == ast.JOIN_RIGHT {
		kept, other = r, l
	}
	switch t, ok := b.mergedType(cols[kept].typ, cols[other].typ); {
	case b.rules.Has(legacy.UsingKeepsOneType):
	case kept == r && cols[r].typ.IsChar() && !cols[l].typ.IsChar():
		s.casts = append(s.casts, mergedCast{r, textType}) // the left type decides
	case s.kind == ast.JOIN_INNER && cols[r].typ == t && cols[l].typ != t &&
		ElementOf(t).Kind == value.Numeric:
		kept, other = r, l // the sides can differ in their trailing zeros
	case !ok:
	case s.kind == ast.JOIN_INNER && cols[r].typ == t:
		kept, other = r, l
	default:
		s.casts = append(s.casts, mergedCast{kept, t})
	}
	cols[other].merged = true
	return kept
}

// castMerged adds the casts of a join's merged columns to the items of f that have those columns.
func (b *binder) castMerged(f *fromList, s *joinSides) error {
	sc := s.scope
	for _, m := range s.casts {
		c := sc.cols[m.col]
		b.Pay(f.space.width)
		it := &f.items[slices.IndexFunc(f.items, func(it fromItem) bool {
			return slices.Contains(it.cols, c.index)
		})]
		column := ColumnAt(slices.Index(it.cols, c.index), c.typ)
		e, err := b.castTo(scalar{expr: column, at: it.at}, m.to, false)
		if err != nil {
			return err
		}
		it.node = extended(it.node, []expr.Expr{e}, []string{c.name}, false)
		it.cols = append(slices.Clip(it.cols), f.space.width)
		sc.cols[m.col].merged = true
		sc.star[slices.Index(sc.star, m.col)] = len(sc.cols)
		sc.cols = append(sc.cols,
			scopeColumn{name: c.name, typ: m.to, index: f.space.width, castOf: &c.index})
		f.space.width++
	}
	return nil
}
