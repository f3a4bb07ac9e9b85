package statement

import "weir/stream/expr"

// SettingUse is a literal or a call whose meaning under the session's settings differs from its
// meaning under the defaults.
type SettingUse struct {
	// Literal is the text of the string literal at byte offset At. Value is an equivalent text that
	// does not depend on the settings.
	At             int
	Literal, Value string

	// Call is the call without its settings argument, or nil for a set-returning function. Args holds
	// the syntax trees of its arguments, if Options.Syntax is set and they are known.
	Call *expr.Call
	Args []any
	// If the call is in a column default, Column names the column and Default is that expression.
	Column  string
	Default expr.Expr
}
