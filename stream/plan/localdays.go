package plan

import (
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// Local time goes backwards when clocks are set back, so it cannot carry a watermark. The local day
// can, as can the instant at which a local day begins. Plans of protocol versions 1 and 2 must not
// gain watermarks, so Carries applies this rule only within a call of times.InOrder.

// InOrder wraps e in a call of times.InOrder if it carries a watermark only through local days. It
// returns any other expression unchanged.
func InOrder(e expr.Expr) expr.Expr {
	if !timeKind(e.Type()) || Carries(e) >= 0 || carries(e, true) < 0 {
		return e
	}
	return inOrder(e, e.Type())
}

// RelabelInOrder replaces a COALESCE that only changes the precision in the type of a time by a
// call of times.InOrder, which carries its watermark. It returns any other expression unchanged.
func RelabelInOrder(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Coalesce)
	if ok && len(c.Args) == 1 && timeKind(c.T) && c.Args[0].Type() != c.T {
		return inOrder(c.Args[0], c.T)
	}
	return e
}

func inOrder(e expr.Expr, t value.Type) expr.Expr {
	id := times.InOrder + "(" + kindNames[t.Kind] + ")"
	return &expr.Call{Fn: fn.Func(id), Args: []expr.Expr{e}, T: t}
}

var kindNames = map[value.Kind]string{
	value.Date: "date", value.Timestamp: "timestamp", value.TimestampTZ: "timestamptz",
}

// localDaysOf returns the operand of e if e computes the local day of an instant, or the instant of
// a local midnight. Otherwise it returns nil.
func localDaysOf(e *expr.Call) expr.Expr {
	if local, ok := WholeDays(e); ok {
		if instant, ok := converted(local); ok && instant.Type().Kind == value.TimestampTZ {
			return instant
		}
	}
	if local, ok := converted(e); ok && e.T.Kind == value.TimestampTZ {
		if _, ok := WholeDays(local); ok {
			return local
		}
	}
	return nil
}

// WholeDays returns the operand of e if e truncates a time to a day or a larger unit, or casts it
// to date.
func WholeDays(e expr.Expr) (of expr.Expr, ok bool) {
	call, name := baseCall(e)
	switch {
	case name == "cast" && call.T.Kind == value.Date && timeKind(call.Args[0].Type()):
		return call.Args[0], true
	case name == "date_trunc" && allConstant(call.Args[:1]) && allConstant(call.Args[2:]):
		return call.Args[1], value.TruncatesToDays(call.Args[0].(expr.Const).D.S)
	}
	return nil, false
}

// converted returns the operand of e if e converts a time to or from a constant time zone.
func converted(e expr.Expr) (of expr.Expr, ok bool) {
	call, name := baseCall(e)
	switch {
	case name == "timezone" && allConstant(call.Args[:1]):
		return call.Args[1], true
	case fn.Original(name) == "cast" && call.T.Kind != value.Date && timeKind(call.T):
		return call.Args[0], timeKind(call.Args[0].Type())
	}
	return nil, false
}

// baseCall returns the call e without its settings argument, and the name of its function. The name
// is "" if e is not a call.
func baseCall(e expr.Expr) (*expr.Call, string) {
	call, ok := e.(*expr.Call)
	if !ok {
		return nil, ""
	}
	call = call.WithoutSettings()
	name, _, _ := strings.Cut(string(call.Fn), "(")
	return call, name
}
