package plan

import "weir/stream/expr"

// Retract subtracts the rows that corrections have retracted from the rows of a log, without
// storing any state. It requires each row of Retracted to be a copy of a row that Input produced in
// an earlier step, so only views use it. An ad hoc query, which may encounter a correction without
// its row, uses an anti join instead.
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

// props derives the node's properties. Input's watermarks remain valid, because Retracted has no
// rows below them.
func (n *Retract) props(in []Props) Props { return Props{Key: in[0].Key, Frozen: in[0].Frozen} }

func (n *Retract) check() error { return sameTypes(n.Input, n.Retracted) }

func (n *Retract) describe() string { return "Retract" }

func (n *Retract) encode(b []byte) []byte { return append(b, tagRetract) }

func (r *reader) retract(depth int) Node {
	n := &Retract{Input: r.node(depth + 1)}
	n.Retracted = r.node(depth + 1)
	return n
}

// Retractable reports whether a scan reads the log of a stream with corrections, without
// subtracting them yet. Such scans exist only during binding, whose last step subtracts the
// corrections.
func (n *Scan) Retractable() bool { return !n.Stored && !n.AppendOnly }

// ReadsRetractable reports whether a plan contains a Retractable scan.
func ReadsRetractable(n Node) (found bool) {
	Walk(n, func(n Node) {
		s, ok := n.(*Scan)
		found = found || ok && s.Retractable()
	})
	return found
}

// Transform rewrites a plan bottom-up, replacing each node with the result of f. Unchanged subtrees
// are shared with n.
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

// Uncorrected returns a query without the anti joins that the binder added to remove retracted
// rows. A changefeed runs the result over a stream's insertions and retractions.
func Uncorrected(n Node) Node {
	return Transform(n, func(n Node) Node {
		if j, ok := n.(*Join); ok && j.Corrects() {
			return j.Left
		}
		return n
	})
}

// Corrects reports whether the binder added this join to remove retracted rows.
func (n *Join) Corrects() bool {
	right := n.Right
	if f, ok := right.(*Filter); ok {
		right = f.Input
	}
	s, ok := right.(*Scan)
	return ok && n.Kind == AntiJoin && s.Stored && s.Implied
}
