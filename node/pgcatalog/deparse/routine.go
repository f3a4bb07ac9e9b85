package deparse

import (
	"cmp"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
)

// Parameters returns the parameters of any function in all modes, as pg_proc lists them.
func Parameters(f *catalog.Function) (out []catalog.Parameter) {
	if r := f.Routine(); r != nil {
		return r.Parameters
	}
	for _, a := range f.Args {
		out = append(out, catalog.Parameter{Argument: a, Mode: catalog.In})
	}
	for _, c := range f.Columns() {
		if c.Name != "" {
			out = append(out, catalog.Parameter{Argument: c, Mode: catalog.TableOut})
		}
	}
	return out
}

// Defaults returns the text of the default of each of the Parameters, or "" if it has none.
func Defaults(f *catalog.Function, cat *catalog.Catalog) []string {
	all := Parameters(f)
	out := make([]string, len(all))
	if f.Required() == len(f.Args) {
		return out
	}
	texts := defaults(f, cat)
	for i := len(all) - 1; i >= 0 && len(texts) > 0; i-- {
		if all[i].Mode.Input() {
			out[i], texts = texts[len(texts)-1], texts[:len(texts)-1]
		}
		if strings.EqualFold(out[i], "null") {
			out[i] = "NULL::" + ParameterType(all[i], cat)
		}
	}
	return out
}

// ParameterType returns the name of the type of a parameter.
func ParameterType(p catalog.Parameter, cat *catalog.Catalog) string {
	return cmp.Or(bind.TypeSQL(cat, p.Type, p.Of), TypeName(p.Type, cat))
}

// Signature returns the types by which ALTER and DROP name a function.
func Signature(f *catalog.Function, cat *catalog.Catalog) string {
	var types []string
	for _, p := range Parameters(f) {
		if p.Mode.Input() || f.Kind() == catalog.Procedure {
			types = append(types, ParameterType(p, cat))
		}
	}
	return "(" + strings.Join(types, ", ") + ")"
}

func declaration(p catalog.Parameter, cat *catalog.Catalog) string {
	if p.Name == "" {
		return ParameterType(p, cat)
	}
	return texts.QuoteIdent(p.Name) + " " + ParameterType(p, cat)
}

// routine returns the statement that creates a routine, as pg_get_functiondef lays it out.
func routine(f *catalog.Function, r *catalog.Routine, cat *catalog.Catalog) string {
	kind := catalog.Object{Function: f}.Kind()
	lines := []string{"CREATE OR REPLACE " + strings.ToUpper(kind) + " " +
		qualified(cat.SchemaName(f.Schema), f.Name, false) + "(" + Arguments(f, cat, true) + ")"}
	if f.Kind() != catalog.Procedure {
		lines = append(lines, " RETURNS "+Result(f, cat))
	}
	lines = append(lines, " LANGUAGE "+r.Language)
	var traits string
	if r.Volatility != "volatile" {
		traits = " " + strings.ToUpper(r.Volatility)
	}
	if f.Strict {
		traits += " STRICT"
	}
	if r.Definer {
		traits += " SECURITY DEFINER"
	}
	if traits != "" {
		lines = append(lines, traits)
	}
	for _, s := range r.Settings {
		lines = append(lines, " SET "+texts.QuoteIdent(s.Name)+" TO "+settingLiterals(s))
	}
	body := StandardBody(r)
	if body == "" {
		quote := "$" + kind
		for strings.Contains(r.Source, quote) {
			quote += "x"
		}
		body = "AS " + quote + "$" + r.Source + quote + "$"
	}
	return strings.Join(append(lines, body), "\n") + "\n"
}

// StandardBody returns the body of a routine that has one in SQL's standard form, or else "".
func StandardBody(r *catalog.Routine) string {
	if !r.Atomic {
		return ""
	}
	if IsReturn(r) {
		return r.Source
	}
	return "BEGIN ATOMIC" + r.Source + "END"
}

// IsReturn reports whether a standard body is RETURN with an expression, without BEGIN ATOMIC.
func IsReturn(r *catalog.Routine) bool {
	t := newText(r.Source)
	return t != nil && t.is(0, "return") && !t.is(len(t.toks)-1, ";")
}

// SettingValues returns the value of a SET clause, or the names of a search path.
func SettingValues(s catalog.Option) []string {
	return strings.Split(strings.TrimSuffix(s.Value, "\x00"), "\x00")
}

func settingLiterals(s catalog.Option) string {
	list := SettingValues(s)
	for i := range list {
		list[i] = sqlquote.Literal(list[i])
	}
	return strings.Join(list, ", ")
}
