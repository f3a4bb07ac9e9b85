package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// In a routine, a regclass or another of the identifier types is the text that PostgreSQL would
// print for it. Equal objects have equal texts. It becomes an id where it is compared with a number,
// and the other uses that need one fail for their types.

// identifierTypes lists these types. Each has a cast, and a function whose name begins with to_.
var identifierTypes = []string{"regclass", "regnamespace", "regrole", "regtype"}

// RegclassText returns the text for a name in a schema. visible is set if the search path finds it.
func RegclassText(cat *catalog.Catalog, schema uint32, name string, visible bool) string {
	if visible {
		return texts.QuoteIdent(name)
	}
	return texts.QuoteIdent(cat.SchemaName(schema)) + "." + texts.QuoteIdent(name)
}

// Regtype returns the usual name of the type that a text names, and its id if a user has defined it.
func Regtype(text string, cat *catalog.Catalog, opts statement.Options) (
	name string, id uint32, err error,
) {
	raw, err := parseOne("SELECT NULL::"+text, opts)
	if err != nil {
		return "", 0, err
	}
	_, err = bindBy(func(b *binder) (statement.Statement, error) {
		var cast *ast.TypeCast
		if isBareSelect(raw) && len(Items(raw.Tree.(*ast.SelectStmt).TargetList)) == 1 {
			cast, _ = firstTarget(raw).(*ast.TypeCast)
		}
		if cast == nil || !isConstant(cast.Arg) {
			return nil, b.errorf(0, stateSyntax, "invalid type name %q", text)
		}
		t, of, err := b.namedType(cast.TypeName)
		if err != nil {
			return nil, err
		}
		name = cmp.Or(b.namedText(t, of), b.typeText(withoutModifier(t)))
		if r := b.enumOf(t); of == 0 && r != nil {
			name, of = typeSQL(b.catalog, r), r.ID
		}
		if t.Kind != value.Array {
			id = of
		}
		return &statement.Select{Plan: projectOne(boolConst(true))}, nil
	}, raw, cat, opts, func(n plan.Node) plan.Node { return n })
	return name, id, err
}

func isConstant(n ast.Node) bool {
	_, ok := n.(*ast.A_Const)
	return ok
}

// hasRegclass reports whether the text being bound is that of a routine which validators run.
func (b *binder) hasRegclass() bool {
	return b.rules.Supports(feature.RegclassInRoutines) && b.seesVariables() &&
		b.routine.references == nil
}

// identifierType returns the identifier type that t names, or "".
func (b *binder) identifierType(t *ast.TypeName) string {
	name := LastPart(t.Names)
	if !b.rules.Supports(feature.RegclassInRoutines) || !slices.Contains(identifierTypes, name) ||
		inUserSchema(t.Names) || HasItems(t.ArrayBounds) || t.PctType ||
		b.catalog.TypeNamed(name) != nil {
		return ""
	}
	return name
}

// identifierCall returns the type if f is a call such as to_regclass(x) in a routine, or "".
func (b *binder) identifierCall(f *ast.FuncCall) string {
	name := LastPart(f.Funcname)
	typ, ok := strings.CutPrefix(name, "to_")
	if !ok || !slices.Contains(identifierTypes, typ) || len(Items(f.Args)) != 1 || !b.hasRegclass() ||
		inUserSchema(f.Funcname) || len(Items(f.Funcname)) == 1 && b.userDefined(name) {
		return ""
	}
	return typ
}

// identifierTypeOf returns the identifier type of an expression in a routine, or "".
func (b *binder) identifierTypeOf(n ast.Node) string {
	if !b.hasRegclass() {
		return ""
	}
	switch n := StripParens(n).(type) {
	case *ast.TypeCast:
		return b.identifierType(n.TypeName)
	case *ast.FuncCall:
		return b.identifierCall(n)
	case *ast.ColumnRef:
		parts, _ := NameParts(n.Fields)
		if v, used := b.lookupVariable(parts); used > 0 && b.routine.typeOf(v).Of == catalog.Regclass {
			return "regclass"
		}
	}
	return ""
}

// identifier binds a cast to an identifier type, or its function if the object may be missing.
func (b *binder) identifier(typ string, arg ast.Node, missingOK bool, c *exprContext) (
	scalar, error,
) {
	s, err := b.bindExpr(arg, c)
	if err == nil {
		s, err = b.defaultToText(s)
	}
	if err != nil {
		return s, err
	}
	if k := s.typ().Kind; k != value.Text && (missingOK || !isInteger(k)) {
		return s, b.errorf(s.at, value.StateCannotCoerce, "cannot cast type %s to %s", s.typ(), typ)
	}
	text, err := b.castTo(s, textType, true)
	if err != nil {
		return s, err
	}
	return scalar{expr: b.lookUp(typ, text, missingOK, textType), at: s.at},
		b.checkRoutinePlace(s.at, typ, c)
}

func isInteger(k value.Kind) bool { return k >= value.Int2 && k <= value.Int8 }

// lookUp returns the call that finds an object by a text, and yields its name or else its id.
func (b *binder) lookUp(typ string, text expr.Expr, missingOK bool, result value.Type) expr.Expr {
	b.hasVolatile = true
	return routineCall(IdentifierRoutine, result, stringConst(typ), text, boolConst(missingOK))
}

// asID converts the operand s, which is written as n, if it is an identifier and other is a number.
func (b *binder) asID(s scalar, n ast.Node, other scalar) scalar {
	if s.typ().Kind == value.Text && isInteger(other.typ().Kind) {
		if typ := b.identifierTypeOf(n); typ != "" {
			return scalar{expr: b.lookUp(typ, s.expr, false, Int8Type), at: s.at}
		}
	}
	return s
}

// checkRegclassList rejects a regclass before IN, where PostgreSQL would look up the other names.
func (b *binder) checkRegclassList(e *ast.A_Expr) error {
	if e.Kind != ast.AEXPR_IN && e.Kind != ast.AEXPR_OP_ANY && e.Kind != ast.AEXPR_OP_ALL {
		return nil
	}
	if typ := b.identifierTypeOf(e.Lexpr); typ != "" {
		return b.unsupported(e.Location(), "comparing a "+typ+" with a list in a routine is",
			"Compare it with each 'name'::"+typ+", or test TG_TABLE_SCHEMA and TG_TABLE_NAME.")
	}
	return nil
}

// withoutRegclassCasts returns a call without the casts of its arguments to regclass, if it names a
// routine with such a parameter. That takes a text, whereas the cast of a session gives a number.
func (b *binder) withoutRegclassCasts(f *ast.FuncCall) *ast.FuncCall {
	args, found := slices.Clone(Items(f.Args)), false
	for i, arg := range args {
		if e, ok := arg.(*ast.TypeCast); ok && !b.hasRegclass() &&
			b.identifierType(e.TypeName) == "regclass" {
			args[i], found = e.Arg, true
		}
	}
	if !found || !b.callsRoutine(f, func(g *catalog.Function) bool {
		return g.IsRoutine() && slices.ContainsFunc(b.routineOf(g).Parameters,
			func(p catalog.Parameter) bool { return p.Of == catalog.Regclass })
	}) {
		return f
	}
	out := *f
	out.Args = ast.NewNodeList(args...)
	return &out
}
