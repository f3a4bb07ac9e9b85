package compile

import (
	"weir/stream/circuit"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/operator/join"
)

// Chunkable reports whether a one-shot circuit, built by Once, supports chunked execution: any one
// of its relations may be fed in several steps, each with all rows of the other relations, and the
// outputs of the steps add up to the result.
//
// This holds if the plan is a single aggregate over filters, projections and inner joins that read
// each relation once. The aggregate must store at most one entry per group, since otherwise every
// step would reread entire groups.
func (p *Program) Chunkable() bool {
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

// linear reports whether the subtree at the given node is stateless and reads no relation in seen.
// It adds the relations that it reads to seen.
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
