package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// exactAggregate switches a bound call to the variant of its function that preserves the
// representation of values.
func (b *binder) exactAggregate(
	call *aggCall, f *ast.FuncCall, args []scalar,
) error {
	t := call.arg.Type()
	call.wide = b.exactResult(call.function, t)
	if f.AggWithinGroup && plan.HasSortKey(t) && t.Kind != value.Text &&
		!b.rules.Has(legacy.TextBackedSortsAsText) {
		return b.unsupported(call.at, call.name+" over these arrays or rows is",
			"Aggregate one of their elements or fields.")
	}
	if call.function == plan.StringAgg && b.rules.Supports(feature.Collations) {
		call.typ = collatedType(call.typ, t.Collation())
	}
	forms := call.distinct && t.Variable() && t.Kind.Class() != value.ClassFloat &&
		!b.rules.Has(legacy.GroupingNormalisesValues)
	switch {
	case call.function == plan.Min || call.function == plan.Max:
		inet, err := b.asInet(scalar{expr: call.arg, at: call.at})
		if inet.typ() != t {
			call.arg, call.typ = inet.expr, inet.typ()
		}
		return err
	case call.function == plan.Sum && forms:
		call.function = aggregates.SumDistinct
	case call.function == plan.Avg && forms:
		call.function = aggregates.AvgDistinct
	case call.function == aggregates.TimeWeighted && !b.rules.Has(legacy.TimeWeightedTiesByValue):
		call.function = aggregates.TimeWeightedInOrder
	case b.jsonName(f) == "" && !b.collectsAsJSON(f, args):
	case call.function == plan.JSONBAgg:
		return b.jsonAgg(call)
	case call.function == plan.JSONBObjectAgg:
		return b.jsonObjectAgg(call)
	}
	return nil
}

// collectsAsJSON reports whether a call of jsonb_agg is bound as json_agg and a cast. jsonb_agg
// takes these types only as jsonb, but DISTINCT must compare and sort them as they are.
func (b *binder) collectsAsJSON(f *ast.FuncCall, args []scalar) bool {
	if b.rules.Has(legacy.DistinctJSONAggSortsAsJSON) || !f.AggDistinct || f.Over != nil ||
		len(args) != 1 || calledName(f) != "jsonb_agg" {
		return false
	}
	t := args[0].typ()
	return t.Kind == value.Array || t.Kind == value.Record || t.IsChar() ||
		t.Kind.Class() == value.ClassFloat
}

// jsonAgg binds json_agg. PostgreSQL starts a new line before each element that is an array or a
// record. The aggregate converts the values to json itself, so that DISTINCT compares the original
// values, unless the conversion depends on session settings.
func (b *binder) jsonAgg(call *aggCall) error {
	separator := ", "
	if k := call.arg.Type().Kind; k == value.Array || k == value.Record {
		separator = ", \n "
	}
	call.function, call.typ = aggregates.JSONAgg, value.JSONText()
	if call.arg.Type().HasUnboundedChar() && !call.distinct {
		call.arg = b.padded(call.arg)
	}
	call.extra = expr.Const{D: value.NewText(separator), T: textType}
	written, err := b.jsonValue(scalar{expr: call.arg, at: call.at})
	if c, ok := written.(*expr.Call); ok && c.WithoutSettings() != c {
		if call.distinct && len(call.order) == 1 && b.equal(call.order[0].expr, call.arg) {
			call.order[0].expr = written
		}
		call.arg = written
	}
	return err
}

func (b *binder) jsonObjectAgg(call *aggCall) error {
	key, err := b.localJSON([]scalar{{expr: call.arg, at: call.at}})
	if err != nil {
		return err
	}
	call.function, call.typ, call.arg = aggregates.JSONObjectAgg, value.JSONText(), key[0].expr
	call.extra, err = b.jsonValue(scalar{expr: call.extra, at: call.at})
	return err
}

// jsonbArgs converts the arguments of jsonb_agg and jsonb_object_agg to jsonb where necessary. If a
// DISTINCT call is ordered by such an argument, it is then ordered by the converted value.
func (b *binder) jsonbArgs(
	f *ast.FuncCall, args []scalar, order []orderExpr,
) ([]scalar, error) {
	out, err := b.localJSON(args)
	if err == nil && calledName(f) == "jsonb_object_agg" && len(out) > 0 &&
		!b.rules.Has(legacy.FloatKeysIgnoreDigits) {
		if k := out[0].typ().Kind; k == value.Float4 || k == value.Float8 {
			out[0].expr, err = b.castTo(out[0], textType, true)
		}
	}
	if err == nil {
		out, err = b.jsonToJSONB(out)
	}
	if err == nil {
		out, err = b.asJSON(calledName(f), out)
	}
	if err != nil || !f.AggDistinct || b.rules.Has(legacy.DistinctJSONAggSortsAsJSON) {
		return out, err
	}
	for k, o := range order {
		for i, a := range args {
			if a.typ().Kind != value.Array && a.typ().Kind != value.Record && b.equal(o.expr, a.expr) {
				order[k].expr = out[i].expr
			}
		}
	}
	return out, nil
}

// resolveSetCall is like ResolveSet, but takes the syntax of the call so that it can also resolve
// json functions.
func (b *binder) resolveSetCall(
	f *ast.FuncCall, args []scalar,
) (plan.SetCall, []fn.SetColumn, error) {
	if err := b.checkNotOutranked(f, args); err != nil {
		return plan.SetCall{}, nil, err
	}
	if name := calledName(f); b.populates(name, "_recordset") {
		rows, err := b.populate(name, args, f.Location())
		if err != nil {
			return plan.SetCall{}, nil, err
		}
		return b.resolveSet("unnest", []scalar{rows}, f.Location())
	}
	if name := b.jsonName(f); name != "" && len(args) == 1 {
		if args, ok, err := b.asJSONText(args); err != nil {
			return plan.SetCall{}, nil, err
		} else if ok {
			call := plan.SetCall{Fn: fn.SetFunc(fn.JSONVariant + name + "(text)")}
			columns := library.SetColumns(call.Fn)
			call.Args, call.Width = append(call.Args, args[0].expr), len(columns)
			return call, columns, nil
		}
	}
	return b.resolveSet(calledName(f), args, f.Location())
}
