package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// In a routine, a regclass is the text that PostgreSQL would print for it. Equal relations have
// equal texts, and the uses that need its number fail for their types.

// RegclassRoutine is the id of the built-in routine that takes whether the relation may be missing,
// and its name or id as a text.
const RegclassRoutine = 103

// RegclassText returns the text for a name in a schema. visible is set if the search path finds it.
func RegclassText(cat *catalog.Catalog, schema uint32, name string, visible bool) string {
	if visible {
		return texts.QuoteIdent(name)
	}
	return texts.QuoteIdent(cat.SchemaName(schema)) + "." + texts.QuoteIdent(name)
}

// hasRegclass reports whether the text being bound is that of a routine which validators run.
func (b *binder) hasRegclass() bool {
	return b.rules.Supports(feature.RegclassInRoutines) && b.seesVariables() &&
		b.routine.references == nil
}

// regclassOperand returns the operand of a cast to regclass in a routine, or nil.
func (b *binder) regclassOperand(n ast.Node) ast.Node {
	if e, ok := StripParens(n).(*ast.TypeCast); ok && b.hasRegclass() &&
		LastPart(e.TypeName.Names) == "regclass" && !inUserSchema(e.TypeName.Names) &&
		!HasItems(e.TypeName.ArrayBounds) && b.catalog.TypeNamed("regclass") == nil {
		return e.Arg
	}
	return nil
}

// regclass binds a cast to regclass, or a call of to_regclass if the relation may be missing.
func (b *binder) regclass(arg ast.Node, missingOK bool, c *exprContext) (scalar, error) {
	s, err := b.bindExpr(arg, c)
	if err == nil {
		s, err = b.defaultToText(s)
	}
	if err != nil {
		return s, err
	}
	if k := s.typ().Kind; k != value.Text && (missingOK || k < value.Int2 || k > value.Int8) {
		return s, b.errorf(s.at, value.StateCannotCoerce, "cannot cast type %s to regclass", s.typ())
	}
	text, err := b.castTo(s, textType, true)
	if err != nil {
		return s, err
	}
	b.hasVolatile = true
	return scalar{expr: routineCall(RegclassRoutine, textType, boolConst(missingOK), text), at: s.at},
		b.checkRoutinePlace(s.at, "regclass", c)
}

// checkRegclassList rejects a regclass before IN, where PostgreSQL would look up the other names.
func (b *binder) checkRegclassList(e *ast.A_Expr) error {
	if e.Kind != ast.AEXPR_IN && e.Kind != ast.AEXPR_OP_ANY && e.Kind != ast.AEXPR_OP_ALL ||
		b.regclassOperand(e.Lexpr) == nil {
		return nil
	}
	return b.unsupported(e.Location(), "comparing a regclass with a list in a routine is",
		"Compare it with each 'name'::regclass, or test TG_TABLE_SCHEMA and TG_TABLE_NAME.")
}
