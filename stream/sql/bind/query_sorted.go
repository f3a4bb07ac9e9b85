package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// sortBeforeProject sorts and limits a subquery below its select list, so that its literals stay
// untyped and its volatile functions run in sort order.
func (b *binder) sortBeforeProject(o *ordering) (*rows, error) {
	keys, err := b.keyColumns(o)
	if err != nil {
		return nil, err
	}
	in := plan.Node(&plan.Sort{Input: o.in, Keys: keys, Limit: -1})
	if o.hasLimit() {
		limited := *o
		limited.sort.Keys = keys
		in = limited.top(o.in)
	}
	return &rows{in: in, outs: o.outs[:o.visible], names: o.names[:o.visible]}, nil
}

// keyColumns computes the sort keys as columns of o.In, and returns keys that refer to these
// columns. Outputs that are sort keys are changed to read them too.
func (b *binder) keyColumns(o *ordering) ([]plan.SortKey, error) {
	keys, width := slices.Clone(o.sort.Keys), plan.Width(o.in)
	o.outs = slices.Clone(o.outs)
	var extra []expr.Expr
	for i, k := range keys {
		s, err := b.defaultToText(o.outs[k.Col])
		if err != nil {
			return nil, err
		}
		col, ok := s.expr.(expr.Column)
		if !ok {
			col = expr.Column{Index: width + len(extra), T: s.typ()}
			extra = append(extra, s.expr)
		}
		o.outs[k.Col], keys[i].Col = scalar{expr: col, at: s.at, varchar: s.varchar}, col.Index
	}
	if len(extra) > 0 {
		o.in = extended(o.in, extra, slices.Repeat([]string{"order"}, len(extra)), true)
	}
	return keys, nil
}

// changesSequence reports whether the select list calls nextval or setval.
func (o *ordering) changesSequence() bool {
	return slices.ContainsFunc(o.outs, func(s scalar) bool {
		return expr.ChangesSequence(s.expr)
	})
}

// callsRoutine reports whether the select list calls a routine that executes statements.
func (o *ordering) callsRoutine() bool {
	return slices.ContainsFunc(o.outs, func(s scalar) bool { return expr.CallsRoutine(s.expr) })
}

// volatileKey reports whether a sort key calls a volatile function.
func (o *ordering) volatileKey() bool {
	return slices.ContainsFunc(o.sort.Keys, func(k plan.SortKey) bool {
		return expr.Draws(o.outs[k.Col].expr)
	})
}
