package library

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Hidden functions, to which the binder refers by ID.
const (
	// CurrentUser returns Env.Role. Only stored expressions and plans call it; in an ordinary
	// statement, the role is a constant.
	CurrentUser fn.Func = "current_user()"
	// HistoryCovers(t, since, table) returns true, or fails if t is before since.
	HistoryCovers fn.Func = "history_covers(timestamptz,timestamptz,int8)"
	// HistoryReached(t) returns true, or fails if t is after the block time.
	HistoryReached fn.Func = "history_reached(timestamptz)"
	// ClockTimestamp(now()) reads Env.Clock. Its argument subjects it to all rules for now().
	ClockTimestamp fn.Func = "clock_timestamp(timestamptz)"
)

func ambientFunctions() []*fn.Form {
	covered := func(ok bool) (value.Datum, *value.Error) {
		if !ok {
			return value.NullDatum, value.Errorf(value.StateNotCovered, "%s",
				value.StateMessage(value.StateNotCovered))
		}
		return value.NewBool(true), nil
	}
	forms := []*fn.Form{
		fn.Define("current_user", value.Text,
			func(x *fn.Context, _ []value.Datum) (value.Datum, *value.Error) {
				if x.Env.Role == "" {
					return value.NullDatum, nil
				}
				return value.NewText(x.Env.Role), nil
			}).Safe(),
		fn.Define("history_covers", value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return covered(a[0].I >= a[1].I)
			}, value.TimestampTZ, value.TimestampTZ, value.Int8),
		fn.Define("history_reached", value.Bool,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return covered(a[0].I <= x.Env.Now)
			}, value.TimestampTZ),
		fn.Define("clock_timestamp", value.TimestampTZ,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				if x.Env.Clock == nil {
					return a[0], nil
				}
				return value.NewTimestampTZ(x.Env.Clock.ReadClock()), nil
			}, value.TimestampTZ).Safe(),
	}
	forms = append(forms, callerFunctions()...)
	for _, f := range forms {
		f.Ambient, f.Hidden = true, true
	}
	return forms
}
