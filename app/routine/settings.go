package routine

import (
	"slices"
	"strings"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// A setting that code assigns lasts beyond that code, as in PostgreSQL. That is refused where the
// caller belongs to another party, whose policies and routines it would steer, and where the
// calling statement has the earlier value as a constant.

// setConfig executes set_config, SET and RESET.
func (x *executor) setConfig(name, to value.Datum, local bool) (value.Datum, *tx.Reject) {
	if rej := x.s.RefuseInPolicy("change settings"); rej != nil {
		return void, rej
	}
	if name.IsNull() {
		return void, tx.RejectSQL("22004", "SET requires parameter name")
	}
	x.s.Budget.Charge(0, int64(len(name.S)))
	setting := strings.Clone(txt.ToLower(name.S))
	if !sql.IsCustomSetting(setting) {
		rej := tx.RejectSQL("0A000", "a routine can change only custom settings, such as app.tenant")
		rej.Hint = "Give the routine a SET clause, or change the setting before the call."
		return void, rej
	}
	before := x.s.MarkSettings()
	if rej := x.s.AssignSetting(setting, strings.Clone(to.S), local); rej != nil {
		return void, rej
	}
	if x.holds(setting) && x.s.SettingDiffers(before, setting) {
		return void, settingInUse(setting)
	}
	return value.NewText(to.S), nil
}

// currentSetting executes current_setting in a statement that also has set_config.
func (x *executor) currentSetting(name string, missingOK bool) (value.Datum, *tx.Reject) {
	if text, known := x.s.Custom[name]; known {
		return value.NewText(text), nil
	} else if missingOK {
		return value.NullDatum, nil
	}
	return void, tx.RejectSQL("42704", txt.Sprintf("unrecognized configuration parameter %q", name))
}

// holds reports whether the statement that is running has been bound with the value of a setting.
func (c *context) holds(name string) bool {
	return slices.ContainsFunc(c.statement, func(i *sql.Info) bool { return i.HoldsSetting(name) })
}

func settingInUse(name string) *tx.Reject {
	rej := tx.RejectSQL("0A000", txt.Sprintf("changing %s during a statement that reads it, also "+
		"through a policy, a view or a default, is not supported", name))
	rej.Hint = "Change it in a statement of its own, or give the routine a SET clause for it."
	return rej
}

// applyClauses applies the SET clauses of a routine.
func (x *executor) applyClauses(clauses catalog.Options) *tx.Reject {
	for _, o := range clauses {
		if !sql.IsCustomSetting(o.Name) {
			_, _ = x.settings.Set(o.Name, o.Value) // it knows only those that affect results
			continue
		}
		if rej := x.s.AssignSetting(o.Name, strings.TrimSuffix(o.Value, "\x00"), true); rej != nil {
			return rej
		}
	}
	return nil
}

// returnSettings ends the SET clauses of code that has started at m and returns to caller, and
// checks its other assignments. authors are the roles that have chosen that code.
func (x *executor) returnSettings(
	m writeset.SettingsMark, clauses catalog.Options, caller *context, authors ...string,
) *tx.Reject {
	s := x.s
	for _, name := range s.AssignedSince(m) {
		if clauses.Get(name) != "" && s.RevertSetting(m, name) {
			continue
		}
		foreign := slices.ContainsFunc(authors,
			func(role string) bool { return !s.SameParty(role, caller.author) })
		switch differs := s.SettingDiffers(m, name); {
		case foreign && (differs || !s.RevertSetting(m, name)):
			rej := tx.RejectSQL("42501", txt.Sprintf("permission denied: code of another organisation "+
				"cannot change %s for its caller", name))
			rej.Hint = "Its owner can give the routine a SET clause for it, and use SET LOCAL."
			return rej
		case differs && caller.holds(name):
			return settingInUse(name)
		}
	}
	return nil
}
