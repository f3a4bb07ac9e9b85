package settings

import "fmt"

// Route sends each row of a source to one of its targets: by Values, by Bounds, or else by hash.
type Route struct {
	Column  string          `toml:"column"`
	Values  map[string]Keys `toml:"values"`  // by network
	Bounds  Keys            `toml:"bounds"`  // the lowest key of each target after the first
	Default string          `toml:"default"` // network for NULL and unlisted keys
}

// Keys are values of the routing column. Numbers and dates need no quotes.
type Keys []any

// Texts returns the keys as the text of SQL literals.
func (k Keys) Texts() (out []string) {
	for _, key := range k {
		out = append(out, fmt.Sprint(key))
	}
	return out
}
