package pgcatalog

import (
	"encoding/base64"
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/internal/sqlquote"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
)

// languages has the OIDs of pg_language. PostgreSQL does not have wasm.
var languages = map[string]int{"internal": 12, "sql": 14, "wasm": 15, catalog.PLpgSQL: 13810}

func languageRows() (out []row) {
	for _, name := range slices.Sorted(maps.Keys(languages)) {
		out = append(out, row{
			"oid": languages[name], "lanname": name, "lanowner": firstRole,
			"lanispl": name == catalog.PLpgSQL, "lanpltrusted": name == catalog.PLpgSQL || name == "sql",
		})
	}
	return out
}

func languageOf(f *catalog.Function) string {
	if f.IsRoutine() {
		return f.Routine().Language
	} else if f.Module() != nil {
		return "wasm"
	}
	return "sql"
}

// procs returns the rows of pg_proc: the built-in functions and the user-defined ones.
func (t *tables) procs() []row {
	out, grants := slices.Clone(builtin().procs), t.grants()
	for _, f := range userFunctions(t.Catalog()) {
		r := t.proc(f)
		r["proacl"] = t.functionAccess(grants[f.ID], f)
		out = append(out, r)
	}
	return out
}

func (t *tables) proc(f *catalog.Function) row {
	r := row{
		"oid": int(f.ID), "proname": f.Name, "pronamespace": schemaID(f.Schema),
		"proowner": t.owner(f.Owner), "prolang": languages[languageOf(f)], "prokind": "f",
		"proisstrict": f.Strict, "provolatile": "s", "proparallel": "s", "procost": 100,
		"pronargdefaults": len(f.Args) - f.Required(), "prorettype": t.resultOID(f),
		"prosrc": deparse.FunctionBody(f, t.alongPath()), "proretset": false, "prosecdef": false,
	}
	t.addParameters(r, f)
	if m := f.Module(); m != nil {
		r["probin"], r["prosrc"] = m.Hash.String(), m.Export
		if code := t.Catalog().Blob(m.Hash); code != nil && Dumping(t.Settings) {
			r["probin"] = base64.StdEncoding.EncodeToString(code.Bytes())
		}
		delete(r, "procost") // pg_dump would print it
	}
	if f.Volatile() {
		r["provolatile"] = "v"
	}
	if f.Kind() == catalog.ScalarFunction && !f.IsRoutine() {
		// PostgreSQL, into which a dump can be restored, would evaluate a stable function only once.
		if body, _, err := expr.DecodeExpr(f.Body); err == nil && expr.Draws(body) {
			r["provolatile"], r["proparallel"] = "v", "u"
		}
	}
	switch f.Kind() {
	case catalog.TableFunction, catalog.SetFunction:
		r["proretset"], r["prorows"] = true, 1000
	case catalog.Procedure:
		r["prokind"] = "p"
	case catalog.AggregateFunction:
		if Dumping(t.Settings) { // pg_dump would write an aggregate with a state function
			r["proconfig"] = []string{catalog.OptionKind + "=" + string(f.Kind())}
		} else {
			r["prokind"] = "a"
		}
	}
	if def := t.shownRoutine(f); def != nil {
		r["provolatile"], r["prosecdef"], r["proparallel"] = def.Volatility[:1], def.Definer, "u"
		r["prosrc"] = def.Source
		if list := configuration(def); list != nil {
			r["proconfig"] = list
		}
		if def.Atomic {
			r["prosrc"], r["prosqlbody"] = "", deparse.StandardBody(def)
		}
	}
	return r
}

