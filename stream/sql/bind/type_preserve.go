package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/nested"
	"weir/stream/plan"
	"weir/stream/value"
)

// Operators that group rows return a canonical representation of equal values: 12.5 for 12.50, and
// 1 month 15 days for 45 days. The binder builds plans that return a representation
// that occurs in the input instead.

// preserves reports whether the representation of values of type t must be preserved. Floats have
// two representations only for zero, which is not worth losing the append-only property for, so
// they are exempt if appendOnly is set.
func (b *binder) preserves(t value.Type, appendOnly bool) bool {
	float := t.Kind.Class() == value.ClassFloat || t.Elem.Class() == value.ClassFloat
	return !b.rules.Has(legacy.GroupingNormalisesValues) && t.Variable() && !(float && appendOnly)
}

// needsAppendOnly reports whether consumers of the distinct rows of n may rely on no row being
// retracted.
func (b *binder) needsAppendOnly(n plan.Node) bool {
	if b.rules.Has(legacy.GroupingNormalisesValues) {
		return false
	}
	if !plan.Closed(n) {
		return true
	}
	b.PayPlan(n)
	p := plan.Derive(n)
	return p.AppendOnly && (b.inView || b.inPlainView || slices.Contains(p.Frozen, true))
}

// preserveGroups rewrites an aggregation so that its grouping columns return representations that
// occur in its input.
func (b *binder) preserveGroups(a *plan.Aggregate) plan.Node {
	if b.rules.Has(legacy.GroupingNormalisesValues) {
		return a
	}
	fields := a.Schema()
	if !slices.ContainsFunc(fields[:len(a.GroupBy)], func(f plan.Field) bool {
		return f.Type.Variable()
	}) {
		return a
	}
	appending := len(a.Calls) == 0 && b.needsAppendOnly(a.Input)
	with := *a
	p := projectFirst(a, len(fields))
	p.Input, p.Hide = &with, nil
	for i, col := range a.GroupBy {
		if t := fields[i].Type; b.preserves(t, appending) {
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

// distinctRows is like Distinct, but preserves representations, for rows that a query returns.
func (b *binder) distinctRows(n plan.Node) plan.Node {
	return b.preserveGroups(distinct(n).(*plan.Aggregate))
}

// packedType returns the record type in which a value of type t is packed. ok is false if t is
// nested too deeply.
func packedType(t value.Type) (record value.Type, ok bool) {
	record, err := value.RecordOf([]value.Field{{Name: "value", Type: t}})
	return record, err == nil
}

// packs reports whether Pack changes values of type t.
func (b *binder) packs(t value.Type) bool {
	if !b.preserves(t, false) {
		return false
	}
	_, ok := packedType(t)
	return ok
}

// pack encodes e as a bytea, so that different representations of equal values compare as
// different. It returns e itself if its type has only one representation per value.
func (b *binder) pack(e expr.Expr) expr.Expr {
	if !b.packs(e.Type()) {
		return e
	}
	record, _ := packedType(e.Type())
	row := &expr.Row{Args: []expr.Expr{e}, T: record}
	return &expr.Call{Fn: nested.Pack, Args: []expr.Expr{row}, T: value.Of(value.Bytea)}
}

// unpack is the inverse of Pack for a value of type t.
func unpack(e expr.Expr, t value.Type) expr.Expr {
	if e.Type().Kind == t.Kind {
		return e
	}
	record, _ := packedType(t)
	return expr.NewField(&expr.Call{Fn: nested.Unpack, Args: []expr.Expr{e}, T: record}, 0)
}
