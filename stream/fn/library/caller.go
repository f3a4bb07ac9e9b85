package library

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Hidden functions that read fn.Caller. As with CurrentUser, the binder replaces their calls by
// constants, except in stored expressions.
const (
	CurrentSubject fn.Func = "current_subject()"
	// SessionUser(current_user) returns its argument, unless the caller has used SET ROLE.
	SessionUser fn.Func = "session_user(text)"
	// RequiredSetting(name) remains in a statement that lacks the setting, and then fails.
	RequiredSetting fn.Func = "current_setting(text)"
	// OptionalSetting(name, true) is NULL in a statement that lacks the setting.
	OptionalSetting fn.Func = "current_setting(text,bool)"
)

func callerFunctions() []*fn.Form {
	return []*fn.Form{
		fn.Define("current_subject", value.Text,
			func(x *fn.Context, _ []value.Datum) (value.Datum, *value.Error) {
				if subject := x.Env.Caller.GetSubject(); subject != "" {
					return value.NewText(subject), nil
				}
				return value.NullDatum, nil
			}).Safe(),
		fn.Define("session_user", value.Text,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				if role := x.Env.Caller.GetSessionRole(); role != "" {
					return value.NewText(role), nil
				}
				return a[0], nil
			}, value.Text).Safe(),
		fn.Define("current_setting", value.Text,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NullDatum, value.Errorf("42704", "unrecognized configuration parameter %q", a[0].S)
			}, value.Text),
		// Only a default that is evaluated outside a statement gets here. NULL could be wrong for it.
		fn.Define("current_setting", value.Text,
			func(*fn.Context, []value.Datum) (value.Datum, *value.Error) {
				return value.NullDatum, value.Errorf("0A000",
					"a default that calls current_setting is not supported here: give the column a value")
			}, value.Text, value.Bool),
	}
}
