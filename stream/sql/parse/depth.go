package parse

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// MaxTreeDepth bounds the depth of a syntax tree, in nodes from the statement to a leaf; else
// 54001. Operands of AND and OR are on one level. checkNesting refuses nearly all deeper statements
// before the grammar runs, but it goes by tokens, and a keyword can also be a name.
const MaxTreeDepth = 1000

// tooDeep flattens the chains of AND and of OR in a tree, which the grammar nests to the left, and
// reports whether the tree is then deeper than MaxTreeDepth. It does not recurse.
func tooDeep(tree ast.Node) bool {
	level, next := []ast.Node{tree}, []ast.Node(nil)
	for depth := 1; len(level) > 0; depth++ {
		if depth > MaxTreeDepth {
			return true
		}
		for _, n := range level {
			if e, ok := n.(*ast.BoolExpr); ok && e.Boolop != ast.NOT_EXPR {
				e.Args.Items = Operands(e)
			}
			next = appendChildren(next, n)
		}
		level, next = next, level[:0]
	}
	return false
}

// Operands returns the operands of a chain of one of AND and OR, left to right.
func Operands(e *ast.BoolExpr) (out []ast.Node) {
	for stack := []ast.Node{e}; len(stack) > 0; {
		n := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if sub, ok := n.(*ast.BoolExpr); ok && sub.Boolop == e.Boolop {
			stack = append(stack, sub.Args.Items...)
		} else {
			out = append(out, n)
		}
	}
	slices.Reverse(out)
	return out
}

// checkDepth holds where planning is metered. Elsewhere MaxTokens alone bounds the depth.
func (c *cutter) checkDepth(tree ast.Node, toks []token) error {
	if !c.meter.On() || len(toks) < shallowTokens || !tooDeep(tree) {
		return nil
	}
	return &Error{
		SQLState: stateTooComplex, Position: position(c.source, toks[0].start),
		Message: fmt.Sprintf("the syntax tree of the statement is deeper than %d levels", MaxTreeDepth),
	}
}

// shallowTokens is a number of tokens that cannot make a tree of MaxTreeDepth.
const shallowTokens = MaxTreeDepth / 8