// shownRoutine returns the routine of f, or nil. PostgreSQL would bind a body in the standard form
// when it restores it, under an empty search path. A dump therefore has it as a string, with a SET
// clause for its path.
func (t *tables) shownRoutine(f *catalog.Function) *catalog.Routine {
	r := f.Routine()
	if r == nil || !r.Atomic || !Dumping(t.Settings) {
		return r
	}
	if r.Atomic = false; deparse.IsReturn(r) {
		r.Source = deparse.Body(r.Source)
	}
	if name := bind.StaleName(f, r, t.Catalog(), t.Rules); name != "" { // its calls must still fail
		r.Source = "SELECT " + sqlquote.Literal(name+" has changed since this body was written; check "+
			"the body, and remove this statement") + "::integer;\n" + r.Source
	}
	if r.Settings.Get(bind.SearchPathSetting) == "" {
		path := append(r.Path, t.Catalog().SchemaName(f.Schema), catalog.PublicName)
		r.Settings = r.Settings.With(bind.SearchPathSetting,
			strings.Join(slices.Compact(path), "\x00")+"\x00")
	}
	return r
}

// configuration returns the SET clauses of a routine as name=value.
func configuration(r *catalog.Routine) (out []string) {
	for _, s := range r.Settings {
		list := deparse.SettingValues(s)
		for i := 0; s.Name == bind.SearchPathSetting && i < len(list); i++ {
			list[i] = texts.QuoteIdent(list[i])
		}
		out = append(out, s.Name+"="+strings.Join(list, ", "))
	}
	return out
}

// asColumn returns a column with the type of a parameter.
func (t *tables) asColumn(p catalog.Parameter) catalog.Column {
	if r := t.Catalog().ByID(p.Of); r != nil && r.IsDomain() {
		return catalog.Column{Type: p.Type, Domain: p.Of}
	}
	return catalog.Column{Type: p.Type}
}

func (t *tables) parameterOID(p catalog.Parameter) int {
	id, _ := t.columnOID(t.asColumn(p))
	return id
}

// addParameters adds the columns of pg_proc that describe the parameters of a function.
func (t *tables) addParameters(r row, f *catalog.Function) {
	inputs, all, modes, names := []int{}, []int(nil), []string(nil), []string(nil)
	for _, p := range deparse.Parameters(f) {
		id := t.parameterOID(p)
		all, modes, names = append(all, id), append(modes, string(rune(p.Mode))), append(names, p.Name)
		if p.Mode.Input() {
			inputs = append(inputs, id)
		}
		if p.Mode == catalog.Variadic {
			p.Type = p.Type.ElemType()
			r["provariadic"] = t.parameterOID(p)
		}
	}
	r["pronargs"], r["proargtypes"] = len(inputs), inputs
	if strings.Trim(strings.Join(modes, ""), string(catalog.In)) != "" {
		r["proallargtypes"], r["proargmodes"] = all, modes
	}
	if strings.Join(names, "") != "" {
		r["proargnames"] = names
	}
}

func (t *tables) resultOID(f *catalog.Function) int {
	switch name := deparse.PseudoResult(f); name {
	case "":
		return t.parameterOID(deparse.ResultType(f))
	case "record":
		return recordType
	default:
		return absentTypes[name].oid
	}
}

// signatureFunctions returns the functions that print parts of the definitions of functions.
func (t *tables) signatureFunctions() []*catalog.Function {
	arguments, identities := map[string]string{}, map[string]string{}
	results, bodies, definitions := map[string]string{}, map[string]string{}, map[string]string{}
	cat := t.alongPath()
	for _, f := range userFunctions(t.Catalog()) {
		id := strconv.Itoa(int(f.ID))
		arguments[id], identities[id] = deparse.Arguments(f, cat, true), deparse.Arguments(f, cat, false)
		arguments[id] += t.pathComment(f)
		if f.Kind() != catalog.Procedure {
			results[id] = deparse.Result(f, cat)
			if comment := t.settingsComment(bind.RecordedSettings(f.Options)); comment != "" {
				results[id] += " " + strings.TrimSpace(comment)
			}
		}
		if r := t.shownRoutine(f); r != nil && r.Atomic {
			bodies[id] = deparse.StandardBody(r)
		}
		if t.mentions("functiondef") {
			definitions[id] = deparse.Function(f, cat)
		}
	}
	id := argument(0, number)
	builtIn := func(texts expr.Expr) expr.Expr { return call("->>", texts, cast(id, text)) }
	taken := either(lookup(arguments, id), builtIn(builtin().arguments))
	return []*catalog.Function{
		function("pg_get_function_arguments", taken, number),
		function("pg_get_function_identity_arguments", either(lookup(identities, id), taken), number),
		function("pg_get_function_result",
			either(lookup(results, id), builtIn(builtin().results)), number),
		function("pg_get_function_sqlbody", lookup(bodies, id), number),
		function("pg_get_functiondef", lookup(definitions, id), number),
	}
}

