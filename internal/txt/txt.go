package txt

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/rangetable"
)

var assigned = rangetable.Assigned("15.0.0")

func isKnown(r rune) bool { return r < utf8.RuneSelf || unicode.Is(assigned, r) }

// IsKnown reports whether Unicode 15.0 has all characters of s.
func IsKnown(s string) bool {
	for _, r := range s {
		if !isKnown(r) {
			return false
		}
	}
	return true
}

// IsLetter is unicode.IsLetter.
func IsLetter(r rune) bool { return unicode.IsLetter(r) && isKnown(r) }

// ToLower is strings.ToLower.
func ToLower(s string) string { return mapCase(s, strings.ToLower(s), unicode.ToLower) }

// ToUpper is strings.ToUpper.
func ToUpper(s string) string { return mapCase(s, strings.ToUpper(s), unicode.ToUpper) }

// mapCase returns mapped, unless that involves a later character. An old letter can gain a later
// one as its other case.
func mapCase(s, mapped string, to func(rune) rune) string {
	if mapped == s || IsKnown(s) && IsKnown(mapped) {
		return mapped
	}
	return strings.Map(func(r rune) rune {
		if isKnown(r) && isKnown(to(r)) {
			return to(r)
		}
		return r
	}, s)
}

// Quote is strconv.Quote.
func Quote(s string) string { return escapeUnknown(strconv.Quote(s)) }

// escapeUnknown escapes the later characters in a quoted text.
func escapeUnknown(quoted string) string {
	if IsKnown(quoted) {
		return quoted
	}
	var b strings.Builder
	for _, r := range quoted {
		if isKnown(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return b.String()
}

// Sprintf is fmt.Sprintf.
func Sprintf(format string, args ...any) string {
	if s := fmt.Sprintf(format, args...); IsKnown(s) {
		return s
	}
	return fmt.Sprintf(format, wrapUnknown(args)...)
}

// Errorf is fmt.Errorf.
func Errorf(format string, args ...any) error {
	if err := fmt.Errorf(format, args...); IsKnown(err.Error()) {
		return err
	}
	return fmt.Errorf(format, wrapUnknown(args)...)
}

// wrapUnknown replaces the arguments that %q would print with later characters. Errors stay, so
// that %w can wrap them.
func wrapUnknown(args []any) []any {
	wrapped := make([]any, len(args))
	for i, arg := range args {
		wrapped[i] = arg
		if _, isError := arg.(error); !isError && !IsKnown(fmt.Sprintf("%q", arg)) {
			wrapped[i] = escaping{arg}
		}
	}
	return wrapped
}

type escaping struct{ arg any }

// Format implements fmt.Formatter.
func (e escaping) Format(f fmt.State, verb rune) {
	s := fmt.Sprintf(fmt.FormatString(f, verb), e.arg)
	if verb == 'q' {
		s = escapeUnknown(s)
	}
	fmt.Fprint(f, s)
}
