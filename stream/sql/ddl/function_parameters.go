package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/query"
	"weir/stream/sql/scope"
)

// functionSignature binds the parameters and the result type.
func (b *Binder) functionSignature(s *ast.CreateFunctionStmt, f *catalog.Function) error {
	at, more := b.Raw.Offset, b.Options.MoreFunctions
	set := s.ReturnType != nil && s.ReturnType.Setof
	var columns []catalog.Argument
	var defaults [][]byte
	for _, n := range scope.Items(s.Parameters) {
		p, ok := n.(*ast.FunctionParameter)
		list := &f.Args
		switch {
		case ok && more && set && (p.Mode == ast.FUNC_PARAM_TABLE || p.Mode == ast.FUNC_PARAM_OUT) &&
			p.Name != "" && parse.IsNil(p.DefExpr):
			list = &columns
		case ok && (p.Mode == ast.FUNC_PARAM_IN || p.Mode == ast.FUNC_PARAM_DEFAULT) &&
			(more || parse.IsNil(p.DefExpr)):
		case more:
			return b.Unsupported(at, "this mode of a parameter is",
				"Use IN parameters, and RETURNS TABLE (...) for several results.")
		default:
			return b.Unsupported(at, "parameters other than IN without a default are", "")
		}
		t, err := b.TypeName(p.ArgType)
		if err != nil {
			return err
		}
		b.PaySearch(2 * len(*list))
		if p.Name != "" &&
			slices.ContainsFunc(*list, func(o catalog.Argument) bool { return o.Name == p.Name }) {
			return b.Errorf(at, "42P13", "parameter name %q used more than once", p.Name)
		}
		*list = append(*list, catalog.Argument{Name: p.Name, Type: b.plainType(t)})
		if !parse.IsNil(p.DefExpr) {
			code, err := b.parameterDefault(f, p.DefExpr)
			if defaults = append(defaults, code); err != nil {
				return err
			}
		} else if list == &f.Args && len(defaults) > 0 {
			return b.Errorf(at, "42P13",
				"input parameters after one with a default value must also have defaults")
		}
	}
	f.SetDefaults(defaults)
	switch {
	case s.ReturnType == nil:
		return b.Errorf(at, "42P13", "function result type must be specified")
	case set && !more:
		return b.Unsupported(at, "a function that returns rows is", "")
	case set:
		return b.resultColumns(f, s.ReturnType, columns)
	}
	t, err := b.TypeName(s.ReturnType)
	f.Result = b.plainType(t)
	return err
}

// parameterDefault binds and encodes the default of the last parameter of f.
func (b *Binder) parameterDefault(f *catalog.Function, n ast.Node) ([]byte, error) {
	sub := query.New(b.Raw, b.Catalog, b.bodyOptions(), b.Rewriter)
	sub.Function = &catalog.Function{} // it follows the caller's settings, and has no parameters
	s, err := sub.Expr(n, &expression.Context{Scope: &scope.Scope{}, Clause: "DEFAULT expressions"})
	if err != nil {
		return nil, err
	}
	t := f.Args[len(f.Args)-1].Type
	e, err := sub.CoerceAssign(s, t)
	if err != nil && !s.Untyped() {
		err = b.Errorf(s.At, scope.StateMismatch, "argument of DEFAULT must be type %s, not type %s",
			t, s.Type())
	}
	if err == nil {
		err = b.CheckExpr(e, nil)
	}
	if err != nil {
		return nil, err
	}
	if expr.Draws(e) {
		return nil, b.Unsupported(s.At, "a volatile default of a parameter is", "")
	}
	b.Bindings = append(b.Bindings, sub.Bindings...)
	b.SettingUses = append(b.SettingUses, sub.SettingUses...)
	return expr.AppendExpr(nil, e), b.checkFunctionSize(scope.SizeOf(e, MaxFunctionNodes))
}
