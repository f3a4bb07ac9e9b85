package circuit

import (
	"fmt"
	"slices"
	"strings"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/state"
	"weir/stream/value"
)

// Node is one operator and the nodes that feed it.
type Node struct {
	Op operator.Operator
	In []int // numbers of earlier nodes; empty for sources and constants
	// Relation is the relation of a source, 0 for other nodes.
	Relation uint32
	// Repeats is the number of further copies of its input that the operator is charged for, because
	// its keys repeat a column.
	Repeats int64

	nested bool // see operator.Cost.Nested
}

// Circuit is a graph of operators. The last node is the output.
type Circuit struct {
	Nodes []Node
	// Frontiers are the operators that can ask for further passes in a step.
	Frontiers []*operator.Frontier
	// Checked makes every step check the contracts of edges; a breach is a broken invariant.
	Checked bool
	// Observe, if set, is told what each node puts out, in order, as it does.
	Observe func(node int, out operator.Delta)
	marks   [][]int64 // per node: the marks of its last output, when checked
	last    []int     // per node: the last one that reads it
	states  []state.Operator
	large   []bool // per node: see Weigh; nil if there is none
}

// A row that enters an operator with more than LargeState entries counts as LargeWork more rows of
// work: what it meets there may have to be read from a disk. Whether it has to differs between
// nodes, and so must not count.
const (
	LargeState = 10_000_000
	LargeWork  = 7
)

// Weigh notes which operators are large now; they count so until the next call.
func (c *Circuit) Weigh() {
	c.large = nil
	for i, n := range c.Nodes {
		if state.Entries(n.Op.States()) <= LargeState {
			continue
		}
		if c.large == nil {
			c.large = make([]bool, len(c.Nodes))
		}
		c.large[i] = true
	}
}

// New returns a circuit; checks are on in builds with expensive invariants.
func New(nodes []Node) *Circuit {
	last := make([]int, len(nodes))
	for i, n := range nodes {
		last[i] = len(nodes)
		for _, in := range n.In {
			invariant.Check(in < i, "circuit: node %d reads node %d", i, in)
			last[in] = i
			nodes[i].nested = nodes[i].nested || slices.ContainsFunc(nodes[in].Op.Types(),
				func(t value.Type) bool { return t.Kind >= value.JSONB })
		}
	}
	last[len(nodes)-1] = len(nodes)
	var states []state.Operator
	var frontiers []*operator.Frontier
	for _, n := range nodes {
		states = append(states, n.Op.States()...)
		if f, ok := n.Op.(*operator.Frontier); ok {
			frontiers = append(frontiers, f)
		}
	}
	return &Circuit{
		Nodes: nodes, Checked: invariant.Expensive, last: last, states: slices.Clip(states),
		Frontiers: frontiers,
	}
}

// AddState returns a further state, which belongs to no operator and is numbered after theirs.
func (c *Circuit) AddState() *state.Runs {
	s := new(state.Runs)
	c.states = append(c.states, s)
	return s
}

// Work counts the rows of one step.
type Work struct {
	In   int64 // left the sources
	Rows int64 // left any operator, sources included, and Large
	// Large is what rows count more because they entered large operators.
	Large int64
}

// Step runs every operator once, in order. source gives the delta of a relation in its row
// space.
func (c *Circuit) Step(
	ctx *operator.Context, source func(relation uint32) operator.Delta,
) (operator.Delta, Work) {
	var w Work
	inLarge := ctx.Cost.Large
	outs := make([]operator.Delta, len(c.Nodes))
	in := make([]operator.Delta, 0, 4)
	sizes := columnRefs(nil)
	if ctx.Watch != nil {
		sizes = columnRefs{}
	}
	for i, node := range c.Nodes {
		in = in[:0]
		if node.Relation != 0 {
			in = append(in, source(node.Relation))
		}
		for _, k := range node.In {
			in = append(in, outs[k])
		}
		large := c.large != nil && c.large[i] || inLarge && len(node.Op.States()) > 0
		if large {
			w.enterLarge(ctx, in)
		}
		ctx.Cost.Large = large && ctx.Metered()
		reserved := ctx.Reserved // of the recursion that this circuit is the body of
		outs[i] = node.step(ctx, in)
		ctx.Cost.Large = inLarge
		n := ctx.Left(outs[i].Rows)
		ctx.Reserved = reserved
		ctx.CountDuplicates(outs[i].Rows)
		if c.Observe != nil {
			c.Observe(i, outs[i])
		}
		w.Rows += n
		if node.Relation != 0 {
			w.In += n
		}
		if c.Checked {
			c.check(i, outs[i])
		}
		if sizes != nil {
			sizes.add(ctx, outs[i])
			ctx.CheckInterrupt()
		}
		for _, k := range node.In {
			if c.last[k] == i && outs[k].Rows != nil { // nobody else reads it
				if sizes != nil {
					sizes.drop(ctx, outs[k])
				}
				outs[k] = operator.Delta{}
			}
		}
	}
	if inLarge { // the output returns to the recursion
		w.enterLarge(ctx, outs[len(outs)-1:])
	}
	return outs[len(outs)-1], w
}

