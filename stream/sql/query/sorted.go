package query

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
)

// sortedFirst orders and cuts the input of a subquery's select list, so that its literals stay
// untyped and its volatile functions run in that order.
func (b *Binder) sortedFirst(o *Ordering) (*Rows, error) {
	keys, err := b.keyColumns(o)
	if err != nil {
		return nil, err
	}
	in := plan.Node(&plan.Sort{Input: o.In, Keys: keys, Limit: -1})
	if o.Cuts() {
		cut := *o
		cut.Sort.Keys = keys
		in = cut.Top(o.In)
	}
	return &Rows{In: in, Outs: o.Outs[:o.visible], names: o.names[:o.visible]}, nil
}

// keyColumns computes the sort keys of a query as columns of o.In, and returns them as such. The
// outputs that are keys then read these columns.
func (b *Binder) keyColumns(o *Ordering) ([]plan.SortKey, error) {
	keys, width := slices.Clone(o.Sort.Keys), plan.Width(o.In)
	o.Outs = slices.Clone(o.Outs)
	var extra []expr.Expr
	for i, k := range keys {
		s, err := b.Settled(o.Outs[k.Col])
		if err != nil {
			return nil, err
		}
		col, ok := s.Expr.(expr.Column)
		if !ok {
			col = expr.Column{Index: width + len(extra), T: s.Type()}
			extra = append(extra, s.Expr)
		}
		o.Outs[k.Col], keys[i].Col = scope.Scalar{Expr: col, At: s.At}, col.Index
	}
	if len(extra) > 0 {
		o.In = unnest.Extended(o.In, extra, slices.Repeat([]string{"order"}, len(extra)), true)
	}
	return keys, nil
}

// changesSequence reports whether the select list calls nextval or setval.
func (o *Ordering) changesSequence() bool {
	return slices.ContainsFunc(o.Outs, func(s scope.Scalar) bool {
		return expr.ChangesSequence(s.Expr)
	})
}

// volatileKey reports whether a sort key calls a volatile function.
func (o *Ordering) volatileKey() bool {
	return slices.ContainsFunc(o.Sort.Keys, func(k plan.SortKey) bool {
		return expr.Draws(o.Outs[k.Col].Expr)
	})
}
