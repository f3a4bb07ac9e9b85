package statement

// SettingUse is a literal or a call whose meaning under the session's settings differs from its
// meaning under the defaults.
type SettingUse struct {
	// Literal is the text of the string literal at byte offset At. Value is an equivalent text that
	// does not depend on the settings. All are zero for a call.
	At             int
	Literal, Value string
	// Column is set for a call in the default of that column.
	Column string
}
