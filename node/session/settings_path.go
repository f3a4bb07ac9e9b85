package session

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
)

// searchPath has the schemas in which names are looked up that are written without one. Until a
// session sets it, it is empty and stands for the path of the role.
const searchPath = "search_path"

// user stands for the schema of the role's organisation.
const user = "$user"

// Path reads the search path. own is that of the role: the schema of its organisation, then public;
// nil stands for public alone.
func (v Vars) Path(own []string) []string {
	if v[searchPath] == "" {
		return own
	}
	out := []string{}
	for _, name := range catalog.Listed(v[searchPath]) {
		switch {
		case name == user && len(own) > 0:
			out = append(out, own[0])
		case name != user && name != "":
			out = append(out, name)
		}
	}
	if own == nil && slices.Equal(out, []string{catalog.PublicName}) {
		return nil
	}
	if len(out) == 0 { // a statement without one has that of the role
		return []string{"pg_catalog"}
	}
	return out
}

// checkPath judges a search path, and returns it as it is kept.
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

// Shown are the variables as SHOW tells them.
func (v Vars) Shown(own []string) Vars {
	if v[searchPath] != "" {
		return v
	}
	out := maps.Clone(v)
	if out[searchPath] = catalog.PublicName; own != nil {
		out[searchPath] = `"` + user + `", ` + catalog.PublicName
	}
	return out
}
