package pgcatalog

import (
	"regexp"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// The calls with which set_config and current_setting reach the session; see fn.SessionCaller. The
// first argument of each is the name of a setting.
const (
	// SetConfig and SetConfigLocal take "=" followed by the value, or "" for the default.
	SetConfig      = "set_config"
	SetConfigLocal = "set_config local"
	// CurrentSetting takes missing_ok. It returns "=" followed by the value, or "" if the session
	// has none.
	CurrentSetting = "current_setting"
)

// settingFunctions returns current_setting and set_config. The former is a constant unless the
// query can change a setting or miss one, so that it can serve as a key of an index.
func (t *tables) settingFunctions() (out []*catalog.Function) {
	if !t.mentions("current_setting", "set_config") {
		return nil
	}
	name, no := call("lower", argument(0, text)), constant(false, value.Of(truth))
	known, hasSession := lookup(t.Settings, name), len(t.Functions) > 0
	current := func(expr.Expr) expr.Expr { return known }
	if hasSession && (t.mentions("set_config") || t.requiresMissingSetting()) {
		current = func(missingOK expr.Expr) expr.Expr {
			answer := askSession(textOf(CurrentSetting), name, cast(missingOK, text))
			return either(call("substring", answer, textOf("^=(.*)")), known)
		}
		scope := &expr.Case{
			Whens: []expr.Expr{argument(2, truth)}, Thens: []expr.Expr{textOf(SetConfigLocal)},
			Else: textOf(SetConfig), T: value.Of(text),
		}
		to := either(call("||", textOf("="), argument(1, text)), textOf(""))
		out = append(out, function("set_config", askSession(scope, name, to), text, text, truth))
	}
	return append(out, function("current_setting", current(no), text),
		function("current_setting", current(argument(1, truth)), text, truth))
}

func askSession(what, a, b expr.Expr) expr.Expr {
	return &expr.Call{Fn: volatile.Ask, Args: []expr.Expr{what, a, b}, T: value.Of(text)}
}

// requiredSetting matches current_setting of a literal without missing_ok, or of anything else.
var requiredSetting = regexp.MustCompile(
	`(?i)current_setting\s*\(\s*(?:'([^']*)'(?:::text)?\s*(?:,\s*false\s*)?\)|[^'\s])`)

func (t *tables) requiresMissingSetting() bool {
	if !t.mentions("current_setting") {
		return false
	}
	for _, m := range requiredSetting.FindAllStringSubmatch(t.Text, -1) {
		name := strings.ToLower(m[1])
		_, known := t.Settings[name]
		if exists, _ := IsSetting(name); !known && !exists {
			return true
		}
	}
	return false
}
