package session

import (
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/value"
)

// Formats returns the settings that affect how values are parsed, computed and formatted.
func (v Vars) Formats() (s value.Settings) {
	for _, d := range defaultFormats {
		if text := v[d.name]; text != "" && text != d.text {
			_, _ = s.Set(d.name, text) // cannot fail, because Normalize has validated the value
		}
	}
	return s
}

// defaultFormats lists the settings of Formats, with their default values.
var defaultFormats = func() (all []struct{ name, text string }) {
	for _, name := range value.SettingNames() {
		all = append(all, struct{ name, text string }{name, value.Settings{}.Get(name)})
	}
	return all
}()

// supportedValues covers the settings that change results in PostgreSQL but have no effect in Weir.
// It lists the values under which PostgreSQL gives Weir's results, in lower case and without
// hyphens or underscores.
var supportedValues = map[string][]string{
	"standard_conforming_strings": {"on"},
	pgcatalog.DumpLoses:           {"off", "on"},
	readSuspended:                 {"off", "on"},
	"array_nulls":                 {"on"},
	"transform_null_equals":       {"off"},
	"default_with_oids":           {"off"},
	"timezone_abbreviations":      {"default"},
	"session_replication_role":    {"origin", "local"},
	"transaction_timeout":         {"off"}, // pg_dump 17 sets it to 0
	"lc_monetary":                 {"c", "", "posix", "c.utf8"},
	"lc_numeric":                  {"c", "", "posix", "c.utf8", "enus", "enus.utf8"},
	"lc_time":                     {"c", "", "posix", "c.utf8", "enus", "enus.utf8"},
}

// Normalize validates the value of a setting that affects results, and returns it as SHOW displays
// it. It returns the values of other settings unchanged.
func (v Vars) Normalize(name, text string) (string, error) {
	if slices.Contains(value.SettingNames(), name) {
		s := v.Formats()
		shown, err := s.Set(name, text)
		if err != nil {
			return "", &pgwire.Error{
				SQLState: err.SQLState,
				Message:  fmt.Sprintf("invalid value for parameter %q: %q", settingDisplayName(name), text),
			}
		}
		return shown, nil
	}
	if name == clientEncoding {
		return encodingName(text)
	}
	values := supportedValues[name]
	if values == nil && !isDuration(name) && !pgcatalog.FitsSetting(name, text) {
		return "", &pgwire.Error{
			SQLState: "22023", Message: fmt.Sprintf("invalid value for parameter %q: %q", name, text),
		}
	}
	if values == nil {
		return text, nil
	}
	word := strings.NewReplacer("-", "", "_", "", "'", "").Replace(strings.ToLower(text))
	if on, ok := boolSpellings[word]; ok {
		word, text = onOff[on], onOff[on]
	}
	if !slices.Contains(values, word) {
		return "", &pgwire.Error{
			SQLState: "0A000", Message: fmt.Sprintf("%s = %q is not supported", name, text),
			Hint: fmt.Sprintf("Use %s = %s.", name, strings.ToUpper(values[0])),
		}
	}
	return text, nil
}
