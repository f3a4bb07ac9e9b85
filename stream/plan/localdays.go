package plan

import (
	"strings"

	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// Local time goes backwards when clocks are set back, so it carries no watermark. Its days do, and
// so does the instant at which such a day begins. Plans of protocol versions 1 and 2 must not gain
// watermarks, so Carries knows this only below a call of times.InOrder.

// InOrder marks an expression that carries a watermark by way of local days. It returns any other
// expression as it is.
func InOrder(e expr.Expr) expr.Expr {
	if !timeKind(e.Type()) || Carries(e) >= 0 || carries(e, true) < 0 {
		return e
	}
	id := times.InOrder + "(" + kindNames[e.Type().Kind] + ")"
	return &expr.Call{Fn: expr.Func(id), Args: []expr.Expr{e}, T: e.Type()}
}

var kindNames = map[value.Kind]string{
	value.Date: "date", value.Timestamp: "timestamp", value.TimestampTZ: "timestamptz",
}

// localDaysOf returns the instant whose local day e is, or the local midnight whose instant it is;
// nil if it is neither.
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

// WholeDays returns the time that an expression truncates to a day or more, or casts to date.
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

// converted returns the time that an expression converts to or from a constant zone.
func converted(e expr.Expr) (of expr.Expr, ok bool) {
	call, name := baseCall(e)
	switch {
	case name == "timezone" && allConstant(call.Args[:1]):
		return call.Args[1], true
	case name == "cast" && call.T.Kind != value.Date && timeKind(call.T):
		return call.Args[0], timeKind(call.Args[0].Type())
	}
	return nil, false
}

// baseCall returns a call without its settings, and the name of its function; "" for any other
// expression.
func baseCall(e expr.Expr) (*expr.Call, string) {
	call, ok := e.(*expr.Call)
	if !ok {
		return nil, ""
	}
	call = call.WithoutSettings()
	name, _, _ := strings.Cut(string(call.Fn), "(")
	return call, name
}
