package statement

import "weir/stream/expr"

// SettingUse is a place where a statement means something else than under the default settings: a
// literal, or else a call.
type SettingUse struct {
	// Literal is the text of a string at byte offset At. Value means the same under all settings.
	At             int
	Literal, Value string

	// Call is the ordinary form of the call, nil for a set-returning function. Args are the syntax
	// trees of its arguments, where Options.Syntax asks for them and they are known.
	Call *expr.Call
	Args []any
	// Column is the column whose default has the call, and Default that expression.
	Column  string
	Default expr.Expr
}
