package from

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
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
func (b *Binder) mergedType(kept, other value.Type) (_ value.Type, ok bool) {
	if !b.Options.ExactValues {
		return kept, false
	}
	if inet := value.Spelled(texttype.Inet); kept.Spelling() == texttype.CIDR && other == inet {
		return inet, true
	}
	t, err := library.CommonType([]value.Type{kept, other})
	if err == nil && b.ExactModifiers && kept != other && scope.ElementOf(kept).Kind != value.Text {
		return t, t != kept // a new table must not get a modifier that only one side has
	}
	return t, err == nil && (t.Kind != kept.Kind || t.Elem != kept.Elem)
}

// mergeSides merges the columns l and r of a join other than FULL, and returns the one that remains
// visible. As in PostgreSQL, an inner join prefers a side that already has the common type.
func (b *Binder) mergeSides(s *joinSides, l, r int) (kept int) {
	cols, kept, other := s.scope.Cols, l, r
	if s.kind == ast.JOIN_RIGHT {
		kept, other = r, l
	}
	switch t, ok := b.mergedType(cols[kept].Type, cols[other].Type); {
	case b.Options.ExactValues && kept == r && cols[r].Type.IsChar() && !cols[l].Type.IsChar():
		s.casts = append(s.casts, mergedCast{r, scope.TextType}) // the left type decides
	case b.Options.ExactValues && s.kind == ast.JOIN_INNER && cols[r].Type == t &&
		cols[l].Type != t && scope.ElementOf(t).Kind == value.Numeric:
		kept, other = r, l // the sides can differ in their trailing zeros
	case !ok:
	case s.kind == ast.JOIN_INNER && cols[r].Type == t:
		kept, other = r, l
	default:
		s.casts = append(s.casts, mergedCast{kept, t})
	}
	cols[other].Merged = true
	return kept
}

// castMerged adds the casts of a join's merged columns to the items of f that have those columns.
func (b *Binder) castMerged(f *unnest.FromList, s *joinSides) error {
	sc := s.scope
	for _, m := range s.casts {
		c := sc.Cols[m.col]
		b.Pay(f.Space.Width)
		it := &f.Items[slices.IndexFunc(f.Items, func(it unnest.FromItem) bool {
			return slices.Contains(it.Cols, c.Index)
		})]
		column := scope.ColumnAt(slices.Index(it.Cols, c.Index), c.Type)
		e, err := b.CastTo(scope.Scalar{Expr: column, At: it.At}, m.to, false)
		if err != nil {
			return err
		}
		it.Node = unnest.Extended(it.Node, []expr.Expr{e}, []string{c.Name}, false)
		it.Cols = append(slices.Clip(it.Cols), f.Space.Width)
		sc.Cols[m.col].Merged = true
		sc.Star[slices.Index(sc.Star, m.col)] = len(sc.Cols)
		sc.Cols = append(sc.Cols,
			scope.Column{Name: c.Name, Type: m.to, Index: f.Space.Width, CastOf: &c.Index})
		f.Space.Width++
	}
	return nil
}
