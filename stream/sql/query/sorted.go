package query

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
)

// sortBeforeProject sorts and limits a subquery below its select list, so that its literals stay
// untyped and its volatile functions run in sort order.
func (b *Binder) sortBeforeProject(o *Ordering) (*Rows, error) {
	keys, err := b.keyColumns(o)
	if err != nil {
		return nil, err
	}
	in := plan.Node(&plan.Sort{Input: o.In, Keys: keys, Limit: -1})
	if o.HasLimit() {
		limited := *o
		limited.Sort.Keys = keys
		in = limited.Top(o.In)
	}
	return &Rows{In: in, Outs: o.Outs[:o.visible], names: o.names[:o.visible]}, nil
}

// keyColumns computes the sort keys as columns of o.In, and returns keys that refer to these
// columns. Outputs that are sort keys are changed to read them too.
func (b *Binder) keyColumns(o *Ordering) ([]plan.SortKey, error) {
	keys, width := slices.Clone(o.Sort.Keys), plan.Width(o.In)
	o.Outs = slices.Clone(o.Outs)
	var extra []expr.Expr
	for i, k := range keys {
		s, err := b.DefaultToText(o.Outs[k.Col])
		if err != nil {
			return nil, err
		}
		col, ok := s.Expr.(expr.Column)
		if !ok {
			col = expr.Column{Index: width + len(extra), T: s.Type()}
			extra = append(extra, s.Expr)
		}
		o.Outs[k.Col], keys[i].Col = scope.Scalar{Expr: col, At: s.At, Varchar: s.Varchar}, col.Index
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
