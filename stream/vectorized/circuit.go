package vectorized

import (
	"math"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/circuit"
	"weir/stream/compile"
	"weir/stream/engine"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// This file runs the nodes that only circuits implement.

const (
	// circuitOverhead is the memory that a circuit takes for each byte of its input, and
	// circuitRowBytes the size that a row counts in addition to its values.
	circuitOverhead = 8
	circuitRowBytes = 16
	// circuitBytes is the input above which partitions are faster than one circuit.
	circuitBytes = 4 << 20
)

// fragment is a node whose inputs have been replaced by scans of the relations 1, 2 and so on.
type fragment struct {
	node   plan.Node
	inputs []plan.Node
}

// cut detaches a node from its inputs. The recursive term of a Recursive stays in the fragment.
func (f *fragment) cut(n plan.Node) plan.Node {
	children := slices.Clone(n.Children())
	for i, child := range children {
		if !plan.Closed(child) {
			children[i] = f.cut(child)
			continue
		}
		f.inputs = append(f.inputs, child)
		scan := &plan.Scan{Relation: uint32(len(f.inputs)), Fields: child.Schema(), AppendOnly: true}
		scan.Columns = allColumns(child)
		children[i] = scan
	}
	return n.With(children)
}

func fragmentOf(n plan.Node) *fragment {
	f := &fragment{}
	f.node = f.cut(n)
	return f
}

func allColumns(n plan.Node) []int {
	cols := make([]int, plan.Width(n))
	for i := range cols {
		cols[i] = i
	}
	return cols
}

func (f *fragment) compile() *circuit.Circuit {
	prog, err := compile.Once(f.node)
	must(err)
	return prog.Circuit
}

// step runs a circuit once over some rows of each input, and returns its output.
func step(w *worker, c *circuit.Circuit, in []*batch.Batch) *batch.Batch {
	ctx, held, most := w.ctx, w.ctx.Held, w.ctx.MaxRows
	for _, b := range in {
		if b != nil && most > 0 { // the limit is for operators that multiply rows
			ctx.MaxRows += 2 * ctx.Count(b)
		}
	}
	out, _ := c.Step(ctx, func(id uint32) operator.Delta {
		return operator.Delta{Rows: operator.RowsOrNil(in[id-1])}
	})
	ctx.Held, ctx.Bytes, ctx.MaxRows, ctx.LeftOut = held, 0, most, nil
	failOnErrors(w)
	if out.Rows != nil && slices.ContainsFunc(out.Rows.Weights, func(w int64) bool { return w < 0 }) {
		return out.Rows.Consolidate()
	}
	return out.Rows
}

func failOnErrors(w *worker) {
	if errs := w.ctx.Errors.Rows(); errs != nil {
		if err := engine.FirstError(errs.Consolidate()); err != nil {
			must(w.ctx.Errors.Explain(err))
		}
		w.ctx.Errors = operator.NewErrors()
	}
}

// linear runs a node that treats each row separately, one chunk at a time.
func (x *execution) linear(n plan.Node, out *stage) {
	f := fragmentOf(n)
	for i, input := range f.inputs {
		x.produce(input, nil, x.stage(func(w *worker) consumer {
			c, in, next := f.compile(), make([]*batch.Batch, len(f.inputs)), out.on(w)
			if flatten, ok := c.Nodes[len(c.Nodes)-1].Op.(*operator.Flatten); ok {
				if node, ok := n.(*plan.Flatten); ok {
					flatten.Read = x.read[node]
				}
				return func(rows *chunk) { x.expand(w, flatten, rows, next) }
			}
			// A hopping window can repeat each row thousands of times.
			some, perStep := &selection{}, 1
			run := func(rows *chunk) {
				in[i] = rows.batch()
				made := step(w, c, in)
				c.Discard()
				if perStep = min(8*perStep, chunkRows); made != nil {
					perStep = min(perStep, max(16*chunkRows*rows.n/made.Len, 1))
				}
				x.push(made, next)
			}
			return func(rows *chunk) {
				for lo := 0; lo < rows.n; {
					sel := identity[lo:min(lo+perStep, rows.n)]
					some.visit(rows, sel, run)
					lo += len(sel)
				}
			}
		}))
	}
}

// expand calls set-returning functions, without holding all their rows.
func (x *execution) expand(w *worker, f *operator.Flatten, c *chunk, next consumer) {
	run := func(in *batch.Batch, next consumer) {
		f.Expand(w.ctx, in, func(b *batch.Batch) bool {
			failOnErrors(w)
			x.check()
			x.push(b, next)
			return true
		})
		failOnErrors(w)
	}
	in, read, width := c.batch(), f.Read, 0
	for i, col := range c.cols {
		if read == nil || read[i] {
			width += col.longest()
		}
	}
	if width < longValue {
		run(in, next)
		return
	}
	// Copying a long array for each of its subscripts would take quadratic time.
	f.Read = make([]bool, len(c.cols))
	defer func(outer int) { f.Read, w.repeated = read, w.repeated[:outer] }(len(w.repeated))
	for i, outer := 0, w.repeated; i < in.Len; i++ {
		row := in.Slice(i, i+1)
		w.repeated = append(outer, row.Cols...)
		run(row, beside(row.Cols, rowsWithin(width), next))
	}
}

// longValue is the size from which a row is not copied for each row of its functions.
const longValue = 1 << 10

// beside returns a consumer that replaces the leading columns by those of one row, and passes on at
// most step rows at a time.
func beside(row []*value.Vec, step int, next consumer) consumer {
	var some selection
	var out chunk
	emit := func(c *chunk) {
		out.set(row, c.n, zeros[:c.n])
		out.cols = append(out.cols, c.cols[len(row):]...)
		next(&out)
	}
	return func(c *chunk) {
		for sel := range slices.Chunk(identity[:c.n], step) {
			some.visit(c, sel, emit)
		}
	}
}

// partitionKeys returns, for each input of a node, the columns in which rows must be equal to
// affect one another.
func partitionKeys(n plan.Node) [][]int {
	switch n := n.(type) {
	case *plan.Aggregate:
		return [][]int{n.GroupBy}
	case *plan.Over:
		return [][]int{n.PartitionBy}
	case *plan.TopN:
		return [][]int{n.PartitionBy}
	case *plan.Match:
		return [][]int{n.PartitionBy}
	case *plan.Session:
		return [][]int{n.PartitionBy, n.PartitionBy}
	case *plan.Join:
		return [][]int{n.LeftKeys, n.RightKeys}
	case *plan.Asof:
		return [][]int{n.LeftKeys, n.RightKeys}
	case *plan.SetOp:
		return [][]int{allColumns(n), allColumns(n)}
	}
	return [][]int{nil}
}

// partitioned runs a node in a circuit. Large inputs are divided by key, with one circuit for each
// partition.
func (x *execution) partitioned(n plan.Node, out *stage) {
	f, keys := fragmentOf(n), partitionKeys(n)
	in := make([]*spool, len(f.inputs))
	for i, input := range f.inputs {
		in[i] = x.materialize(input, nil)
		defer in[i].close()
	}
	if len(keys[0]) == 0 || x.fitsCircuit(in) {
		x.runCircuit(x.worker(0), f, in, out)
		return
	}
	parts := make([]*partitions, len(in))
	for i, s := range in {
		parts[i] = x.partitionSpool(s, keys[i])
		defer parts[i].close()
	}
	x.each(fanout, func(w *worker, i int) {
		x.runPartition(w, f, keys, partitionOfEach(parts, i), 1, out)
	})
}

// partitionOfEach returns partition i of each input.
func partitionOfEach(parts []*partitions, i int) (in []*spool) {
	for _, p := range parts {
		in = append(in, p.parts[i])
	}
	return in
}

func totalOf(in []*spool) (rows, bytes int64) {
	for _, s := range in {
		rows, bytes = rows+s.rows, bytes+s.bytes+circuitRowBytes*s.rows
	}
	return rows, bytes
}

func (x *execution) fitsCircuit(in []*spool) bool {
	_, bytes := totalOf(in)
	return bytes <= min(circuitBytes, x.available(0)/int64(circuitOverhead*len(x.workers)))
}

func (x *execution) runPartition(
	w *worker, f *fragment, keys [][]int, in []*spool, level int, out *stage,
) {
	rows, _ := totalOf(in)
	if rows == 0 {
		return
	}
	if rows <= fanout || level >= maxLevel || x.fitsCircuit(in) {
		x.runCircuit(w, f, in, out)
		return
	}
	parts := make([]*partitions, len(in))
	for i, s := range in {
		parts[i] = x.partition(s, keys[i], level)
		defer parts[i].close()
	}
	for i := range fanout {
		next, part := level+1, partitionOfEach(parts, i)
		if n, _ := totalOf(part); n > rows/2 { // one key is too frequent to be divided
			next = maxLevel
		}
		x.runPartition(w, f, keys, part, next, out)
	}
}

// runCircuit runs a fragment over all rows of some spools, and empties them.
func (x *execution) runCircuit(w *worker, f *fragment, in []*spool, out *stage) {
	memory := account{x: x}
	defer memory.set(0)
	_, bytes := totalOf(in)
	memory.set(2 * bytes) // the circuit reports its state only when it has been built
	x.check()
	rows := make([]*batch.Batch, len(in))
	for i, s := range in {
		rows[i] = s.concat(0, len(s.blocks))
	}
	made := step(w, f.compile(), rows)
	if memory.set(0); made != nil {
		memory.set(made.Size())
		w.ctx.CheckInterrupt()
		x.push(made, out.on(w))
	}
}

func usesWatermarks(p plan.Node) (found bool) {
	plan.Walk(p, func(n plan.Node) {
		_, emits := n.(*plan.EmitOnClose)
		found = found || emits
	})
	return found
}

// emitOnClose pushes the rows whose windows the watermark has passed.
func (x *execution) emitOnClose(n *plan.EmitOnClose, only []restriction, out *stage) {
	mark := x.watermark(n.Input, n.WindowEnd)
	if n.Lateness > 0 {
		mark = max(mark, x.watermark(plan.Clock(n.Input), n.WindowEnd))
	}
	if mark == window.None {
		return
	}
	x.produce(n.Input, only, x.stage(func(w *worker) consumer {
		closed := access.Interval{From: math.MinInt64, To: mark - 1}
		p := &predicate{test: intervalTest(n.WindowEnd, closed, false)}
		some, next := &selection{}, out.on(w)
		return func(c *chunk) { some.visit(c, p.rows(c), next) }
	}))
}

// watermark returns the watermark of a column of a node. A circuit computes it without any rows;
// the engine does not pass on a plan in which it depends on them.
func (x *execution) watermark(n plan.Node, col int) int64 {
	prog, err := compile.Once(n)
	must(err)
	out, _ := prog.Circuit.Step(x.job.Context(nil), func(relation uint32) operator.Delta {
		return operator.Delta{Marks: x.source.Marks(relation)}
	})
	return out.Mark(col)
}
