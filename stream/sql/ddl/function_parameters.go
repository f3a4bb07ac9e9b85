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
	"weir/stream/value"
)

// functionSignature binds the parameters and the result type.
func (b *Binder) functionSignature(s *ast.CreateFunctionStmt, f *catalog.Function) error {
	at, more := b.Raw.Offset, b.Options.MoreFunctions
	set := s.ReturnType != nil && s.ReturnType.Setof
	var columns []catalog.Argument
	var defaults [][]byte
	resolve := b.signatureTypes(s)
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
		t, err := resolve(p.ArgType)
		if err != nil {
			return err
		}
		b.PaySearch(2 * len(*list))
		if p.Name != "" &&
			slices.ContainsFunc(*list, func(o catalog.Argument) bool { return o.Name == p.Name }) {
			return b.Errorf(at, "42P13", "parameter name %q used more than once", p.Name)
		}
		*list = append(*list, catalog.Argument{Name: p.Name, Type: t})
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
	var err error
	f.Result, err = resolve(s.ReturnType)
	return err
}

// signatureTypes returns the function that resolves the types in a signature. A module receives and
// returns every string as text, so it has no char and varchar.
func (b *Binder) signatureTypes(s *ast.CreateFunctionStmt) func(*ast.TypeName) (value.Type, error) {
	for _, n := range scope.Items(s.Options) {
		if d, ok := n.(*ast.DefElem); ok && d.Defname == "language" {
			if language, _ := scope.SettingText(d.Arg); b.isWasm(language) {
				return func(name *ast.TypeName) (value.Type, error) {
					t, err := b.TypeName(name)
					if scope.ElementOf(t).Read() {
						return scope.WithoutModifier(t), err
					}
					return b.plainType(t), err
				}
			}
		}
	}
	return func(name *ast.TypeName) (value.Type, error) {
		t, err := b.SignatureType(name)
		if b.Options.ExactValues {
			return scope.WithoutModifier(t), err
		}
		return b.plainType(t), err
	}
}

// coerceDeclaredType coerces the body of a function, or a default, to its type in the signature.
// Protocol version 2 accepts any text for json and the text-backed types, so that is still cast.
func coerceDeclaredType(b *query.Binder, s scope.Scalar, t value.Type) (expr.Expr, error) {
	if t.Read() && s.Type().Kind == value.Text {
		return b.CastTo(s, t, true)
	}
	return b.CoerceAssign(s, t)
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
	e, err := coerceDeclaredType(sub, s, t)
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
