package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

var fallbackNames = []string{
	"int2send", "int4send", "int8send", "uuid_send", "hashtext", "hashtextextended",
}

// callsFallback reports whether name is a function of PostgreSQL that earlier releases lacked. A
// user may have defined it meanwhile, and then keeps calling that.
func (b *binder) callsFallback(name string) bool {
	return slices.Contains(fallbackNames, name) && b.rules.Supports(feature.Routines) &&
		!b.userDefined(name)
}

func (b *binder) fallbackCall(at int, name string, list []ast.Node, c *exprContext) (
	scalar, error,
) {
	args := make([]scalar, len(list))
	for i, n := range list {
		var err error
		if args[i], err = b.bindExpr(n, c); err != nil {
			return scalar{}, err
		}
	}
	b.Pay(resolveTicks + len(args))
	id, casts, result, err := library.ResolveVariant(fn.FallbackVariant, name, typesOf(args))
	return b.makeCall(at, args, id, casts, result, err)
}

// bitsCast binds text::bit(n)::bigint and ::integer, the idiom that parses hexadecimal digits.
// There are no bit strings otherwise. ok is false for any other cast.
func (b *binder) bitsCast(e *ast.TypeCast, c *exprContext) (_ scalar, ok bool, _ error) {
	inner, ok := b.bare(e.Arg).(*ast.TypeCast)
	if !ok || !b.rules.Supports(feature.Routines) || LastPart(inner.TypeName.Names) != "bit" ||
		inUserSchema(inner.TypeName.Names) || HasItems(inner.TypeName.ArrayBounds) ||
		len(Items(inner.TypeName.Typmods)) != 1 {
		return scalar{}, false, nil
	}
	t, err := b.typeName(e.TypeName)
	if err != nil || t.Kind != value.Int4 && t.Kind != value.Int8 {
		return scalar{}, false, nil
	}
	s, err := b.fallbackCall(e.Location(), "bits",
		[]ast.Node{inner.Arg, inner.TypeName.Typmods.Items[0]}, c)
	if err != nil {
		return s, true, err
	}
	call, _ := s.expr.(*expr.Call)
	if call == nil {
		return scalar{}, false, nil
	}
	n, _ := b.constantOf(call.Args[1])
	if n.I < 1 || n.I > 64 || n.I > 32 && t.Kind == value.Int4 {
		return s, true, b.errorf(e.Location(), value.StateOutOfRange, "%s out of range", t)
	}
	if t.Kind == value.Int4 { // the first of 32 bits is the sign
		shift := scalar{expr: expr.Const{D: value.NewInt4(32), T: t}}
		for _, op := range []string{"<<", ">>"} {
			if s, err = b.apply(s.at, op, s, shift); err != nil {
				return s, true, err
			}
		}
	}
	s.expr, err = b.castTo(s, t, true)
	return s, true, err
}
