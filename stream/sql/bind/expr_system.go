package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/value"
)

// A session's queries may be bound against a catalog that includes system relations and functions
// (catalog.WithSystem). The types that only such a catalog has, such as oid, name and regclass, are
// implemented as functions of the same name, and their values are integers or text.

// systemCast binds a cast to a system type such as regclass. ok is false for casts to other types.
func (b *binder) systemCast(e *ast.TypeCast, c *exprContext) (s scalar, ok bool, err error) {
	name := LastPart(e.TypeName.Names)
	if _, plain := typeKinds[name]; plain || HasItems(e.TypeName.ArrayBounds) ||
		len(b.catalog.SystemFunctions(name)) == 0 {
		return scalar{}, false, nil
	}
	if inner, twice := e.Arg.(*ast.TypeCast); twice && LastPart(inner.TypeName.Names) == name {
		s, err = b.typeCast(inner, c)
		return s, true, err
	}
	if mods, _ := b.typmods(e.TypeName); name == "bpchar" && !slices.Equal(mods, []int64{1}) {
		return scalar{}, false, nil // only CHAR, which has length 1, is a system type
	}
	if s, err = b.bindExpr(e.Arg, c); err != nil {
		return scalar{}, true, err
	}
	if k, isConst := s.expr.(expr.Const); name == "regclass" && isConst && s.untyped() &&
		strings.Trim(k.D.S, "0123456789") != "" { // the function handles NULL and numeric IDs
		r := b.relationFromText(k.D.S)
		if r == nil {
			return s, true, b.errorf(e.Location(), stateNoTable, "relation %q does not exist", k.D.S)
		}
		if !r.Beside() { // the function maps system relations to PostgreSQL's OIDs
			return scalar{
				expr: expr.Const{D: value.NewInt8(int64(r.ID)), T: Int8Type}, at: e.Location(),
			}, true, nil
		}
	}
	s, err = b.userCall(e.Location(), name, []scalar{s}, c)
	return s, true, err
}

// systemArrayType replaces an array of a system type with bigint[] for OID types, and with text[]
// otherwise.
func (b *binder) systemArrayType(t *ast.TypeName) *ast.TypeName {
	name := LastPart(t.Names)
	if !HasItems(t.ArrayBounds) || HasItems(t.Typmods) ||
		len(b.catalog.SystemFunctions(name)) == 0 {
		return t
	}
	to := "text"
	if name == "oid" || name == "regclass" {
		to = "int8"
	}
	out := *t
	out.Names = ast.NewNodeList(ast.NewString(to))
	return &out
}
