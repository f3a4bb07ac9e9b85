package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// callsAggregate reports whether f calls an aggregate function. The names of the forecasting
// and range aggregates were free in earlier releases, so a user's function keeps every call that it
// could have: one with neither the syntax of an aggregate nor the schema pg_catalog.
func (b *binder) callsAggregate(f *ast.FuncCall, name string) bool {
	if def := library.AggregateNamed(name); def == nil || !b.knows(def.Since) ||
		!def.Forecast && !aggregatesRanges(name) {
		return b.isAggregate(name)
	}
	return f.Over != nil || HasItems(f.AggOrder) || !parse.IsNil(f.AggFilter) ||
		len(f.Funcname.Items) > 1 || !b.namesUserFunction(name)
}

// forecastArgs resolves a call of a forecasting function, and packs its arguments into the two that
// an aggregate has in a plan.
func (b *binder) forecastArgs(
	call *aggCall, f *ast.FuncCall, def *aggregates.Function, args []scalar,
) error {
	if err := b.checkWithinGroup(f, def.Name); err != nil {
		return err
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.typ()
	}
	sig, verr := library.FitUnpacked(def, types)
	if verr != nil {
		return b.overloadError(f, verr)
	}
	if err := b.checkForecast(f, def, len(args)); err != nil {
		return err
	}
	for i := range args {
		var err error
		if args[i].expr, err = b.coerceImplicit(args[i], sig.Casts[i]); err != nil {
			return err
		}
		if args[i].expr, err = b.castTo(args[i], value.Of(value.Float8), true); err != nil {
			return err
		}
	}
	if def.Recurrence {
		if err := b.checkSmoothing(args[1:]); err != nil {
			return err
		}
	}
	call.function, call.typ, call.arg = sig.Func, sig.Result, args[0].expr
	if def.Unpacked != nil {
		packed, err := b.apply(call.at, "ARRAY[]", args[1:]...)
		call.extra = packed.expr
		return err
	}
	if len(args) > 1 {
		call.extra = args[1].expr
	}
	return nil
}

func (b *binder) checkForecast(f *ast.FuncCall, def *aggregates.Function, args int) error {
	at := f.Location()
	switch {
	case f.AggDistinct:
		return b.unsupported(at, "DISTINCT in "+def.Name+" is", "Remove the duplicates in a subquery.")
	case args-1 > aggregates.MaxFeatures:
		return b.errorf(at, "54023", "%s can have at most %d features (MaxFeatures)", def.Name,
			aggregates.MaxFeatures)
	case def.Family == aggregates.Ordered && f.Over == nil && !HasItems(f.AggOrder):
		return b.needsOrder(at, def.Name)
	}
	return nil
}

func (b *binder) needsOrder(at int, name string) error {
	e := b.errorf(at, stateWrongObject, "%s requires ORDER BY", name)
	e.Hint = "Write " + name + "(... ORDER BY time) or " + name + "(...) OVER (ORDER BY time)."
	return e
}

// checkSmoothing validates the parameters that are constants, so that a view is rejected when it is
// created instead of failing for every row. It skips NULL, which also stands for the parameters of
// a statement that is only being prepared.
func (b *binder) checkSmoothing(params []scalar) error {
	valid := slices.Repeat([]value.Datum{value.NewFloat(value.Float8, 1)}, len(params))
	for i, p := range params {
		if d, ok := b.constantOf(p.expr); ok && !d.IsNull() {
			valid[i] = d
			if _, err := aggregates.SmoothingOf(valid); err != nil {
				return b.errorf(p.at, err.SQLState, "%s", err.Msg)
			}
		}
	}
	return nil
}
