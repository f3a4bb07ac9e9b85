package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// functionSignature binds the parameters and the result type.
func (b *binder) functionSignature(s *ast.CreateFunctionStmt, f *catalog.Function) error {
	at := b.raw.Offset
	set := s.ReturnType != nil && s.ReturnType.Setof
	var columns []catalog.Argument
	var defaults [][]byte
	resolve := b.signatureTypes(s)
	for _, n := range Items(s.Parameters) {
		p, ok := n.(*ast.FunctionParameter)
		list := &f.Args
		switch {
		case ok && set && (p.Mode == ast.FUNC_PARAM_TABLE || p.Mode == ast.FUNC_PARAM_OUT) &&
			p.Name != "" && parse.IsNil(p.DefExpr) && b.rules.Supports(feature.FunctionKinds):
			list = &columns
		case ok && (p.Mode == ast.FUNC_PARAM_IN || p.Mode == ast.FUNC_PARAM_DEFAULT) &&
			(parse.IsNil(p.DefExpr) || b.rules.Supports(feature.ParameterDefaults)):
		case b.rules.Supports(feature.FunctionKinds):
			return b.unsupported(at, "this mode of a parameter is",
				"Use IN parameters, and RETURNS TABLE (...) for several results.")
		default:
			return b.unsupported(at, "parameters other than IN without a default are", hintUpgrade)
		}
		t, err := resolve(p.ArgType)
		if err != nil {
			return err
		}
		b.PaySearch(2 * len(*list))
		if p.Name != "" &&
			slices.ContainsFunc(*list, func(o catalog.Argument) bool { return o.Name == p.Name }) {
			return b.errorf(at, "42P13", "parameter name %q used more than once", p.Name)
		}
		*list = append(*list, catalog.Argument{Name: p.Name, Type: t})
		if !parse.IsNil(p.DefExpr) {
			code, err := b.parameterDefault(f, p.DefExpr)
			if defaults = append(defaults, code); err != nil {
				return err
			}
		} else if list == &f.Args && len(defaults) > 0 {
			return b.errorf(at, "42P13",
				"input parameters after one with a default value must also have defaults")
		}
	}
	f.SetDefaults(defaults)
	switch {
	case s.ReturnType == nil:
		return b.errorf(at, "42P13", "function result type must be specified")
	case set && !b.rules.Supports(feature.FunctionKinds):
		return b.unsupported(at, "a function that returns rows is", hintUpgrade)
	case set:
		return b.resultColumns(f, s.ReturnType, columns)
	}
	var err error
	f.Result, err = resolve(s.ReturnType)
	return err
}

// signatureTypes returns the function that resolves the types in a signature. A module receives and
// returns every string as text, so it has no char and varchar.
func (b *binder) signatureTypes(s *ast.CreateFunctionStmt) func(*ast.TypeName) (value.Type, error) {
	for _, n := range Items(s.Options) {
		if d, ok := n.(*ast.DefElem); ok && d.Defname == "language" {
			if language, _ := settingText(d.Arg); b.isWasm(language) {
				return func(name *ast.TypeName) (value.Type, error) {
					t, err := b.typeName(name)
					if ElementOf(t).Read() {
						return withoutModifier(t), err
					}
					return b.plainType(t), err
				}
			}
		}
	}
	return func(name *ast.TypeName) (value.Type, error) {
		t, err := b.signatureType(name)
		if b.rules.Has(legacy.SignaturesLoseTextTypes) {
			return b.plainType(t), err
		}
		return withoutModifier(t), err
	}
}

// coerceDeclaredType coerces the body of a function, or a default, to its type in the signature.
// Protocol version 2 accepts any text for json and the text-backed types, so that is still cast.
func coerceDeclaredType(b *binder, s scalar, t value.Type) (expr.Expr, error) {
	if t.Read() && s.typ().Kind == value.Text {
		return b.castTo(s, t, true)
	}
	return b.coerceAssign(s, t)
}

// parameterDefault binds and encodes the default of the last parameter of f.
func (b *binder) parameterDefault(f *catalog.Function, n ast.Node) ([]byte, error) {
	sub := b.bodyBinder(b.raw)
	sub.function = &catalog.Function{} // it follows the caller's settings, and has no parameters
	s, err := sub.bindExpr(n, &exprContext{scope: &scope{}, clause: "DEFAULT expressions"})
	if err != nil {
		return nil, err
	}
	t := f.Args[len(f.Args)-1].Type
	e, err := coerceDeclaredType(sub, s, t)
	if err != nil && !s.untyped() {
		err = b.errorf(s.at, stateMismatch, "argument of DEFAULT must be type %s, not type %s",
			t, s.typ())
	}
	if err == nil {
		err = b.checkExpr(e, nil)
	}
	if err != nil {
		return nil, err
	}
	if expr.Draws(e) {
		return nil, b.unsupported(s.at, "a volatile default of a parameter is",
			"Pass the value in each call.")
	}
	b.info.Bindings = append(b.info.Bindings, sub.info.Bindings...)
	b.info.SettingUses = append(b.info.SettingUses, sub.info.SettingUses...)
	return expr.AppendExpr(nil, e), b.checkFunctionSize(sizeOf(e, maxFunctionNodes))
}
