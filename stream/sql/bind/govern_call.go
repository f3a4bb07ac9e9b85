package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// stateNoFunction is the SQLSTATE undefined_function, which also covers a call with the wrong
// arguments.
const stateNoFunction = "42883"

// procedure is the signature of a procedure for CALL. Optional parameters come last.
type procedure struct {
	since      feature.Since
	parameters []procedureParameter
	optional   int // number of optional parameters, which default to NULL
	// added are further optional parameters from protocol version addedIn.
	added   []procedureParameter
	addedIn feature.Since
}

type procedureParameter struct {
	name string
	kind value.Kind
}

// procedures lists the built-in procedures by name. Package app/members implements them.
var procedures = map[string]procedure{
	"add_key": {optional: 2, parameters: []procedureParameter{
		{"role", value.Text}, {"key", value.Text}, {"writers", value.Text}, {"admin", value.Bool},
	}},
	"drop_key": {optional: 1, parameters: []procedureParameter{
		{"role", value.Text}, {"key", value.Text}, {"since", value.Int8},
	}},
	"replace_key": {parameters: []procedureParameter{
		{"role", value.Text}, {"old", value.Text}, {"new", value.Text},
	}},
	"add_node": {optional: 1, parameters: []procedureParameter{
		{"node", value.Text}, {"key", value.Text}, {"address", value.Text},
	}},
	"drop_node": {parameters: []procedureParameter{{"node", value.Text}}},
	"propose": {
		parameters: []procedureParameter{{"statement", value.Text}}, addedIn: feature.JointRoles,
		added: []procedureParameter{{"role", value.Text}, {"at", value.TimestampTZ}},
	},
	"vote": {
		parameters: []procedureParameter{{"proposal", value.Int8}, {"yes", value.Bool}},
		added:      []procedureParameter{{"digest", value.Text}}, addedIn: feature.JointRoles,
	},
	"create_closing_view": {since: feature.JointRoles, parameters: []procedureParameter{
		{"name", value.Text}, {"source", value.Text}, {"period", value.Text},
	}},
	"close_period": {
		since: feature.JointRoles, addedIn: feature.FinalPeriods,
		parameters: []procedureParameter{{"view", value.Text}, {"period", value.Text}},
		added:      []procedureParameter{{"empty", value.Bool}, {"deadline", value.Interval}},
	},
	"repeat_every": {since: feature.RecurringScripts, parameters: []procedureParameter{
		{"interval", value.Interval},
	}},
	"set_database_key": {since: feature.PrivateDatabases, parameters: []procedureParameter{
		{"signer", value.Text}, {"recipient", value.Text}, {"signature", value.Text},
	}},
	"release_entries": {since: feature.PrivateDatabases, parameters: []procedureParameter{
		{"database", value.Text},
		{"before", value.Int8},
		{"base", value.Int8},
		{"erased", value.Bool},
	}},
	"ready": {parameters: []procedureParameter{
		{"key", value.Text}, {"node", value.Text}, {"height", value.Int8}, {"signature", value.Text},
	}},
	"leave":  {parameters: []procedureParameter{{"validator", value.Text}}},
	"bond":   {parameters: []procedureParameter{{"validator", value.Text}, {"units", value.Int8}}},
	"unbond": {parameters: []procedureParameter{{"validator", value.Text}, {"units", value.Int8}}},
	"transfer": {parameters: []procedureParameter{
		{"holder", value.Text}, {"units", value.Int8},
	}},
	"upgrade": {optional: 2, parameters: []procedureParameter{
		{"version", value.Int4}, {"height", value.Int8}, {"name", value.Text}, {"binaries", value.Text},
	}},
	"supports": {parameters: []procedureParameter{{"version", value.Int4}}},
}

// IsNetworkProcedure reports whether a built-in procedure has a name.
func IsNetworkProcedure(name string) bool {
	_, known := procedures[name]
	return known
}

// callProcedure binds CALL name(arguments).
func (b *binder) callProcedure(s *ast.CallStmt) (statement.Statement, error) {
	f := s.Funccall
	if user, err := b.callsUserProcedure(f); err != nil {
		return nil, err
	} else if user {
		return b.callUserProcedure(f)
	}
	name := txt.ToLower(LastPart(f.Funcname))
	p, known := procedures[name]
	if !known || !b.rules.Supports(p.since) {
		e := b.errorf(f.Location(), stateNoFunction, "procedure %s does not exist", name)
		return nil, e
	}
	if err := b.checkCallSyntax(f); err != nil {
		return nil, err
	}
	if b.rules.Supports(p.addedIn) {
		p.parameters, p.optional = slices.Concat(p.parameters, p.added), p.optional+len(p.added)
	}
	out := &statement.Call{Name: name, Args: make([]expr.Expr, len(p.parameters))}
	for i, n := range Items(f.Args) {
		at := i
		if named, ok := n.(*ast.NamedArgExpr); ok {
			at = slices.IndexFunc(p.parameters, func(q procedureParameter) bool {
				return q.name == named.Name
			})
			n = named.Arg
		}
		if at < 0 || at >= len(p.parameters) || out.Args[at] != nil {
			return nil, b.errorf(f.Location(), stateNoFunction, "CALL %s", p.usage(name))
		}
		s, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: "CALL"})
		if err != nil {
			return nil, err
		}
		if out.Args[at], err = b.coerceAssign(s, value.Of(p.parameters[at].kind)); err != nil {
			return nil, err
		}
		if err := b.checkExpr(out.Args[at], nil); err != nil {
			return nil, b.positioned(n.Location(), err)
		}
	}
	for i := range out.Args {
		if out.Args[i] != nil {
			continue
		}
		if i < len(p.parameters)-p.optional {
			return nil, b.errorf(f.Location(), stateNoFunction, "CALL %s", p.usage(name))
		}
		out.Args[i] = expr.Const{T: value.Of(p.parameters[i].kind)}
	}
	return out, nil
}

// checkCallSyntax rejects the parts of a function call that have no meaning for a procedure.
func (b *binder) checkCallSyntax(f *ast.FuncCall) error {
	parts, _ := NameParts(f.Funcname)
	switch {
	case b.rules.Has(legacy.CallIgnoresSyntax):
	case len(parts) > 1 && !slices.Contains([]string{"pg_catalog", "public"}, parts[len(parts)-2]):
		return b.errorf(f.Location(), stateNoFunction, "procedure %s does not exist",
			strings.Join(parts, "."))
	case f.AggDistinct || f.FuncVariadic || HasItems(f.AggOrder):
		return b.errorf(f.Location(), stateWrongObject,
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
