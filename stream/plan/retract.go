package plan

import "weir/stream/expr"

// Retract subtracts from the rows of a log those that corrections have retracted, without keeping
// any. Each row of Retracted is a copy of one that Input has had in an earlier step, so only views
// use it; a query, which may find a correction without its row, uses an anti join.
type Retract struct{ Input, Retracted Node }

// Schema implements Node.
func (n *Retract) Schema() []Field { return n.Input.Schema() }

// Children implements Node.
func (n *Retract) Children() []Node { return []Node{n.Input, n.Retracted} }

// With implements Node.
func (n *Retract) With(in []Node) Node { return &Retract{Input: in[0], Retracted: in[1]} }

// Scalars implements Node.
func (n *Retract) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Retract) WithScalars([]expr.Expr) Node { return n }

// props: Retracted has no row below a watermark of Input.
func (n *Retract) props(in []Props) Props { return Props{Key: in[0].Key, Frozen: in[0].Frozen} }

func (n *Retract) check() error { return sameTypes(n.Input, n.Retracted) }

func (n *Retract) describe() string { return "Retract" }

func (n *Retract) encode(b []byte) []byte { return append(b, tagRetract) }

func (r *reader) retract(depth int) Node {
	n := &Retract{Input: r.node(depth + 1)}
	n.Retracted = r.node(depth + 1)
	return n
}

// Retractable reports whether a scan, as the binder makes it, reads the log of a stream with
// corrections. A plan that runs has none: the binder subtracts the corrections in the end.
func (n *Scan) Retractable() bool { return !n.Stored && !n.AppendOnly }

// ReadsRetractable reports whether a plan has a scan that is Retractable.
func ReadsRetractable(n Node) (found bool) {
	Walk(n, func(n Node) {
		s, ok := n.(*Scan)
		found = found || ok && s.Retractable()
	})
	return found
}

// Transform returns a plan in which f has replaced each node, inputs first. What does not change is
// shared with n.
func Transform(n Node, f func(Node) Node) Node {
	old := n.Children()
	var kids []Node
	for i, c := range old {
		if next := Transform(c, f); next != c {
			if kids == nil {
				kids = append(kids, old...)
			}
			kids[i] = next
		}
	}
	if kids != nil {
		n = n.With(kids)
	}
	return f(n)
}

// Uncorrected returns a query without the anti joins by which the binder has taken retracted rows
// away. A feed runs that over the rows of a stream as they come and go.
func Uncorrected(n Node) Node {
	return Transform(n, func(n Node) Node {
		if j, ok := n.(*Join); ok && j.Corrects() {
			return j.Left
		}
		return n
	})
}

// Corrects reports whether a join is one by which the binder takes retracted rows away.
func (n *Join) Corrects() bool {
	right := n.Right
	if f, ok := right.(*Filter); ok {
		right = f.Input
	}
	s, ok := right.(*Scan)
	return ok && n.Kind == AntiJoin && s.Stored && s.Implied
}
