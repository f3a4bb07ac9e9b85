package scope

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/nested"
	"weir/stream/plan"
	"weir/stream/value"
)

// Operators that group rows return the canonical one of equal values: 12.5 for 12.50, and 1 month
// 15 days for 45 days. With the feature ExactValues the binder makes plans that return a value of
// the input instead.

// Preserves reports whether a column of a type needs that. A float has two forms only for zero,
// which is no reason to give up an input that only appends, as keepsAppending asks.
func (b *Binder) Preserves(t value.Type, keepsAppending bool) bool {
	float := t.Kind.Class() == value.ClassFloat || t.Elem.Class() == value.ClassFloat
	return b.Options.ExactValues && t.Variable() && !(float && keepsAppending)
}

// KeepsAppending reports whether what reads the distinct rows of n may rely on none being
// retracted.
func (b *Binder) KeepsAppending(n plan.Node) bool {
	if !b.Options.ExactValues || !plan.Closed(n) {
		return b.Options.ExactValues
	}
	b.PayPlan(n)
	p := plan.Derive(n)
	return p.AppendOnly && (b.InView || b.InPlain || slices.Contains(p.Frozen, true))
}

// Preserved returns an aggregation whose grouping columns have values of its input.
func (b *Binder) Preserved(a *plan.Aggregate) plan.Node {
	if !b.Options.ExactValues {
		return a
	}
	fields := a.Schema()
	if !slices.ContainsFunc(fields[:len(a.GroupBy)], func(f plan.Field) bool {
		return f.Type.Variable()
	}) {
		return a
	}
	appending := len(a.Calls) == 0 && b.KeepsAppending(a.Input)
	with := *a
	p := Picked(a, len(fields))
	p.Input, p.Hide = &with, nil
	for i, col := range a.GroupBy {
		if t := fields[i].Type; b.Preserves(t, appending) {
			p.Exprs[i] = ColumnAt(len(with.Names), t)
			with.Calls = append(slices.Clip(with.Calls), plan.Call(aggregates.Representative, col, t))
			with.Names = append(slices.Clip(with.Names), fields[i].Name)
		}
	}
	if len(with.Calls) == len(a.Calls) {
		return a
	}
	return p
}

// DistinctRows is Distinct for rows that a query returns.
func (b *Binder) DistinctRows(n plan.Node) plan.Node {
	return b.Preserved(Distinct(n).(*plan.Aggregate))
}

// packedType is the record in which a value of type t is packed; ok is false if t nests too deep.
func packedType(t value.Type) (record value.Type, ok bool) {
	record, err := value.RecordOf([]value.Field{{Name: "value", Type: t}})
	return record, err == nil
}

// Packs reports whether Packed changes values of a type.
func (b *Binder) Packs(t value.Type) bool {
	if !b.Preserves(t, false) {
		return false
	}
	_, ok := packedType(t)
	return ok
}

// Packed is a value as a bytea in which equal values of different forms differ, if it has such.
func (b *Binder) Packed(e expr.Expr) expr.Expr {
	if !b.Packs(e.Type()) {
		return e
	}
	record, _ := packedType(e.Type())
	row := &expr.Row{Args: []expr.Expr{e}, T: record}
	return &expr.Call{Fn: nested.Pack, Args: []expr.Expr{row}, T: value.Of(value.Bytea)}
}

// Unpacked is the inverse of Packed for a value of type t.
func Unpacked(e expr.Expr, t value.Type) expr.Expr {
	if e.Type().Kind == t.Kind {
		return e
	}
	record, _ := packedType(t)
	return expr.NewField(&expr.Call{Fn: nested.Unpack, Args: []expr.Expr{e}, T: record}, 0)
}
