package plan

import (
	"errors"

	"weir/internal/canon"
	"weir/stream/expr"
	"weir/stream/value"
)

// EmitOnClose holds back rows of its input until the watermark of a time column passes: a row
// with time e leaves once W > e in the order of the column, and is never retracted; the output is
// append-only. With Lateness L > 0 the input's watermark stands L below the streams' (see the node
// Lateness): rows leave when the streams' own watermarks pass (those of Clock of the input), and
// what changes from then on follows as corrections until the input's watermark passes too, which
// is the one that goes on to what reads this.
//
// Only the watermark of WindowEnd goes on, and with PassesStart that of WindowStart. Derive reports
// those of all input columns, because protocol versions 1 and 2 store that in definitions.
type EmitOnClose struct {
	Input     Node
	WindowEnd int   // column of the input
	Lateness  int64 // microseconds, 0: none

	PassesStart bool
	WindowStart int
}

// Passed returns the columns whose watermarks reach the output, if the input has them.
func (n *EmitOnClose) Passed() []int {
	if n.PassesStart {
		return []int{n.WindowEnd, n.WindowStart}
	}
	return []int{n.WindowEnd}
}

// Schema implements Node.
func (n *EmitOnClose) Schema() []Field { return n.Input.Schema() }

// Children implements Node.
func (n *EmitOnClose) Children() []Node { return []Node{n.Input} }

// With implements Node.
func (n *EmitOnClose) With(in []Node) Node {
	c := *n
	c.Input = in[0]
	return &c
}

// Scalars implements Node.
func (n *EmitOnClose) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *EmitOnClose) WithScalars([]expr.Expr) Node { return n }

// props: a window leaves once and for all; the window end comes first in the key.
func (n *EmitOnClose) props(inputs []Props) Props {
	in := inputs[0]
	p := Props{AppendOnly: n.Lateness == 0, Frozen: in.Frozen}
	if in.Key == nil {
		return p
	}
	p.Key = []int{n.WindowEnd}
	for _, k := range in.Key {
		if k != n.WindowEnd {
			p.Key = append(p.Key, k)
		}
	}
	return p
}

func (n *EmitOnClose) check() error {
	if n.Lateness < 0 {
		return errors.New("negative lateness")
	}
	in := n.Input.Schema()
	if err := allInRange(n.Passed(), len(in)); err != nil {
		return err
	}
	if in[n.WindowEnd].Type.Kind == value.Date {
		return nil
	}
	return timeColumn(in, n.WindowEnd)
}

func (n *EmitOnClose) describe() string {
	text := "EmitOnClose " + n.Input.Schema()[n.WindowEnd].Name
	if n.Lateness > 0 {
		text += ", lateness " + seconds(n.Lateness)
	}
	return text
}

func (n *EmitOnClose) encode(b []byte) []byte {
	if n.PassesStart {
		b = canon.AppendUvarint(append(b, tagEmitWindows), uint64(n.WindowStart))
	} else {
		b = append(b, tagEmitOnClose)
	}
	b = canon.AppendUvarint(b, uint64(n.WindowEnd))
	return canon.AppendUvarint(b, uint64(n.Lateness))
}

func (r *reader) emit(depth int) Node {
	n := &EmitOnClose{WindowEnd: r.col(), Lateness: r.int64()}
	n.Input = r.node(depth + 1)
	return n
}

func (r *reader) emitWindows(depth int) Node {
	start := r.col()
	n := r.emit(depth).(*EmitOnClose)
	n.PassesStart, n.WindowStart = true, start
	return n
}
