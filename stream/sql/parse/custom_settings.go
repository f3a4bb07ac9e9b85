package parse

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser"

	"weir/internal/txt"
)

// The limits on the custom settings of one statement. Exceeding them is SQLSTATE 54000.
const (
	MaxCustomSettings     = 32
	MaxCustomSettingBytes = 4096 // of a value
	maxSettingName        = 63   // as for any identifier
)

// IsCustomSetting reports whether a lower-case name is that of an application's own setting, such
// as app.tenant.
func IsCustomSetting(name string) bool {
	return strings.Contains(name, ".") && !strings.HasPrefix(name, "weir.") &&
		len(name) <= maxSettingName
}

// CheckCustomSettings returns an *Error if the settings exceed their limits.
func CheckCustomSettings(settings map[string]string) error {
	if len(settings) > MaxCustomSettings {
		return &Error{SQLState: "54000", Message: fmt.Sprintf(
			"a statement can have at most %d custom settings", MaxCustomSettings)}
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if n := len(settings[name]); n > MaxCustomSettingBytes {
			return &Error{SQLState: "54000", Message: txt.Sprintf(
				"the custom setting %q has %d bytes, but the fixed limit is %d", name, n,
				MaxCustomSettingBytes)}
		}
	}
	return nil
}

// WithCustomSettings adds custom settings to the SET STATEMENT prefix of a text, which has none or
// one from WithSettings.
func WithCustomSettings(text string, settings map[string]string) string {
	if len(settings) == 0 {
		return text
	}
	var list []string
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		list = append(list, `"`+strings.ReplaceAll(name, `"`, `""`)+`" = '`+
			strings.ReplaceAll(settings[name], "'", "''")+"'")
	}
	const prefix = "SET STATEMENT "
	if rest, ok := strings.CutPrefix(text, prefix); ok {
		return prefix + strings.Join(list, ", ") + ", " + rest
	}
	return prefix + strings.Join(list, ", ") + " FOR " + text
}

// cutCustomSettings removes the custom settings from a SET STATEMENT prefix. If it has no others,
// the entire prefix is removed.
func cutCustomSettings(toks []token) (custom map[string]string, rest []token, err error) {
	if len(toks) < 4 || !toks[0].is("set") || !toks[1].is("statement") {
		return nil, toks, nil
	}
	kept := slices.Clone(toks[:2])
	for rest = toks[2:]; ; {
		name, n := dottedName(rest)
		if n == 0 || len(rest) < n+4 || !rest[n].punct('=') || rest[n+1].kind != parser.SCONST ||
			!rest[n+2].punct(',') && !rest[n+2].is("for") {
			return nil, toks, nil // cutSettings or the grammar reports it
		}
		if !IsCustomSetting(name) {
			kept = append(kept, rest[:n+3]...)
		} else if custom == nil {
			custom = map[string]string{name: rest[n+1].str}
		} else {
			custom[name] = rest[n+1].str
		}
		end := rest[n+2]
		if rest = rest[n+3:]; !end.is("for") {
			continue
		}
		if len(kept) > 2 {
			kept[len(kept)-1] = end
			rest = append(kept, rest...)
		}
		return custom, rest, CheckCustomSettings(custom)
	}
}

// dottedName returns the name that begins the tokens, in lower case, and its number of tokens.
func dottedName(toks []token) (name string, n int) {
	var parts []string
	for ; n < len(toks) && toks[n].word(); n += 2 {
		if parts = append(parts, toks[n].str); n+1 == len(toks) || !toks[n+1].punct('.') {
			return txt.ToLower(strings.Join(parts, ".")), n + 1
		}
	}
	return "", 0
}
