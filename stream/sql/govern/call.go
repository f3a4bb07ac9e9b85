package govern

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// stateNoFunction is the SQLSTATE undefined_function, which also covers a call with the wrong
// arguments.
const stateNoFunction = "42883"

// procedure is the signature of a procedure for CALL. Optional parameters come last.
type procedure struct {
	parameters []parameter
	optional   int // number of optional parameters, which default to NULL
}

type parameter struct {
	name string
	kind value.Kind
}

// procedures lists all procedures by name. Package app/members implements them.
var procedures = map[string]procedure{
	"add_key": {optional: 2, parameters: []parameter{
		{"role", value.Text}, {"key", value.Text}, {"writers", value.Text}, {"admin", value.Bool},
	}},
	"drop_key": {optional: 1, parameters: []parameter{
		{"role", value.Text}, {"key", value.Text}, {"since", value.Int8},
	}},
	"replace_key": {parameters: []parameter{
		{"role", value.Text}, {"old", value.Text}, {"new", value.Text},
	}},
	"add_node": {optional: 1, parameters: []parameter{
		{"node", value.Text}, {"key", value.Text}, {"address", value.Text},
	}},
	"drop_node": {parameters: []parameter{{"node", value.Text}}},
	"propose":   {parameters: []parameter{{"statement", value.Text}}},
	"vote":      {parameters: []parameter{{"proposal", value.Int8}, {"yes", value.Bool}}},
	"ready": {parameters: []parameter{
		{"key", value.Text}, {"node", value.Text}, {"height", value.Int8}, {"signature", value.Text},
	}},
	"leave":  {parameters: []parameter{{"validator", value.Text}}},
	"bond":   {parameters: []parameter{{"validator", value.Text}, {"units", value.Int8}}},
	"unbond": {parameters: []parameter{{"validator", value.Text}, {"units", value.Int8}}},
	"transfer": {parameters: []parameter{
		{"holder", value.Text}, {"units", value.Int8},
	}},
	"upgrade": {optional: 2, parameters: []parameter{
		{"version", value.Int4}, {"height", value.Int8}, {"name", value.Text}, {"binaries", value.Text},
	}},
	"supports": {parameters: []parameter{{"version", value.Int4}}},
}

// Call binds CALL name(arguments).
func (b *Binder) Call(s *ast.CallStmt) (statement.Statement, error) {
	f := s.Funccall
	name := strings.ToLower(scope.LastPart(f.Funcname))
	p, known := procedures[name]
	if !known {
		e := b.Errorf(f.Location(), stateNoFunction, "procedure %s does not exist", name)
		return nil, e
	}
	if err := b.checkCallSyntax(f); err != nil {
		return nil, err
	}
	out := &statement.Call{Name: name, Args: make([]expr.Expr, len(p.parameters))}
	for i, n := range scope.Items(f.Args) {
		at := i
		if named, ok := n.(*ast.NamedArgExpr); ok {
			at = slices.IndexFunc(p.parameters, func(q parameter) bool { return q.name == named.Name })
			n = named.Arg
		}
		if at < 0 || at >= len(p.parameters) || out.Args[at] != nil {
			return nil, b.Errorf(f.Location(), stateNoFunction, "CALL %s", p.usage(name))
		}
		s, err := b.Expr(n, &expression.Context{Scope: &scope.Scope{}, Clause: "CALL"})
		if err != nil {
			return nil, err
		}
		if out.Args[at], err = b.CoerceAssign(s, value.Of(p.parameters[at].kind)); err != nil {
			return nil, err
		}
		if err := b.CheckExpr(out.Args[at], nil); err != nil {
			return nil, b.At(n.Location(), err)
		}
	}
	for i := range out.Args {
		if out.Args[i] != nil {
			continue
		}
		if i < len(p.parameters)-p.optional {
			return nil, b.Errorf(f.Location(), stateNoFunction, "CALL %s", p.usage(name))
		}
		out.Args[i] = expr.Const{T: value.Of(p.parameters[i].kind)}
	}
	return out, nil
}

// checkCallSyntax rejects the parts of a function call that have no meaning for a procedure.
func (b *Binder) checkCallSyntax(f *ast.FuncCall) error {
	parts, _ := scope.NameParts(f.Funcname)
	switch {
	case !b.Options.StrictStatements:
	case len(parts) > 1 && !slices.Contains([]string{"pg_catalog", "public"}, parts[len(parts)-2]):
		return b.Errorf(f.Location(), stateNoFunction, "procedure %s does not exist",
			strings.Join(parts, "."))
	case f.AggDistinct || f.FuncVariadic || scope.HasItems(f.AggOrder):
		return b.Errorf(f.Location(), scope.StateWrongObject,
			"a procedure cannot be called with DISTINCT, ORDER BY or VARIADIC")
	}
	return nil
}

// usage describes the signature of a procedure for error messages.
func (p procedure) usage(name string) string {
	var list []string
	for i, q := range p.parameters {
		text := q.name + " " + value.Of(q.kind).String()
		if i >= len(p.parameters)-p.optional {
			text = "[" + text + "]"
		}
		list = append(list, text)
	}
	return name + "(" + strings.Join(list, ", ") + ") takes " + strconv.Itoa(len(list)) + " arguments"
}
