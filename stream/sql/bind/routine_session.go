package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// withVariables returns the function that binds a statement of a DO block that a session runs.
func withVariables(v *statement.Variables) func(*binder) (statement.Statement, error) {
	return func(b *binder) (statement.Statement, error) {
		if v.References = nil; takesVariables(b.raw.Tree) {
			u := v.Unit.(*plpgsql.Unit)
			b.routine = &frame{
				Frame: v.Frame, unit: u, Fragment: &u.Fragments[v.Fragment], references: &v.References,
			}
		}
		return b.ignoringStorage()
	}
}

// noteVariable records a name that has been bound to a variable, if a session asks for them.
func (b *binder) noteVariable(parts []string, star, expands bool, at int) {
	fr := b.routine
	if fr.references == nil {
		return
	}
	v, used := b.lookupVariable(parts)
	r := statement.Reference{
		At: at, Last: parts[len(parts)-1], Expands: expands, Value: fr.Values[v], Type: fr.Types[v].Type,
	}
	if star {
		r.Last = "*"
	}
	for _, name := range parts[used:] {
		fields := r.Type.RecordFields()
		i := slices.IndexFunc(fields, func(f value.Field) bool { return f.Name == name })
		if r.Type = fields[i].Type; !r.Value.IsNull() {
			r.Value = value.RecordField(r.Value, i)
		}
	}
	*fr.references = append(*fr.references, r)
}

// missesCatalog reports whether an error message is about a name that only sessions have.
func missesCatalog(message string) bool {
	kind, name, _ := strings.Cut(message, " ")
	name = strings.TrimPrefix(name, `"`)
	return (kind == "relation" || kind == "schema" || kind == "function") &&
		(strings.HasPrefix(name, "pg_") || strings.HasPrefix(name, "information_schema"))
}

// explainMissingCatalog replaces the error for such a name in a routine.
func explainMissingCatalog(err error) error {
	e, ok := err.(*parse.Error)
	if !ok || !missesCatalog(e.Message) {
		return err
	}
	return &parse.Error{
		SQLState: stateUnsupported, Detail: e.Message + " for validators.",
		Message: "system catalogs and session functions in a routine are not supported",
		Hint:    "Pass their values as arguments, or send a DO block through a session.",
	}
}

// CallsBuiltIn reports whether a statement is a CALL that can mean a built-in procedure.
func CallsBuiltIn(raw *parse.Raw) bool {
	s, ok := raw.Tree.(*ast.CallStmt)
	return ok && !inUserSchema(s.Funccall.Funcname) &&
		procedures[LastPart(s.Funccall.Funcname)].takes(len(Items(s.Funccall.Args)))
}
