package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/fn"
)

// namedParameter is a named parameter of a function of the library. Its default is SQL's text of an
// integer or a keyword; empty if there is none.
type namedParameter struct{ name, standard string }

// declaredDefault is the default of a parameter of a user-defined function that has one.
const declaredDefault = "DEFAULT"

// namedParameters are the functions that PostgreSQL gives parameters with names.
var namedParameters = map[string][]namedParameter{
	"make_interval": {
		{"years", "0"},
		{"months", "0"},
		{"weeks", "0"},
		{"days", "0"},
		{"hours", "0"},
		{"mins", "0"},
		{"secs", "0"},
	},
	"make_date": {{"year", ""}, {"month", ""}, {"day", ""}},
	"make_time": {{"hour", ""}, {"min", ""}, {"sec", ""}},
	"make_timestamp": {
		{"year", ""},
		{"month", ""},
		{"mday", ""},
		{"hour", ""},
		{"min", ""},
		{"sec", ""},
	},
	"make_timestamptz": {
		{"year", ""},
		{"month", ""},
		{"mday", ""},
		{"hour", ""},
		{"min", ""},
		{"sec", ""},
		{"timezone", ""},
	},
	"jsonb_set": {
		{"jsonb_in", ""},
		{"path", ""},
		{"replacement", ""},
		{"create_if_missing", "t"},
	},
	"jsonb_insert": {
		{"jsonb_in", ""},
		{"path", ""},
		{"replacement", ""},
		{"insert_after", "f"},
	},
	"jsonb_path_exists":      pathParameters,
	"jsonb_path_match":       pathParameters,
	"jsonb_path_query":       pathParameters,
	"jsonb_path_query_array": pathParameters,
	"jsonb_path_query_first": pathParameters,
}

// laterParameters are those of the functions that version 2 added.
var laterParameters = map[string][]namedParameter{
	"jsonb_set_lax": {
		{"jsonb_in", ""},
		{"path", ""},
		{"replacement", ""},
		{"create_if_missing", "t"},
		{"null_value_treatment", "use_json_null"},
	},
}

var pathParameters = []namedParameter{{"target", ""}, {"path", ""}, {"vars", "{}"}, {"silent", "f"}}

// builtinParameters looks a function up in namedParameters, or its counterpart without _tz.
func (b *binder) builtinParameters(name string) []namedParameter {
	if strings.HasPrefix(name, "jsonb_path_") && b.rules.Supports(feature.ExtendedArguments) {
		name = strings.TrimSuffix(name, "_tz")
	}
	return namedParameters[name]
}

// parametersOf are the parameters of the first function that has as many as there are arguments,
// and all names that these have.
func parametersOf(list []*catalog.Function, args []ast.Node) ([]namedParameter, bool) {
	for _, f := range list {
		fits := len(args) <= len(f.Args) && len(args) >= f.Required()
		params := make([]namedParameter, len(f.Args))
		for i, a := range f.Args {
			if params[i].name = a.Name; i >= f.Required() {
				params[i].standard = declaredDefault
			}
		}
		for _, n := range args {
			if arg, ok := n.(*ast.NamedArgExpr); ok {
				fits = fits && slices.ContainsFunc(params, func(p namedParameter) bool {
					return p.name == arg.Name
				})
			}
		}
		if fits {
			return params, true
		}
	}
	return nil, false
}

