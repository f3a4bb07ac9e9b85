package compile

import (
	"weir/stream/operator"
	"weir/stream/plan"
)

// Stub replaces the input of a plan.Project with Separate by a source.
type Stub struct {
	Op       int // the number of the Project
	Relation uint32
}

// Span is the range of circuit nodes that were built for a subtree. The last one is its output.
type Span struct{ First, End int }

// Locate returns the span of the subtree with a given number in the circuit of a view. The subtree
// must share no operators with the rest of the plan.
func Locate(root plan.Node, codec uint32, former bool, op int) Span {
	spans := map[int]Span{}
	_, _ = view(root, codec, former, compiler{spans: spans}) // the view is running, so it compiles
	return spans[op]
}

// WithStub is View for a successor that has yet to inherit a subtree. The other operators keep
// their numbers, under which their failed rows are recorded.
func WithStub(root plan.Node, codec uint32, former bool, stub Stub) (*Program, error) {
	return view(root, codec, former, compiler{stub: stub})
}

// projected builds the input of a projection.
func (c *compiler) projected(op int, n *plan.Project) (built, error) {
	switch {
	case !n.Separate:
		return c.node(n.Input)
	case op == c.stub.Op:
		types, columns := plan.Types(n.Input.Schema()), make([]int, plan.Width(n.Input))
		for i := range columns {
			columns[i] = i
		}
		c.op += plan.Size(n.Input)
		source := operator.NewSource(columns, types)
		return c.add(source, c.stub.Relation, plan.Derive(n.Input).Frozen), nil
	}
	defer func(outside map[int]built) { c.shared = outside }(c.shared)
	c.shared = map[int]built{}
	return c.node(n.Input)
}
