package parse

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser"

	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/value"
)

// SET STATEMENT name = 'value' [, ...] FOR statement binds one statement under the given settings
// (see value.SettingNames), and under the defaults for all others. It conveys a session's settings
// to validators and verifiers. The syntax is MariaDB's.

// WithSettings prefixes a statement with SET STATEMENT for the settings that differ from their
// defaults, if there are any.
func WithSettings(text string, s value.Settings) string {
	list := s.Changed()
	if list == nil {
		return text
	}
	for i, name := range list {
		list[i] = name + " = '" + s.Get(name) + "'" // values never contain quotes
	}
	return "SET STATEMENT " + strings.Join(list, ", ") + " FOR " + text
}

// cutPrefix is cutSettings for a prefix that may also have custom settings.
func cutPrefix(source string, toks []token, rules protocol.Rules) (
	s *value.Settings, custom map[string]string, rest []token, err error,
) {
	if rest = toks; rules.Supports(feature.CustomSettings) {
		if custom, rest, err = cutCustomSettings(toks); err != nil {
			return nil, nil, nil, err
		}
	}
	if custom != nil && rest[0].start != toks[0].start { // the prefix had nothing else
		return new(value.Settings), custom, rest, nil
	}
	s, rest, err = cutSettings(source, rest, rules)
	return s, custom, rest, err
}

// cutSettings parses a SET STATEMENT ... FOR prefix, and returns the settings and the remaining
// tokens. The settings are nil if there is no such prefix.
func cutSettings(source string, toks []token, rules protocol.Rules) (
	s *value.Settings, rest []token, err error,
) {
	if len(toks) < 4 || !toks[0].is("set") || !toks[1].is("statement") || !toks[3].punct('=') {
		return nil, toks, nil
	}
	s = new(value.Settings)
	for rest = toks[2:]; ; rest = rest[4:] {
		if len(rest) < 5 || !rest[0].word() || !rest[1].punct('=') || rest[2].kind != parser.SCONST ||
			!rest[3].punct(',') && !rest[3].is("for") {
			return nil, nil, syntaxAt(source, rest[0], "syntax error")
		}
		if bad := Set(s, rest[0].str, rest[2].str, rules); bad != nil {
			return nil, nil, &Error{
				SQLState: bad.SQLState, Message: bad.Msg, Position: position(source, rest[0].start),
			}
		}
		if rest[3].is("for") {
			return s, rest[4:], nil
		}
	}
}

// Set is Settings.Set with the time zones that a protocol version knows.
func Set(s *value.Settings, name, to string, rules protocol.Rules) *value.Error {
	_, err := s.Set(name, to)
	if err == nil && s.Zone().Extended() && !rules.Supports(feature.ExtendedArguments) {
		return value.Errorf(value.StateBadParameter, "invalid value for parameter %q: %q", name, to)
	}
	return err
}

// SettingsOf returns the settings in the SET STATEMENT prefix of the first statement in a text.
func SettingsOf(text string) value.Settings {
	toks, _ := lex(text)
	if s, _, _, _ := cutPrefix(text, toks, protocol.Rules{}); s != nil {
		return *s
	}
	return value.Settings{}
}
