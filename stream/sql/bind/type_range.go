package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// The names of the range types were free in earlier releases, so a user's type or function of such
// a name takes precedence.

// rangeKind returns the range or multirange kind with the given name, if the protocol version has
// one.
func (b *binder) rangeKind(name string) (value.Kind, bool) {
	k, _ := value.KindByName(name)
	return k, k.Ranged() && b.rules.Supports(feature.Ranges)
}

// rangeCall binds a call that has the name of a range type but does not call its constructor. ok is
// false for any other call.
func (b *binder) rangeCall(f *ast.FuncCall, name string, c *exprContext) (
	s scalar, ok bool, err error,
) {
	if _, ok := b.rangeKind(name); !ok {
		return s, false, nil
	}
	if len(f.Funcname.Items) == 1 && b.namesUserFunction(name) {
		s, err = b.userFunctionCall(f, b.catalog, "", c)
		return s, true, err
	}
	args := Items(f.Args)
	if len(args) != 1 {
		return s, false, nil
	}
	if _, literal := args[0].(*ast.A_Const); !literal {
		return s, false, nil
	}
	to := &ast.TypeName{Names: ast.NewNodeList(ast.NewString("pg_catalog"), ast.NewString(name))}
	s, err = b.bindExpr(ast.NewTypeCast(args[0], to, f.Location()), c)
	return s, true, err
}

// aggregatesRanges reports whether name is one of the aggregates of ranges.
func aggregatesRanges(name string) bool {
	return name == aggregates.RangeAgg.String() || name == aggregates.RangeIntersectAgg.String()
}
