package plan

import (
	"errors"
	"fmt"

	"weir/internal/canon"
	"weir/stream/expr"
)

// Once marks a subquery with volatile functions that a statement must evaluate only once: all nodes
// with the same Number return the same rows. Rewrite rules move nothing into or out of it. The
// engine replaces it with its rows before running the plan.
type Once struct {
	Input  Node
	Number int
}

// Schema implements Node.
func (n *Once) Schema() []Field { return n.Input.Schema() }

// Children implements Node.
func (n *Once) Children() []Node { return []Node{n.Input} }

// With implements Node.
func (n *Once) With(in []Node) Node { return &Once{Input: in[0], Number: n.Number} }

// Scalars implements Node.
func (n *Once) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Once) WithScalars([]expr.Expr) Node { return n }

func (n *Once) props(in []Props) Props { return in[0] }

func (n *Once) check() error {
	if n.Number < 1 {
		return errors.New("subquery without a number")
	}
	return nil
}

func (n *Once) describe() string { return fmt.Sprintf("Once %d", n.Number) }

func (n *Once) encode(b []byte) []byte {
	return canon.AppendUvarint(append(b, tagOnce), uint64(n.Number))
}

func (r *reader) once(depth int) Node {
	n := &Once{Number: r.col()}
	n.Input = r.node(depth + 1)
	return n
}
