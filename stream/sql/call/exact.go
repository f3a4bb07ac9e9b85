package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// exactAggregate switches a bound call to the variant of its function that preserves the
// representation of values, if the feature ExactValues is on.
func (b *Binder) exactAggregate(
	call *expression.AggCall, f *ast.FuncCall, args []scope.Scalar,
) error {
	if !b.Options.ExactValues {
		return nil
	}
	t := call.Arg.Type()
	if f.AggWithinGroup && plan.HasSortKey(t) && t.Kind != value.Text {
		return b.Unsupported(call.At, call.Name+" over these arrays or rows is", "")
	}
	if call.Func == plan.StringAgg {
		call.Type = scope.CollatedType(call.Type, t.Collation())
	}
	forms := call.Distinct && t.Variable() && t.Kind.Class() != value.ClassFloat
	switch {
	case call.Func == plan.Min || call.Func == plan.Max:
		inet, err := b.AsInet(scope.Scalar{Expr: call.Arg, At: call.At})
		if inet.Type() != t {
			call.Arg, call.Type = inet.Expr, inet.Type()
		}
		return err
	case call.Func == plan.Sum && forms:
		call.Func = aggregates.SumDistinct
	case call.Func == plan.Avg && forms:
		call.Func = aggregates.AvgDistinct
	case b.JSONName(f) == "" && !b.collectsAsJSON(f, args):
	case call.Func == plan.JSONBAgg:
		return b.jsonAgg(call)
	case call.Func == plan.JSONBObjectAgg:
		return b.jsonObjectAgg(call)
	}
	return nil
}

// collectsAsJSON reports whether a call of jsonb_agg is bound as json_agg and a cast. jsonb_agg
// takes these types only as jsonb, but DISTINCT must compare and sort them as they are.
func (b *Binder) collectsAsJSON(f *ast.FuncCall, args []scope.Scalar) bool {
	if !b.Options.ExactValues || !f.AggDistinct || f.Over != nil || len(args) != 1 ||
		scope.CalledName(f) != "jsonb_agg" {
		return false
	}
	t := args[0].Type()
	return t.Kind == value.Array || t.Kind == value.Record || t.IsChar() ||
		t.Kind.Class() == value.ClassFloat
}

// jsonAgg binds json_agg. PostgreSQL starts a new line before each element that is an array or a
// record. The aggregate converts the values to json itself, so that DISTINCT compares the original
// values, unless the conversion depends on session settings.
func (b *Binder) jsonAgg(call *expression.AggCall) error {
	separator := ", "
	if k := call.Arg.Type().Kind; k == value.Array || k == value.Record {
		separator = ", \n "
	}
	call.Func, call.Type = aggregates.JSONAgg, value.JSONText()
	if call.Arg.Type().HasUnboundedChar() && !call.Distinct {
		call.Arg = b.Padded(call.Arg)
	}
	call.Extra = expr.Const{D: value.NewText(separator), T: scope.TextType}
	written, err := b.JSONValue(scope.Scalar{Expr: call.Arg, At: call.At})
	if c, ok := written.(*expr.Call); ok && c.WithoutSettings() != c {
		if call.Distinct && len(call.Order) == 1 && b.Equal(call.Order[0].Expr, call.Arg) {
			call.Order[0].Expr = written
		}
		call.Arg = written
	}
	return err
}

func (b *Binder) jsonObjectAgg(call *expression.AggCall) error {
	key, err := b.LocalJSON([]scope.Scalar{{Expr: call.Arg, At: call.At}})
	if err != nil {
		return err
	}
	call.Func, call.Type, call.Arg = aggregates.JSONObjectAgg, value.JSONText(), key[0].Expr
	call.Extra, err = b.JSONValue(scope.Scalar{Expr: call.Extra, At: call.At})
	return err
}

// jsonbArgs converts the arguments of jsonb_agg and jsonb_object_agg to jsonb where necessary. If a
// DISTINCT call is ordered by such an argument, it is then ordered by the converted value.
func (b *Binder) jsonbArgs(
	f *ast.FuncCall, args []scope.Scalar, order []expression.OrderExpr,
) ([]scope.Scalar, error) {
	out, err := b.LocalJSON(args)
	if err == nil {
		out, err = b.JSONToJSONB(out)
	}
	if err == nil {
		out, err = b.AsJSON(scope.CalledName(f), out)
	}
	if err != nil || !f.AggDistinct || !b.Options.ExactValues {
		return out, err
	}
	for k, o := range order {
		for i, a := range args {
			if a.Type().Kind != value.Array && a.Type().Kind != value.Record && b.Equal(o.Expr, a.Expr) {
				order[k].Expr = out[i].Expr
			}
		}
	}
	return out, nil
}

// ResolveSetCall is like ResolveSet, but takes the syntax of the call so that it can also resolve
// json functions.
func (b *Binder) ResolveSetCall(
	f *ast.FuncCall, args []scope.Scalar,
) (plan.SetCall, []fn.SetColumn, error) {
	if err := b.checkNotOutranked(f, args); err != nil {
		return plan.SetCall{}, nil, err
	}
	if name := b.JSONName(f); name != "" && len(args) == 1 {
		if args, ok, err := b.AsJSONText(args); err != nil {
			return plan.SetCall{}, nil, err
		} else if ok {
			call := plan.SetCall{Fn: fn.SetFunc(fn.JSONVariant + name + "(text)")}
			columns := library.SetColumns(call.Fn)
			call.Args, call.Width = append(call.Args, args[0].Expr), len(columns)
			return call, columns, nil
		}
	}
	return b.ResolveSet(scope.CalledName(f), args, f.Location())
}
