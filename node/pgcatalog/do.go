package pgcatalog

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
)

// BlockSource returns the code of a DO statement, or "" for any other statement.
func BlockSource(raw *parse.Raw) string {
	if s, ok := raw.Tree.(*ast.DoStmt); ok {
		for _, n := range bind.Items(s.Args) {
			if d := n.(*ast.DefElem); d.Defname == "as" {
				return d.Arg.(*ast.String).SVal
			}
		}
	}
	return ""
}

// CreatedExtension returns the arguments of CREATE EXTENSION. ok is false for any other statement.
func CreatedExtension(raw *parse.Raw) (name string, ifNotExists, ok bool) {
	if s, ok := raw.Tree.(*ast.CreateExtensionStmt); ok {
		return s.Extname, s.IfNotExists, true
	}
	return "", false, false
}

// VariableTypes maps the types that only the catalogs have to those that hold their values.
var VariableTypes = map[string]string{"name": "text", "oid": "bigint", `"char"`: "text"}

// sharedFunctions are the system functions that validators can evaluate too.
var sharedFunctions = []string{
	"current_user", "current_role", "session_user", "user", "char", "bpchar",
}

// NeedsSession reports whether a DO block names something that validators do not have: a system
// catalog or function, a temporary table, an extension, or the session's settings.
func NeedsSession(source string, u *plpgsql.Unit, s Source) bool {
	cat, views := Overlay("DO "+source, s)
	names := map[string]bool{
		"information_schema": true, catalog.TemporaryName: true, "current_schema": true,
		"current_catalog": true,
	}
	for _, v := range views {
		names[v.Def.Name] = true
	}
	return slices.ContainsFunc(u.Fragments, func(f plpgsql.Fragment) bool {
		toks, _ := parse.Tokens(f.SQL)
		is := func(i int, words ...string) bool {
			return i >= 0 && i < len(toks) && toks[i].Kind != parse.String &&
				slices.Contains(words, toks[i].Text)
		}
		for i, t := range toks {
			switch {
			case t.Kind != parse.Word && t.Kind != parse.Quoted:
			case names[t.Text], cat.Within(catalog.Temporary).Lookup(t.Text) != nil,
				is(i, "temp", "temporary") && is(i+1, "table", "view", "sequence"):
				return true
			case (is(i+1, "(") || is(i-1, "::") || is(i-1, "as") && is(i+1, ")")) &&
				!is(i, sharedFunctions...) && len(cat.SystemFunctions(t.Text)) > 0:
				return true
			}
		}
		return VariableTypes[f.TypeName] != "" ||
			f.Use == plpgsql.Statement && (is(0, "create") && is(1, "extension") ||
				is(0, "set", "reset", "show") && !is(1, "constraints"))
	})
}