// NodeWork is the work of running one operator in a metered step, whatever its input.
const NodeWork = 4

// step runs the operator, and charges a metered step for its bytes. An operator computes each of
// its columns for each row that comes in, even if few rows come out, so that is the least it costs.
func (n Node) step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	if !ctx.Metered() {
		return n.Op.Step(ctx, in)
	}
	var rows, size int64
	if n.Relation == 0 { // a source reads only some columns of its input
		for _, d := range in {
			rows, size = rows+int64(d.Len()), size+d.Rows.MeteredBytes()
		}
	}
	types := n.Op.Types()
	least := rows * batch.FixedBytes(types)
	stateful := len(n.Op.States()) > 0
	if ctx.Reserve(max(size, least)); rows > 0 && stateful {
		ctx.Afford(operator.EntryWork * rows) // it is charged only once it has written them
		for _, d := range in {
			ctx.Parse(d.Rows, 1+n.Repeats)
		}
	}
	if n.Repeats > 0 {
		ctx.Reserve(n.Repeats * size)
		ctx.Charge(0, batch.StoredByteWeight*n.Repeats*size)
	}
	ctx.Cost.Nested = n.nested
	work, bytes := ctx.Done+ctx.Cost.Work, ctx.Cost.Bytes
	out := n.Op.Step(ctx, in)
	if stateful {
		ctx.Reread(out.Rows)
		ctx.Cost.MinBytes = max(ctx.Cost.MinBytes, size)
	}
	size = max(least, out.Rows.MeteredBytes())
	ctx.Reserve(size)
	ctx.Charge(NodeWork+int64(len(types)/2), size)
	chargeMinimum(ctx, ctx.Done+ctx.Cost.Work-work+int64(out.Len()), ctx.Cost.Bytes-bytes)
	return out
}

// chargeMinimum raises the charges of an operator, which are given, to its minimum.
func chargeMinimum(ctx *operator.Context, work, bytes int64) {
	c := &ctx.Cost
	work, bytes = max(0, c.MinWork-work), max(0, c.MinBytes-bytes)
	c.MinWork, c.MinBytes = 0, 0
	ctx.Charge(work, bytes)
}

// Timed reports whether time alone can ever move rows of an operator.
func (c *Circuit) Timed() bool {
	return slices.ContainsFunc(c.Nodes, func(n Node) bool {
		_, ok := n.Op.(operator.Timed)
		return ok
	})
}

// enterLarge counts rows that enter a large operator, before it takes the time.
func (w *Work) enterLarge(ctx *operator.Context, in []operator.Delta) {
	for _, d := range in {
		n := LargeWork * int64(d.Len())
		ctx.Afford(n)
		ctx.Done, w.Rows, w.Large = ctx.Done+n, w.Rows+n, w.Large+n
	}
}

// Due reports whether time alone, now that it is now, moves rows of an operator.
func (c *Circuit) Due(now int64) bool {
	for _, n := range c.Nodes {
		if t, ok := n.Op.(operator.Timed); ok && t.Due(now) {
			return true
		}
	}
	return false
}

// check asserts the contract of node i's output edge.
func (c *Circuit) check(i int, d operator.Delta) {
	types := c.Nodes[i].Op.Types()
	if d.Rows != nil {
		d.Rows.Check()
		invariant.Check(d.Rows.Len > 0 && len(d.Rows.Cols) == len(types),
			"circuit: node %d gives %d rows of %d columns", i, d.Rows.Len, len(d.Rows.Cols))
		for k, col := range d.Rows.Cols {
			invariant.Check(col.Type == types[k], "circuit: column %d of node %d is %v, not %v",
				k, i, col.Type, types[k])
		}
	}
	if c.marks == nil {
		c.marks = make([][]int64, len(c.Nodes))
	}
	if d.Marks == nil {
		return
	}
	for k, last := range c.marks[i] {
		invariant.Check(d.Marks[k] >= last, "circuit: mark %d of node %d moved back", k, i)
	}
	c.marks[i] = d.Marks
}

// Types are the column types of the output.
func (c *Circuit) Types() []value.Type { return c.Nodes[len(c.Nodes)-1].Op.Types() }

// States are the states of all operators, in a fixed order. The slice must not be changed.
func (c *Circuit) States() []state.Operator { return c.states }

// Accept makes the writes since the last Accept final.
func (c *Circuit) Accept() {
	for _, s := range c.States() {
		s.Accept()
	}
}

// Discard drops the writes since the last Accept.
func (c *Circuit) Discard() {
	for _, s := range c.States() {
		s.Discard()
	}
	c.marks = nil
}

// String draws the circuit as text, one node a line.
func (c *Circuit) String() string {
	var b strings.Builder
	for i, n := range c.Nodes {
		fmt.Fprintf(&b, "%d %s", i, n.label())
		for _, in := range n.In {
			fmt.Fprintf(&b, " <- %d", in)
		}
		b.WriteByte('\n')
	}
	return b.String()
}

func (n Node) label() string {
	if n.Relation != 0 {
		return fmt.Sprintf("%s %d", n.Op.Name(), n.Relation)
	}
	return n.Op.Name()
}
