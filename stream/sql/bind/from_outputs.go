package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// ordinal interprets an integer literal as a position in the select list, and returns the 0-based
// index. The boolean result is false if n is not a literal.
func (b *binder) ordinal(n ast.Node, outs int, clause string) (int, bool, error) {
	k, ok := n.(*ast.A_Const)
	if !ok {
		return 0, false, nil
	}
	v, ok := k.Val.(*ast.Integer)
	if !ok || k.Isnull {
		return 0, false, b.errorf(n.Location(), stateSyntax, "non-integer constant in %s", clause)
	}
	if v.IVal < 1 || int(v.IVal) > outs {
		return 0, false, b.errorf(n.Location(), stateBadReference,
			"%s position %d is not in select list", clause, v.IVal)
	}
	return int(v.IVal) - 1, true, nil
}

// outputNamed returns the index of the output column with the given name, or -1. Several matches
// are ambiguous unless their expressions are equal.
func (b *binder) outputNamed(
	outs []scalar, names []string, name string, at int, clause string,
) (int, error) {
	b.PaySearch(len(names))
	found := -1
	for i, n := range names {
		if n != name {
			continue
		}
		if found >= 0 && !b.equal(outs[i].expr, outs[found].expr) {
			return 0, b.errorf(at, stateAmbiguousColumn, "%s %q is ambiguous", clause,
				strings.TrimSpace(name))
		}
		if found < 0 {
			found = i
		}
	}
	return found, nil
}
