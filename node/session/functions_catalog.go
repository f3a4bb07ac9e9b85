package session

import (
	"sync"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// Functions returns the catalog definitions of the session functions. They are copies, because a
// catalog assigns IDs to its functions.
func (s *Resources) Functions() []*catalog.Function {
	out := make([]*catalog.Function, len(sessionFunctions()), len(sessionFunctions())+1)
	for i, f := range sessionFunctions() {
		copied := *f
		out[i] = &copied
	}
	var names []value.Datum
	if s.Mail != nil {
		for _, name := range s.Mail.Channels() {
			names = append(names, value.NewText(name))
		}
	}
	texts := value.ArrayOf(value.Of(value.Text))
	return append(out, &catalog.Function{
		Name: "pg_weir_channels", Result: texts, Functions: library.Version,
		Body: expr.AppendExpr(nil, expr.Const{D: value.NewArray(value.Of(value.Text), names), T: texts}),
	})
}

var sessionFunctions = sync.OnceValue(func() (out []*catalog.Function) {
	add := func(name string, result value.Kind, args ...value.Kind) {
		out = append(out, sessionFunction(name, result, args...))
	}
	one, two := []value.Kind{value.Int8}, []value.Kind{value.Int4, value.Int4}
	for _, key := range [][]value.Kind{one, two} {
		for _, shared := range []string{"", "_shared"} {
			add("pg_advisory_lock"+shared, value.Text, key...)
			add("pg_advisory_xact_lock"+shared, value.Text, key...)
			add("pg_try_advisory_lock"+shared, value.Bool, key...)
			add("pg_try_advisory_xact_lock"+shared, value.Bool, key...)
			add("pg_advisory_unlock"+shared, value.Bool, key...)
		}
	}
	add("pg_advisory_unlock_all", value.Text)
	add("pg_notify", value.Text, value.Text, value.Text)
	add("pg_sleep", value.Text, value.Float8)
	add("pg_sleep_for", value.Text, value.Interval)
	add("pg_sleep_until", value.Text, value.TimestampTZ)
	add("pg_cancel_backend", value.Bool, value.Int4)
	add("pg_terminate_backend", value.Bool, value.Int4)
	add("pg_terminate_backend", value.Bool, value.Int4, value.Int8)
	return out
})

// sessionFunction defines a function whose body calls back into the session. A result that is void
// in PostgreSQL is an empty text. Except for pg_notify, the function is strict: with a NULL
// argument it does nothing and returns NULL.
func sessionFunction(name string, result value.Kind, kinds ...value.Kind) *catalog.Function {
	constant := func(s string) expr.Expr {
		return expr.Const{D: value.NewText(s), T: value.Of(value.Text)}
	}
	f := &catalog.Function{Name: name, Result: value.Of(result), Functions: library.Version}
	args := []expr.Expr{constant(name), constant(""), constant("")}
	for i, k := range kinds {
		f.Args = append(f.Args, catalog.Argument{Type: value.Of(k)})
		e := cast(expr.Column{Index: i, T: value.Of(k)}, value.Text)
		if name == "pg_notify" {
			e = &expr.Coalesce{Args: []expr.Expr{e, constant("")}, T: value.Of(value.Text)}
		}
		args[1+i] = e
	}
	f.Body = expr.AppendExpr(nil,
		cast(&expr.Call{Fn: volatile.Ask, Args: args, T: value.Of(value.Text)}, result))
	return f
}

func cast(e expr.Expr, k value.Kind) expr.Expr {
	fn, err := library.Cast(e.Type(), value.Of(k), true)
	invariant.Check(err == nil, "calls: %v", err)
	if fn == "" {
		return e
	}
	return &expr.Call{Fn: fn, Args: []expr.Expr{e}, T: value.Of(k)}
}