// specificRow returns the columns by which information_schema identifies a function.
func (t *tables) specificRow(f *catalog.Function) row {
	return row{
		"specific_catalog": t.Database, "specific_schema": t.Catalog().SchemaName(f.Schema),
		"specific_name": f.Name + "_" + digitsOf(int(f.ID)),
	}
}

// addType adds the columns of information_schema for the type of a parameter or a result.
func (t *tables) addType(line row, prefix string, p catalog.Parameter) {
	described := t.infoType(t.asColumn(p))
	if described["domain_name"] != nil { // unlike that of a column, it is not resolved
		described["data_type"] = "USER-DEFINED"
		described["udt_schema"], described["udt_name"] =
			described["domain_schema"], described["domain_name"]
	}
	line["data_type"] = described["data_type"]
	for _, part := range []string{"udt_catalog", "udt_schema", "udt_name"} {
		line[prefix+part] = described[part]
	}
}

// infoRoutines returns the rows of information_schema.routines for user-defined functions.
func (t *tables) infoRoutines() (out []row) {
	for _, f := range userFunctions(t.Catalog()) {
		line, p := t.specificRow(f), t.proc(f)
		maps.Copy(line, row{
			"routine_catalog": t.Database, "routine_schema": line["specific_schema"],
			"routine_name": f.Name, "routine_body": "EXTERNAL", "routine_definition": p["prosrc"],
			"external_language": strings.ToUpper(languageOf(f)), "parameter_style": "GENERAL",
			"is_deterministic": yesNo[p["provolatile"] == "i"], "sql_data_access": "MODIFIES",
			"schema_level_routine": "YES", "max_dynamic_result_sets": 0, "security_type": "INVOKER",
			"as_locator": "NO", "is_udt_dependent": "NO", "routine_type": "PROCEDURE",
		})
		if languageOf(f) == "sql" {
			line["routine_body"] = "SQL"
		}
		if p["prosecdef"] == true {
			line["security_type"] = "DEFINER"
		}
		if f.Kind() != catalog.Procedure {
			line["routine_type"], line["is_null_call"] = "FUNCTION", yesNo[f.Strict]
			line["dtd_identifier"] = "0"
			t.addType(line, "type_", deparse.ResultType(f))
			if name := deparse.PseudoResult(f); name != "" {
				line["data_type"], line["type_udt_name"] = name, name
			}
		}
		if f.Kind() == catalog.AggregateFunction {
			delete(line, "routine_type")
		}
		out = append(out, line)
	}
	return out
}

var parameterModes = map[catalog.Mode]string{
	catalog.In: "IN", catalog.Variadic: "IN", catalog.InOut: "INOUT", catalog.Out: "OUT",
	catalog.TableOut: "OUT",
}

// infoParameters returns the rows of information_schema.parameters.
func (t *tables) infoParameters() (out []row) {
	for _, f := range userFunctions(t.Catalog()) {
		defaults := deparse.Defaults(f, t.alongPath())
		for i, p := range deparse.Parameters(f) {
			line := t.specificRow(f)
			maps.Copy(line, row{
				"ordinal_position": i + 1, "parameter_mode": parameterModes[p.Mode], "is_result": "NO",
				"as_locator": "NO", "parameter_name": orNull(p.Name), "dtd_identifier": digitsOf(i + 1),
				"parameter_default": orNull(defaults[i]),
			})
			t.addType(line, "", p)
			out = append(out, line)
		}
	}
	return out
}
