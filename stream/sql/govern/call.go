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

// stateNoFunction is that of a function or procedure that does not exist, as it is called.
const stateNoFunction = "42883"

// procedure is what CALL runs. Parameters that may be left out come last.
type procedure struct {
	parameters []parameter
	optional   int // how many may be left out: they are NULL then
}

type parameter struct {
	name string
	kind value.Kind
}

// procedures are all that CALL knows, with the meaning that app/members gives them.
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
		s, err := b.Expr(n, &expression.Place{Scope: &scope.Scope{}, Clause: "CALL"})
		if err != nil {
			return nil, err
		}
		if out.Args[at], err = b.Assign(s, value.Of(p.parameters[at].kind)); err != nil {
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

// usage says how a procedure is called.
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
