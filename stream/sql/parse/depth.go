package parse

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// MaxTreeDepth is the maximum depth of a syntax tree, in nodes from the statement to a leaf.
// Exceeding it is SQLSTATE 54001. A chain of AND or OR counts as one level. checkNesting rejects
// nearly all deeper statements before the grammar runs, but it sees only tokens, and a keyword can
// also be a name.
const MaxTreeDepth = 1000

// tooDeep flattens the chains of AND and of OR in a tree, which the grammar nests to the left, and
// reports whether the tree is then deeper than MaxTreeDepth. It is iterative, so it is safe on
// trees of any depth.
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

// Operands returns the operands of a chain of ANDs or of ORs, from left to right.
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

// checkDepth enforces MaxTreeDepth if planning is metered. Otherwise only MaxTokens limits the
// depth.
func (c *cutter) checkDepth(tree ast.Node, toks []token) error {
	if !c.meter.On() || len(toks) < shallowTokens || !tooDeep(tree) {
		return nil
	}
	return &Error{
		SQLState: stateTooComplex, Position: position(c.source, toks[0].start),
		Message: fmt.Sprintf("the syntax tree of the statement is deeper than %d levels", MaxTreeDepth),
	}
}

// shallowTokens is a token count below which a tree cannot reach MaxTreeDepth.
const shallowTokens = MaxTreeDepth / 8
