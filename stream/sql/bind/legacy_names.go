package bind

import (
	"strconv"
	"strings"

	"weir/stream/catalog"
)

// legacyCheckName is chooseName under legacy.ConstraintNamesTooLong.
func legacyCheckName(table, column, label string, taken func(string) bool) string {
	if column != "" {
		table += "_" + column
	}
	name := table + "_" + label
	for n := 1; taken(name); n++ {
		name = table + "_" + label + strconv.Itoa(n)
	}
	return name
}

// CheckNames returns the names by which statements can recreate the checks of r, by their stored
// names. They differ only where legacy.ConstraintNamesTooLong has left one that is too long.
func CheckNames(r *catalog.Relation) map[string]string {
	names, taken := map[string]string{}, map[string]bool{}
	for _, k := range r.Checks {
		taken[k.Name] = true
	}
	for _, k := range r.Checks {
		name := k.Name
		if last := strings.LastIndexByte(name, '_'); len(name) > catalog.MaxNameBytes && last > 0 {
			table, column := name[:last], ""
			if rest, ok := strings.CutPrefix(table, r.Name+"_"); ok {
				table, column = r.Name, rest
			}
			label := strings.TrimRight(name[last+1:], "0123456789")
			name = chooseName(table, column, label, func(name string) bool { return taken[name] })
		}
		names[k.Name], taken[name] = name, true
	}
	return names
}
