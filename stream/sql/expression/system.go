package expression

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// A session's queries may be bound against a catalog that includes system relations and functions
// (catalog.WithSystem). The types that only such a catalog has, such as oid, name and regclass, are
// implemented as functions of the same name, and their values are integers or text.

// systemCast binds a cast to a system type such as regclass. ok is false for casts to other types.
func (b *Binder) systemCast(e *ast.TypeCast, c *Context) (s scope.Scalar, ok bool, err error) {
	name := scope.LastPart(e.TypeName.Names)
	if _, plain := scope.TypeKinds[name]; plain || scope.HasItems(e.TypeName.ArrayBounds) ||
		len(b.Catalog.SystemFunctions(name)) == 0 {
		return scope.Scalar{}, false, nil
	}
	if inner, twice := e.Arg.(*ast.TypeCast); twice && scope.LastPart(inner.TypeName.Names) == name {
		s, err = b.typeCast(inner, c)
		return s, true, err
	}
	if mods, _ := b.Typmods(e.TypeName); name == "bpchar" && !slices.Equal(mods, []int64{1}) {
		return scope.Scalar{}, false, nil // only CHAR, which has length 1, is a system type
	}
	if s, err = b.Expr(e.Arg, c); err != nil {
		return scope.Scalar{}, true, err
	}
	if k, isConst := s.Expr.(expr.Const); name == "regclass" && isConst && s.Untyped() &&
		strings.Trim(k.D.S, "0123456789") != "" { // the function handles NULL and numeric IDs
		r := b.RelationFromText(k.D.S)
		if r == nil {
			return s, true, b.Errorf(e.Location(), scope.StateNoTable, "relation %q does not exist", k.D.S)
		}
		if !r.Beside() { // the function maps system relations to PostgreSQL's OIDs
			return scope.Scalar{
				Expr: expr.Const{D: value.NewInt8(int64(r.ID)), T: scope.Int8Type}, At: e.Location(),
			}, true, nil
		}
	}
	s, err = b.Functions.UserCall(e.Location(), name, []scope.Scalar{s}, c)
	return s, true, err
}

// systemArrayType replaces an array of a system type with bigint[] for OID types, and with text[]
// otherwise.
func (b *Binder) systemArrayType(t *ast.TypeName) *ast.TypeName {
	name := scope.LastPart(t.Names)
	if !scope.HasItems(t.ArrayBounds) || scope.HasItems(t.Typmods) ||
		len(b.Catalog.SystemFunctions(name)) == 0 {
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
