package session

import (
	"fmt"
	"slices"
	"strings"

	"weir/node/pgwire"
	"weir/stream/value"
)

// Formats are the settings that change how values are read, computed and written.
func (v Vars) Formats() (s value.Settings) {
	for _, name := range value.SettingNames() {
		if text := v[name]; text != "" && text != s.Get(name) {
			_, _ = s.Set(name, text) // Vars hold only what Checked has returned
		}
	}
	return s
}

// supported lists, for settings that change results in PostgreSQL and have no other effect here,
// the values that give Weir's results: in lower case, without hyphens and underscores.
var supported = map[string][]string{
	"client_encoding":             {"utf8", "unicode", "sqlascii"},
	"standard_conforming_strings": {"on"},
	"array_nulls":                 {"on"},
	"transform_null_equals":       {"off"},
	"default_with_oids":           {"off"},
	"timezone_abbreviations":      {"default"},
	"session_replication_role":    {"origin", "local"},
	"lc_monetary":                 {"c", "", "posix", "c.utf8"},
	"lc_numeric":                  {"c", "", "posix", "c.utf8", "enus", "enus.utf8"},
	"lc_time":                     {"c", "", "posix", "c.utf8", "enus", "enus.utf8"},
}

// Checked returns the value of a setting that changes results as SHOW spells it, or refuses it. The
// values of other settings come back as they are.
func (v Vars) Checked(name, text string) (string, error) {
	if slices.Contains(value.SettingNames(), name) {
		s := v.Formats()
		shown, err := s.Set(name, text)
		if err != nil {
			return "", &pgwire.Error{
				SQLState: err.SQLState,
				Message:  fmt.Sprintf("invalid value for parameter %q: %q", shownName(name), text),
			}
		}
		return shown, nil
	}
	values := supported[name]
	if values == nil {
		return text, nil
	}
	word := strings.NewReplacer("-", "", "_", "", "'", "").Replace(strings.ToLower(text))
	if on, ok := switches[word]; ok {
		word, text = onOff[on], onOff[on]
	}
	switch {
	case !slices.Contains(values, word):
		return "", &pgwire.Error{
			SQLState: "0A000", Message: fmt.Sprintf("%s = %q is not supported", name, text),
			Hint: fmt.Sprintf("Use %s = %s.", name, strings.ToUpper(values[0])),
		}
	case word == "sqlascii": // which asks for no conversion
		return "SQL_ASCII", nil
	case name == "client_encoding":
		return "UTF8", nil
	}
	return text, nil
}
