package fn

import "strings"

// Stored plans refer to functions by permanent names, so a function whose results change in a later
// protocol version must be a new overload. Such a variant is named by one of these prefixes
// followed by the original name. SQL cannot call a variant directly; the binder selects it unless
// the protocol version has the bug that it corrects. Versions 1 and 2 stored only the originals.
const (
	UnicodeVariant = "unicode." // uses Unicode's letters and case mappings
	ExactVariant   = "exact."   // jsonb preserves trailing zeros, and edge cases follow PostgreSQL
	JSONVariant    = "json."    // takes and returns json, which preserves its text
	CollateVariant = "collate." // uses a collation or an encoding; never evaluated by validators
	FlinkVariant   = "flink."   // a function of Flink SQL; there is no original
	// FallbackVariant is called unless a user has defined the name; there is no original.
	FallbackVariant = "fallback."
	// ExtendedVariant accepts the patterns, paths and zones that version 4 has added. It precedes the
	// prefixes above.
	ExtendedVariant = "extended."
	// CheckedVariant has the corrections of version 5. It precedes ExtendedVariant, and replaces
	// any other prefix.
	CheckedVariant = "checked."
)

// LocalPrefix names the form of a function that takes the session's settings as its last argument.
const LocalPrefix = "local."

// Variants turns forms into variants by prefixing their names and hiding them.
func Variants(prefix string, forms []*Form) []*Form {
	for _, f := range forms {
		f.Name, f.Hidden, f.About = prefix+f.Name, true, nil
	}
	return forms
}

// SetVariants is like Variants for set-returning functions.
func SetVariants(prefix string, forms []*SetForm) []*SetForm {
	for _, f := range forms {
		f.Name, f.Hidden, f.About = prefix+f.Name, true, About{}
	}
	return forms
}

// Original returns a function name without its variant prefix.
func Original(name string) string {
	for _, prefix := range [...]string{
		CheckedVariant, ExtendedVariant, UnicodeVariant, ExactVariant, JSONVariant, CollateVariant,
		FlinkVariant, FallbackVariant,
	} {
		name = strings.TrimPrefix(name, prefix)
	}
	return name
}
