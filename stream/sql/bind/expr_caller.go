package bind

import (
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// callerCall binds current_subject and current_setting. ok is false for any other function, which
// can be one of that name that a user has defined, as earlier protocol versions allowed.
func (b *binder) callerCall(f *ast.FuncCall, name string, c *exprContext) (
	_ scalar, ok bool, err error,
) {
	if s, ok, err := b.keyCall(f, name, c); ok {
		return s, true, err
	}
	call, n := &expr.Call{Fn: library.CurrentSubject, T: textType}, len(Items(f.Args))
	system := false
	switch {
	case name == "current_subject" && n == 0 && b.rules.Supports(feature.Subjects):
	case name == "current_setting" && (n == 1 || n == 2) && b.rules.Supports(feature.CustomSettings):
		system = len(b.catalog.SystemFunctions(name)) > 0
		stored := b.followsSession() || b.inView || b.inStoredText() || len(b.applying) > 0 ||
			c.clause == "POLICY" || c.clause == "CHECK"
		if system && !stored {
			return scalar{}, false, nil // a query in a session, which knows all settings
		}
	default:
		return scalar{}, false, nil
	}
	if !system && len(Items(f.Funcname)) == 1 && b.userDefined(name) {
		if b.inStoredText() || !b.followsSession() && c.clause != "POLICY" {
			return scalar{}, false, nil
		}
		// Anybody who can create a function could otherwise decide what a new policy or view shows.
		e := b.errorf(f.Location(), "42725", "function %s is not unique", name)
		e.Hint = "Write pg_catalog." + name + " for the built-in function, or name the other's schema."
		return scalar{}, true, e
	}
	if n > 0 {
		if call, err = b.settingCall(f, c); err != nil {
			return scalar{}, true, err
		}
	}
	if late := b.lateSetting(call); late != nil {
		return scalar{expr: late, at: f.Location()}, true, nil
	}
	e, err := b.withRole(b.withOwnCaller(call, c), name, c.clause, f.Location())
	return scalar{expr: e, at: f.Location()}, true, err
}

// inOwnText reports whether an expression is written in the statement itself, and is not stored.
func (b *binder) inOwnText(c *exprContext) bool {
	return b.expansion == nil && len(b.applying) == 0 && !b.storesRole(c.clause)
}

// withOwnCaller applies Options.OwnCaller to a call in the text.
func (b *binder) withOwnCaller(call expr.Expr, c *exprContext) expr.Expr {
	if b.opts.OwnCaller == nil || !b.inOwnText(c) || expr.SettingOf(call) != "" {
		return call
	}
	b.usesRole = true
	return expr.WithCaller(call, b.opts.OwnCaller)
}

// keyCall binds current_key(). A function of that name that a user has defined takes precedence.
func (b *binder) keyCall(f *ast.FuncCall, name string, c *exprContext) (
	_ scalar, ok bool, _ error,
) {
	if name != "current_key" || HasItems(f.Args) || !b.rules.Supports(feature.Routines) ||
		len(Items(f.Funcname)) == 1 && b.userDefined(name) {
		return scalar{}, false, nil
	}
	b.hasVolatile = true
	call := routineCall(catalog.KeyRoutine, textType, boolConst(b.inOwnText(c)))
	return scalar{expr: call, at: f.Location()}, true, b.checkRoutinePlace(f.Location(), name, c)
}

// settingCall binds current_setting. Its arguments must be constants, so that a session knows which
// settings to send with a statement.
func (b *binder) settingCall(f *ast.FuncCall, c *exprContext) (*expr.Call, error) {
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return nil, err
	}
	var given [2]value.Datum
	for i, t := range []value.Type{textType, value.Of(value.Bool)}[:len(args)] {
		e, err := b.castTo(args[i], t, false)
		if err != nil {
			return nil, err
		}
		var constant bool
		if given[i], constant = b.constantOf(e); !constant || given[i].IsNull() {
			return nil, b.unsupported(args[i].at,
				"current_setting with a variable or NULL argument in a write or a definition is",
				"Write the name as a constant.")
		}
	}
	name := txt.ToLower(given[0].S)
	if !parse.IsCustomSetting(name) {
		return nil, b.unsupported(args[0].at, "this setting in a write or a definition is",
			"Use a custom setting, whose name has a dot and at most 63 bytes, such as app.tenant.")
	}
	call := &expr.Call{
		Fn: library.RequiredSetting, T: textType,
		Args: []expr.Expr{expr.Const{D: value.NewText(name), T: textType}},
	}
	if len(args) == 2 && given[1].Bool() {
		call.Fn = library.OptionalSetting
		call.Args = append(call.Args, expr.Const{D: given[1], T: value.Of(value.Bool)})
	}
	return call, nil
}

// withCaller applies expr.WithCaller for this statement.
func (b *binder) withCaller(e expr.Expr) expr.Expr {
	if !expr.ReadsCaller(e) && !expr.Calls(e, library.SessionUser) {
		return e
	}
	b.usesRole = true
	expr.Walk(e, func(e expr.Expr) bool {
		if name := expr.SettingOf(e); name != "" {
			b.info.ReadsSettings, b.info.HeldSettings = true, append(b.info.HeldSettings, name)
			b.useSetting(name, 1)
		}
		return true
	})
	return expr.WithCaller(e, b.opts.Caller)
}

// usePolicySettings records the settings that encoded policies may read. It also covers those for
// new rows, which the writer checks.
func (b *binder) usePolicySettings(policies string) {
	if strings.Contains(policies, "current_setting(") {
		b.info.ReadsSettings, b.info.HeldPolicies = true, append(b.info.HeldPolicies, policies)
	}
	for _, name := range slices.Sorted(maps.Keys(b.opts.Caller.GetSettings())) {
		b.Pay(len(policies) / 16) //weir:superlinear a name has at most 63 bytes
		b.useSetting(name, strings.Count(policies, name))
	}
}

// useSetting records that the statement has so many copies of a setting, if the caller has it.
func (b *binder) useSetting(name string, copies int) {
	text, known := b.opts.Caller.GetSettings()[name]
	if !known || copies == 0 {
		return
	}
	if b.Pay(copies * len(text)); b.info.Custom == nil {
		b.info.Custom = map[string]string{}
	}
	b.info.Custom[name] = text
}

// overriding returns a caller with the custom settings of SET STATEMENT in addition to its own.
func overriding(c *expr.Caller, custom map[string]string) *expr.Caller {
	if custom == nil {
		return c
	}
	out := &expr.Caller{
		Subject: c.GetSubject(), SessionRole: c.GetSessionRole(), Settings: map[string]string{},
	}
	maps.Copy(out.Settings, c.GetSettings())
	maps.Copy(out.Settings, custom)
	return out
}
