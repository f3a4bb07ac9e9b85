package pgcatalog

import (
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	"weir/node/pgcatalog/deparse"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

// languageWasm is the OID of the language wasm, which PostgreSQL does not have.
const languageWasm = 15

// procs returns the rows of pg_proc: the built-in functions and the user-defined ones.
func (t *tables) procs() []row {
	out, grants := slices.Clone(builtin().procs), t.grants()
	for _, f := range userFunctions(t.Catalog()) {
		types := make([]int, len(f.Args))
		names := make([]string, len(f.Args))
		for i, a := range f.Args {
			types[i], names[i] = int(pgwire.OID(a.Type)), a.Name
		}
		var named any
		if slices.ContainsFunc(names, func(name string) bool { return name != "" }) {
			named = names
		}
		r := row{
			"oid": int(f.ID), "proname": f.Name, "pronamespace": schemaID(f.Schema),
			"proowner": t.owner(f.Owner), "prolang": 14, "prokind": "f", "proisstrict": f.Strict,
			"provolatile": "s", "proparallel": "s", "pronargs": len(f.Args),
			"pronargdefaults": len(f.Args) - f.Required(), "proretset": f.Kind() == catalog.TableFunction,
			"prorettype": int(pgwire.OID(f.Result)), "proargtypes": types, "proargnames": named,
			"prosrc": deparse.FunctionBody(f, t.alongPath()),
		}
		r["proacl"] = functionAccess(grants[f.ID], f)
		if m := f.Module(); m != nil {
			r["prolang"], r["probin"], r["prosrc"] = languageWasm, m.Hash.String(), m.Export
			if code := t.Catalog().Blob(m.Hash); code != nil && Dumping(t.Settings) {
				r["probin"] = base64.StdEncoding.EncodeToString(code.Bytes())
			}
		}
		if f.Volatile() {
			r["provolatile"] = "v"
		}
		switch {
		case len(f.Columns()) > 1:
			r["prorettype"] = int(pgwire.OID(value.Of(value.Record)))
		case f.Kind() != catalog.AggregateFunction:
		case Dumping(t.Settings): // pg_dump would write an aggregate with a state function
			r["proconfig"] = []string{catalog.OptionKind + "=" + string(f.Kind())}
		default:
			r["prokind"] = "a"
		}
		out = append(out, r)
	}
	return out
}

// signatures returns the parameters of user-defined functions with and without their defaults, and
// their results, by OID.
func (t *tables) signatures() (arguments, identities, results map[string]string) {
	arguments, identities, results = map[string]string{}, map[string]string{}, map[string]string{}
	cat := t.alongPath()
	for _, f := range userFunctions(t.Catalog()) {
		id := strconv.Itoa(int(f.ID))
		arguments[id], identities[id] = deparse.Arguments(f, cat, true), deparse.Arguments(f, cat, false)
		results[id] = deparse.Result(f, cat)
		if comment := t.settingsComment(bind.RecordedSettings(f.Options)); comment != "" {
			results[id] += " " + strings.TrimSpace(comment)
		}
	}
	return arguments, identities, results
}
