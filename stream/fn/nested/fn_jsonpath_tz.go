package nested

import (
	"slices"
	"strings"

	"weir/protocol/feature"
	"weir/stream/fn"
	"weir/stream/jsonpath"
	"weir/stream/value"
)

// The _tz functions compare times with and without a zone. Their local forms are declared here,
// instead of being derived by the library, so that they too parse a constant path only once.

var (
	zonedPaths = pathDialect{parse: jsonpath.ParseExtended, scaled: true, zoned: true}
	localPaths = pathDialect{parse: jsonpath.ParseExtended, scaled: true, zoned: true, local: true}
)

// zonedAbout documents the _tz counterpart of a function.
func zonedAbout(name, want string) fn.About {
	path := `$[*] ? (@.datetime() < "2026-05-02".datetime())`
	if name == "jsonb_path_match" {
		path = `$[0].datetime() < "2026-05-02".datetime()`
	}
	return fn.About{
		Doc: "Like " + name + ", but compares times with and without a zone in the session's time zone.",
		Examples: []fn.Example{
			{Call: name + `_tz('["2026-05-01T12:00:00+02:00"]', '` + path + "')", Want: want},
		},
		Since: feature.ExtendedArguments,
	}
}

const zonedItem = `"2026-05-01T12:00:00+02:00"`

func zonedPathFunctions() (forms []*fn.Form) {
	wants := map[string]string{
		"jsonb_path_exists": "t", "jsonb_path_match": "t", "jsonb_path_query_first": zonedItem,
		"jsonb_path_query_array": "[" + zonedItem + "]",
	}
	local := jsonPathFunctions(localPaths)
	for i, f := range jsonPathFunctions(zonedPaths) {
		if strings.HasSuffix(f.Name, "_opr") {
			continue
		}
		about := zonedAbout(f.Name, wants[f.Name])
		f.Name, f.About = f.Name+"_tz", &about
		l := local[i]
		l.Name, l.Args = fn.LocalPrefix+f.Name, append(slices.Clip(f.Args), value.Text)
		l.Hidden, l.About = true, nil
		forms = append(forms, f, l)
	}
	return forms
}

func zonedPathSets() (forms []*fn.SetForm) {
	local := jsonPathSets(localPaths)
	for i, f := range jsonPathSets(zonedPaths) {
		f.Name, f.About = f.Name+"_tz", zonedAbout(f.Name, zonedItem)
		f.Columns = fn.OneColumn(f.Name, value.Of(value.JSONB))
		forms = append(forms, f, &fn.SetForm{
			Name: fn.LocalPrefix + f.Name, Args: append(slices.Clip(f.Args), value.Text), Hidden: true,
			Columns: f.Columns, Rows: local[i].Rows, Work: f.Work,
		})
	}
	return forms
}
