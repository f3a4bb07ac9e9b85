package pgcatalog

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"weir/app/auth"
	"weir/protocol"
	"weir/stream/value"
)

// settingsText has a line for each setting: its name, type, unit, context, constant default and
// description. The default is empty if the session or the node provides one.
//
//go:embed settings.txt
var settingsText string

// Setting describes a configuration parameter.
type Setting struct {
	Name, Description   string
	kind, unit, context string
}

// Fixed reports whether a session's value for the setting must not hide the node's.
func (s Setting) Fixed() bool { return s.context != "" && s.context != "user" }

// knownSettings and constantSettings are keyed by lower-case name.
var knownSettings, constantSettings = func() (map[string]Setting, map[string]string) {
	known, constant := map[string]Setting{}, map[string]string{}
	for line := range strings.Lines(settingsText) {
		f := strings.Split(strings.TrimSpace(line), "|")
		key := strings.ToLower(f[0])
		known[key] = Setting{Name: f[0], kind: f[1], unit: f[2], context: f[3], Description: f[5]}
		if f[4] != "" {
			constant[key] = strings.Trim(f[4], "'")
		}
	}
	return known, constant
}()

// unusedText has the names of PostgreSQL's other settings: those that a session can change, and
// after an empty line those that it cannot.
//
//go:embed settings_unused.txt
var unusedText string

// IsSetting reports whether Weir or PostgreSQL has a setting with a lower-case name, and whether it
// belongs to the server, so that no session can change it.
func IsSetting(name string) (exists, fixed bool) {
	if s, ok := knownSettings[name]; ok {
		return true, s.Fixed()
	}
	changeable, others, _ := strings.Cut(unusedText, "\n\n")
	fixed = slices.Contains(strings.Fields(others), name)
	return fixed || slices.Contains(strings.Fields(changeable), name) || name == viewsAsTables ||
		name == "weir.restore", fixed
}

// settingWords has the values of enumerated settings without an effect, besides Boolean ones.
var settingWords = map[string]string{
	"client_min_messages": "debug debug1 debug2 debug3 debug4 debug5 log info notice warning error",
	"synchronous_commit":  "local remote_write remote_apply",
}

var amountOfSetting = regexp.MustCompile(`^\s*[-+]?[0-9.]+\s*([kMGT]?B|[um]?s|min|h|d)?\s*$`)

// FitsSetting reports whether a text may be a value of a setting, as far as Weir knows its type.
func FitsSetting(name, text string) bool {
	_, notBool := value.Parse(text, value.Of(truth))
	switch kind := knownSettings[name].kind; {
	case settingWords[name] != "":
		return slices.Contains(strings.Fields(settingWords[name]), strings.ToLower(text)) ||
			name == "synchronous_commit" && notBool == nil
	case kind == "bool" || strings.HasPrefix(name, "enable_"):
		return notBool == nil
	case kind == "integer":
		return amountOfSetting.MatchString(text)
	}
	return true
}

// SettingNamed describes the setting with a lower-case name. An unknown one has only that name.
func SettingNamed(name string) Setting { return cmp.Or(knownSettings[name], Setting{Name: name}) }

// ConstantSettings returns the defaults that are the same on every node, of settings that sessions
// do not read.
func ConstantSettings() map[string]string { return maps.Clone(constantSettings) }

// settingUnits has the units of memory in bytes, and those of time in milliseconds.
var settingUnits = map[string]int64{
	"B": 1, "kB": 1 << 10, "8kB": 8 << 10, "MB": 1 << 20, "GB": 1 << 30, "TB": 1 << 40,
	"ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000, "d": 86_400_000,
}

// normal returns a value as pg_settings shows it: a number in the setting's unit, or on or off. ok
// is false if it is not of the setting's type.
func (s Setting) normal(shown string) (_ string, ok bool) {
	switch s.kind {
	case "bool":
		d, err := value.Parse(shown, value.Of(truth))
		if err != nil {
			return shown, false
		}
		return map[bool]string{true: "on", false: "off"}[d.Bool()], true
	case "integer":
		digits := strings.TrimRight(shown, "BkMGTmsinhd ")
		n, err := strconv.ParseInt(digits, 10, 32)
		unit := settingUnits[strings.TrimSpace(shown[len(digits):])]
		if err != nil || digits == shown || unit == 0 || s.unit == "" {
			return shown, err == nil && digits == shown
		}
		return strconv.FormatInt(n*unit/settingUnits[s.unit], 10), true
	}
	return shown, s.kind != ""
}

// settings returns the rows of pg_settings.
func (t *tables) settings() (out []row) {
	defaults := auth.DefaultParameters()
	ranges := defaults.SafeRanges(protocol.For(protocol.Newest))
	for _, name := range slices.Sorted(maps.Keys(t.Settings)) {
		s := SettingNamed(name)
		setting, typed := s.normal(t.Settings[name])
		boot, _ := s.normal(t.Defaults[name])
		reset, _ := s.normal(t.Initial[name])
		r := row{
			"name": s.Name, "setting": setting, "category": "Session", "short_desc": s.Description,
			"context": cmp.Or(s.context, "user"), "vartype": "string", "source": "default",
			"boot_val": boot, "reset_val": reset, "sourceline": value.NullDatum,
		}
		if typed {
			r["vartype"] = s.kind
		}
		if s.unit != "" {
			r["unit"] = s.unit
		}
		switch {
		case s.Fixed():
			r["category"] = "Node"
		case auth.IsVoted(name): // sighup is PostgreSQL's context for what ALTER SYSTEM changes at once
			r["category"], r["context"], r["source"] = "Network", "sighup", "vote"
			r["boot_val"], r["reset_val"] = setting, setting
		case setting != reset:
			r["source"] = "session"
		case setting != boot:
			r["source"] = "client"
		}
		if i := slices.IndexFunc(ranges, func(p auth.Range) bool { return p.Name == name }); i >= 0 {
			r["vartype"], r["boot_val"] = "integer", fmt.Sprint(ranges[i].Value)
			r["min_val"], r["max_val"] = fmt.Sprint(ranges[i].Min), fmt.Sprint(ranges[i].Max)
		}
		out = append(out, r)
	}
	return out
}