// positional puts the arguments of a call with names (days => 1) at their positions. Parameters
// left out between others get their defaults.
func (b *binder) positional(f *ast.FuncCall, name string) (*ast.NodeList, error) {
	if len(Items(f.Args)) > fn.MaxArgs {
		return nil, b.errorf(f.Location(), "54023",
			"cannot pass more than %d arguments to a function", fn.MaxArgs)
	}
	if f.Args == nil || !slices.ContainsFunc(f.Args.Items, isNamed) {
		return f.Args, nil
	}
	params := b.builtinParameters(txt.ToLower(name))
	ok := params != nil
	if user := b.namesUserParameters(f); user || !ok && !b.rules.Has(legacy.NamedArgumentsRejected) {
		if params, ok = laterParameters[txt.ToLower(name)]; user || !ok {
			in, schema := b.catalog, ""
			if !b.rules.Has(legacy.OverloadsResolvedByKind) {
				in, schema, _ = b.calledIn(f)
			}
			params, ok = parametersOf(b.candidates(cmp.Or(in, b.catalog), schema, name), f.Args.Items)
		}
	}
	if !ok {
		return nil, b.unsupported(f.Location(), "named arguments of "+name+" are",
			"Pass the arguments by position.")
	}
	given := make([]ast.Node, len(params))
	last := 0
	for i, n := range f.Args.Items {
		at := i
		if arg, ok := n.(*ast.NamedArgExpr); ok {
			at = slices.IndexFunc(params, func(p namedParameter) bool { return p.name == arg.Name })
			n = arg.Arg
		} else if i > 0 && isNamed(f.Args.Items[i-1]) {
			return nil, b.errorf(f.Location(), "42601",
				"positional argument cannot follow named argument")
		}
		if at < 0 || at >= len(params) {
			return nil, b.errorf(f.Location(), "42883", "function %s does not exist", name)
		}
		if given[at] != nil {
			return nil, b.errorf(f.Location(), "42601",
				"argument name %q used more than once", params[at].name)
		}
		given[at], last = n, max(last, at)
	}
	for i, n := range given[:last+1] {
		if n != nil {
			continue
		}
		if params[i].standard == "" {
			return nil, b.errorf(f.Location(), "42883", "function %s does not exist", name)
		}
		given[i] = ast.NewA_Const(ast.NewString(params[i].standard), f.Location())
		if params[i].standard == declaredDefault {
			given[i] = ast.NewA_Const(nil, omitted)
		}
	}
	return &ast.NodeList{Items: given[:last+1]}, nil
}

func isNamed(n ast.Node) bool {
	_, ok := n.(*ast.NamedArgExpr)
	return ok
}

// namesUserParameters reports whether a call has named arguments that no built-in function takes.
func (b *binder) namesUserParameters(f *ast.FuncCall) bool {
	name := calledName(f)
	return !b.rules.Has(legacy.OverloadsResolvedByKind) &&
		slices.ContainsFunc(Items(f.Args), isNamed) &&
		(inUserSchema(f.Funcname) || b.builtinParameters(name) == nil && laterParameters[name] == nil)
}

// namedOverload is like overload for the arguments that positional has arranged. It considers only
// the functions that have the named parameters, which must agree on their positions.
func (b *binder) namedOverload(f *ast.FuncCall, list []*catalog.Function, args []scalar) (
	*catalog.Function, error,
) {
	if !b.namesUserParameters(f) {
		return b.overload(f.Location(), list, args)
	}
	arranged, _ := parametersOf(list, f.Args.Items)
	var kept []*catalog.Function
	for i, o := range list {
		b.PaySearch(len(args) * len(o.Args))
		params, fits := parametersOf(list[i:i+1], f.Args.Items)
		if !fits {
			continue
		}
		moved := false
		for k, n := range f.Args.Items {
			from, to := k, k
			if arg, ok := n.(*ast.NamedArgExpr); ok {
				named := func(p namedParameter) bool { return p.name == arg.Name }
				from, to = slices.IndexFunc(arranged, named), slices.IndexFunc(params, named)
			}
			moved, fits = moved || from != to, fits && coercible(args[from], o.Args[to].Type)
		}
		if !moved {
			kept = append(kept, o)
		} else if fits {
			return nil, b.unsupported(f.Location(),
				"naming arguments that the overloads of "+o.Name+" take in different positions is",
				"Pass the arguments by position.")
		}
	}
	return b.overload(f.Location(), kept, args)
}
