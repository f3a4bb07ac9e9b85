package circuit

import (
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/value"
)

// Scratch lists the buffers that the operators keep between steps, without those of their states.
func (c *Circuit) Scratch() (all []operator.Scratch) {
	for _, n := range c.Nodes {
		switch op := n.Op.(type) {
		case operator.Scratch:
			all = append(all, op)
		case *operator.Recursive:
			all = append(all, op.Scratch()...)
		}
	}
	return all
}

// columnRefs counts references to the columns in flight between operators, to account for their
// memory in a step that has a memory limit. A column that several operators have emitted is counted
// once.
type columnRefs map[*value.Vec]int

func (h columnRefs) add(ctx *operator.Context, d operator.Delta) {
	if d.Rows == nil {
		return
	}
	for _, c := range d.Rows.Cols {
		if h[c]++; h[c] == 1 {
			ctx.Held += batch.Bytes(c)
		}
	}
}

func (h columnRefs) drop(ctx *operator.Context, d operator.Delta) {
	if d.Rows == nil {
		return
	}
	for _, c := range d.Rows.Cols {
		if h[c]--; h[c] == 0 {
			ctx.Held -= batch.Bytes(c)
			delete(h, c)
		}
	}
}
