package session

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
)

// searchPath is the setting that lists the schemas in which unqualified names are looked up. Until
// the session sets it, it is empty, which means the role's default path.
const searchPath = "search_path"

// userSchema is the search path entry for the schema of the role's organisation.
const userSchema = "$user"

// Path parses the search path. rolePath is the role's default, which is the schema of its
// organisation followed by public. A nil path means only public.
func (v Vars) Path(rolePath []string) []string {
	if v[searchPath] == "" {
		return rolePath
	}
	out := []string{}
	for _, name := range catalog.Listed(v[searchPath]) {
		switch {
		case name == userSchema && len(rolePath) > 0:
			out = append(out, rolePath[0])
		case name != userSchema && name != "":
			out = append(out, name)
		}
	}
	if rolePath == nil && slices.Equal(out, []string{catalog.PublicName}) {
		return nil
	}
	if len(out) == 0 { // an empty path would be taken for the role's default
		return []string{"pg_catalog"}
	}
	return out
}

// checkPath validates a search path, and returns the value to store.
func checkPath(text string) (string, error) {
	if text == "" {
		return `""`, nil
	}
	names := catalog.Listed(text)
	if names == nil {
		return "", &pgwire.Error{
			SQLState: "22023",
			Message:  fmt.Sprintf("invalid value for parameter %q: %q", searchPath, text),
			Detail:   "List syntax is invalid.",
		}
	}
	if len(names) > tx.MaxPath {
		return "", &pgwire.Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("the search path can have at most %d schemas", tx.MaxPath),
		}
	}
	return text, nil
}

// Displayed returns the settings as SHOW displays them, with the default search path filled in.
func (v Vars) Displayed(rolePath []string) Vars {
	if v[searchPath] != "" {
		return v
	}
	out := maps.Clone(v)
	if out[searchPath] = catalog.PublicName; rolePath != nil {
		out[searchPath] = `"` + userSchema + `", ` + catalog.PublicName
	}
	return out
}
