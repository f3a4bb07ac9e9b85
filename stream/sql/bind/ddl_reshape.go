package bind

import (
	"slices"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/plan"
)

// replaceShape checks that r can take the place of the view old, which deps read. If it must
// reshape the view (see catalog.Relation.Reshapes), it moves all that belongs to the columns.
func (b *binder) replaceShape(
	old, r *catalog.Relation, n plan.Node, deps []*catalog.Relation, at int,
) error {
	err := b.keepsShape(old, r, n, deps, at)
	if b.rules.Supports(feature.ReshapedViews) && b.raw.Clauses.Cutover == nil &&
		(err != nil || !slices.Equal(old.Key, r.Key) && len(b.catalog.Users(r.ID)) > 0) {
		return b.reshape(old, r, n, deps, at)
	}
	if err == nil && old.WasReshaped() {
		places := make([]int, len(old.Columns))
		for i, c := range old.Columns {
			if places[i] = i; i >= len(r.Columns) || r.Columns[i].Since != c.Since {
				places[i] = -1 // a hidden column that has moved
			}
		}
		b.payOptions(old.Options, 4)
		r.KeepLayouts(old, places, false)
	}
	return err
}

// reshape matches the columns of a view and of its next definition by name.
func (b *binder) reshape(
	old, r *catalog.Relation, n plan.Node, deps []*catalog.Relation, at int,
) error {
	sameOrder := old.OrderColumns() == r.OrderColumns() &&
		(old.Arrival() == catalog.ByOffset) == (r.Arrival() == catalog.ByOffset)
	places := make([]int, len(old.Columns))
	b.PaySearch(len(old.Columns) * len(r.Columns))
	for i, c := range old.Columns {
		places[i] = slices.IndexFunc(r.Columns, func(now catalog.Column) bool {
			return now.Name == c.Name && now.Hidden == c.Hidden && (!c.Hidden || sameOrder)
		})
	}
	for i := range r.Columns {
		r.Columns[i].Since = 0
	}
	b.payOptions(old.Options, 4)
	r.KeepLayouts(old, places, true)
	r.Comments = nil
	for _, c := range old.Comments {
		if c.On == catalog.OnColumn {
			if int(c.Number) >= len(places) || places[c.Number] < 0 {
				continue
			}
			c.Number = uint32(places[c.Number])
		}
		b.Pay(len(r.Comments))
		r.Comments = r.Comments.With(c)
	}
	same := r.Places(old, false)
	if len(deps) > 0 {
		after := b.watermarked(n)
		for _, c := range b.watermarked(b.decode(old.Plan)) {
			if same[c] >= 0 && !slices.Contains(after, same[c]) {
				return b.keyOrWatermarkError(r, deps, "the watermark", at)
			}
		}
	}
	if err := b.reshapeIndexes(old, r, same, at); err != nil {
		return err
	}
	return b.reshapePolicies(old, r, same, at)
}

// reshapeIndexes checks that the indexes of a view can follow their columns. same has the places of
// those that keep their type.
func (b *binder) reshapeIndexes(old, r *catalog.Relation, same []int, at int) error {
	for _, x := range b.catalog.Indexes(old.ID) {
		moved := x.Moved(r.Places(old, true))
		if moved == nil {
			b.notice("00000", "index "+txt.Quote(x.Name)+" is dropped with its column", "")
			continue
		}
		if err := b.checkUniqueIndex(moved, r, at); err != nil {
			return err
		}
		if len(x.Where) > 0 && slices.ContainsFunc(expr.Columns(b.storedExpr(x.Where)),
			func(c int) bool { return same[c] != c }) {
			return b.unsupported(at, "moving or changing a column used in an index predicate is",
				"Drop the index "+texts.QuoteIdent(x.Name)+" first, and recreate it afterwards.")
		}
	}
	return nil
}

// reshapePolicies gives r the policies of old. CheckReaders covers those that are stored as text.
func (b *binder) reshapePolicies(old, r *catalog.Relation, same []int, at int) error {
	security := old.RowSecurity()
	for i := range security.Policies {
		p := &security.Policies[i]
		for _, code := range []*[]byte{&p.Using, &p.Check} {
			if len(*code) == 0 {
				continue
			}
			e := b.storedExpr(*code)
			for _, c := range expr.Columns(e) {
				if same[c] < 0 {
					return b.misfitError(r, misfit{column: old.Columns[c].Name}, "policy "+p.Name)
				}
			}
			*code = expr.AppendExpr(nil, expr.Remap(e, func(c int) int { return same[c] }))
		}
	}
	r.Options = r.Options.With(catalog.OptionRowSecurity, security.Encode()).
		With(catalog.OptionBlinded, old.Options.Get(catalog.OptionBlinded))
	if was, ok := old.LeadingKey(); ok && old.Blinding() != 0 {
		if is, _ := r.LeadingKey(); same[was] == is {
			old = r
		} else {
			return b.blindedKeyError(at)
		}
	}
	return b.checkBlinded(old, r, at)
}
