package call

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// callsAggregate reports whether f calls an aggregate function. The names of the forecasting
// functions were free in earlier releases, so a user's function keeps every call that it could
// have: one with neither the syntax of an aggregate nor the schema pg_catalog.
func (b *Binder) callsAggregate(f *ast.FuncCall, name string) bool {
	if !b.Options.Forecasts || aggregates.Forecast(name) == nil {
		return b.IsAggregate(name)
	}
	return f.Over != nil || scope.HasItems(f.AggOrder) || !parse.IsNil(f.AggFilter) ||
		len(f.Funcname.Items) > 1 || !b.NamesUserFunction(name)
}

// forecastArgs resolves a call of a forecasting function, and packs its arguments into the two that
// an aggregate has in a plan.
func (b *Binder) forecastArgs(
	call *expression.AggCall, f *ast.FuncCall, def *aggregates.Function, args []scope.Scalar,
) error {
	if err := b.checkWithinGroup(f, def.Name); err != nil {
		return err
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	sig, verr := library.FitUnpacked(def, types)
	if verr != nil {
		return b.OverloadError(f, verr)
	}
	if err := b.checkForecast(f, def, len(args)); err != nil {
		return err
	}
	for i := range args {
		var err error
		if args[i].Expr, err = b.CoerceImplicit(args[i], sig.Casts[i]); err != nil {
			return err
		}
		if args[i].Expr, err = b.CastTo(args[i], value.Of(value.Float8), true); err != nil {
			return err
		}
	}
	if def.Recurrence {
		if err := b.checkSmoothing(args[1:]); err != nil {
			return err
		}
	}
	call.Func, call.Type, call.Arg = sig.Func, sig.Result, args[0].Expr
	if def.Unpacked != nil {
		packed, err := b.Apply(call.At, "ARRAY[]", args[1:]...)
		call.Extra = packed.Expr
		return err
	}
	if len(args) > 1 {
		call.Extra = args[1].Expr
	}
	return nil
}

func (b *Binder) checkForecast(f *ast.FuncCall, def *aggregates.Function, args int) error {
	at := f.Location()
	switch {
	case f.AggDistinct:
		return b.Unsupported(at, "DISTINCT in "+def.Name+" is", "")
	case args-1 > aggregates.MaxFeatures:
		return b.Errorf(at, "54023", "%s can have at most %d features (MaxFeatures)", def.Name,
			aggregates.MaxFeatures)
	case def.Family == aggregates.Ordered && f.Over == nil && !scope.HasItems(f.AggOrder):
		return b.needsOrder(at, def.Name)
	}
	return nil
}

func (b *Binder) needsOrder(at int, name string) error {
	e := b.Errorf(at, scope.StateWrongObject, "%s requires ORDER BY", name)
	e.Hint = "Write " + name + "(... ORDER BY time) or " + name + "(...) OVER (ORDER BY time)."
	return e
}

// checkSmoothing validates the parameters that are constants, so that a view is rejected when it is
// created instead of failing for every row. It skips NULL, which also stands for the parameters of
// a statement that is only being prepared.
func (b *Binder) checkSmoothing(params []scope.Scalar) error {
	valid := slices.Repeat([]value.Datum{value.NewFloat(value.Float8, 1)}, len(params))
	for i, p := range params {
		if d, ok := b.ConstantOf(p.Expr); ok && !d.IsNull() {
			valid[i] = d
			if _, err := aggregates.SmoothingOf(valid); err != nil {
				return b.Errorf(p.At, err.SQLState, "%s", err.Msg)
			}
		}
	}
	return nil
}
