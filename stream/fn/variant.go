package fn

import "strings"

// Stored plans name functions for ever, so a function that gives another result in a later protocol
// version is a new form: a variant, whose name is a prefix and the name of the original. SQL cannot
// call a variant; the binder picks it where the version has the feature.
const (
	UnicodeVariant = "unicode." // letters and their case are those of Unicode
	ExactVariant   = "exact."   // jsonb keeps trailing zeros, and edge cases are PostgreSQL's
	JSONVariant    = "json."    // arguments and results are json, which keeps its text
	CollateVariant = "collate." // by the rules of a language; never in what validators compute
)

// Variants hides forms and gives their names a prefix.
func Variants(prefix string, forms []*Form) []*Form {
	for _, f := range forms {
		f.Name, f.Hidden, f.About = prefix+f.Name, true, nil
	}
	return forms
}

// SetVariants is Variants for set-returning functions.
func SetVariants(prefix string, forms []*SetForm) []*SetForm {
	for _, f := range forms {
		f.Name, f.Hidden, f.About = prefix+f.Name, true, About{}
	}
	return forms
}

// Original returns the name of a function without the prefix of a variant.
func Original(name string) string {
	for _, prefix := range [...]string{UnicodeVariant, ExactVariant, JSONVariant, CollateVariant} {
		name = strings.TrimPrefix(name, prefix)
	}
	return name
}
