package expr

import (
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Caller is what a statement knows of its client besides the role.
type Caller = fn.Caller

// ReadsCaller reports whether a stored expression calls current_subject or current_setting.
func ReadsCaller(e Expr) (found bool) {
	Walk(e, func(e Expr) bool {
		c, ok := e.(*Call)
		found = found || ok && (c.Fn == library.CurrentSubject || SettingOf(c) != "")
		return !found
	})
	return found
}

// SettingOf returns the name of the setting if e is a call of current_setting, and otherwise "".
func SettingOf(e Expr) string {
	c, ok := e.(*Call)
	if !ok || c.Fn != library.RequiredSetting && c.Fn != library.OptionalSetting {
		return ""
	}
	name, _ := c.Args[0].(Const)
	return name.D.S
}

// WithCaller replaces the calls of current_subject, current_setting and session_user by their
// values. A call that requires a missing setting remains, so that it fails only if it is evaluated.
func WithCaller(e Expr, caller *Caller) Expr {
	if !ReadsCaller(e) && !Calls(e, library.SessionUser) {
		return e
	}
	return Rewrite(e, func(e Expr) Expr {
		c, ok := e.(*Call)
		if !ok {
			return e
		}
		text, known := caller.GetSettings()[SettingOf(c)]
		switch c.Fn {
		case library.CurrentSubject:
			text, known = caller.GetSubject(), caller.GetSubject() != ""
		case library.SessionUser:
			text, known = caller.GetSessionRole(), caller.GetSessionRole() != ""
		}
		switch {
		case known:
			return Const{D: value.NewText(text), T: c.T}
		case c.Fn == library.SessionUser:
			return c.Args[0]
		case c.Fn == library.CurrentSubject || c.Fn == library.OptionalSetting:
			return Const{T: c.T}
		}
		return e
	})
}
