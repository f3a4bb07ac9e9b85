package compile

import (
	"weir/stream/circuit"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/operator/join"
)

// Partwise reports whether a circuit of Once may take any one of its relations in several steps,
// with all rows of the others in each. Its outputs then add up to the answer.
//
// That is so if one aggregate sums up what filters, projections and inner joins make of relations
// that are read once each. The aggregate must keep no more than a row for each group: else each
// step would read whole groups again.
func (p *Program) Partwise() bool {
	nodes := p.Circuit.Nodes
	n := nodes[len(nodes)-1]
	for rowwise(n) {
		n = nodes[n.In[0]]
	}
	a, ok := n.Op.(*group.Aggregate)
	return ok && len(a.States()) == 1 && linear(nodes, n.In[0], map[uint32]bool{})
}

func rowwise(n circuit.Node) bool {
	switch n.Op.(type) {
	case *operator.Filter, *operator.Project:
		return true
	}
	return false
}

// linear reports whether a node keeps nothing, and reads no relation that was seen.
func linear(nodes []circuit.Node, at int, seen map[uint32]bool) bool {
	n := nodes[at]
	if _, ok := n.Op.(*operator.Source); ok && !seen[n.Relation] {
		seen[n.Relation] = true
		return true
	}
	if _, ok := n.Op.(*join.Once); ok {
		return linear(nodes, n.In[0], seen) && linear(nodes, n.In[1], seen)
	}
	return rowwise(n) && linear(nodes, n.In[0], seen)
}
