package plan

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"weir/internal/canon"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// Frontier makes late rows and retractions, together called late changes, count for exactly those
// results that were open when they arrived. Its input is the input of an EmitOnClose, or the whole
// plan of a view with allowed lateness whose temporal joins close their own results.
//
// Each result has a time by which it closes. The frontier F is the least First(watermark) of the
// LateInput nodes below, and a result is closed if its time is below F. Late changes are applied in
// the order of their arrival, each at the F of that moment. LateInput keeps the state that open
// results need, by lowering the watermarks, and DropClosed removes what a change would do to closed
// results. The operators in between need not know about lateness.
//
// If there are sessions with AtFrontier, they take the place of the last DropClosed: a session is
// closed if it ends at or before F.
type Frontier struct {
	Input Node
	// Prompt lets the EmitOnClose above emit each session when it closes. Otherwise that waits for the
	// watermark of window_end, which lags if a retraction can split a session.
	Prompt bool
}

// MaxSessionReach is the number of gaps below the frontier down to which a late row can extend a
// session backwards. A closed session is kept at most that long, so that sessions never overlap.
const MaxSessionReach = 32

// BeyondReach is the expression of a failed row that would extend an open session further.
var BeyondReach = fmt.Sprintf("window_start more than %d gaps below the watermark", MaxSessionReach)

// Schema implements Node.
func (n *Frontier) Schema() []Field { return n.Input.Schema() }

// Children implements Node.
func (n *Frontier) Children() []Node { return []Node{n.Input} }

// With implements Node.
func (n *Frontier) With(in []Node) Node { return &Frontier{Input: in[0], Prompt: n.Prompt} }

// Scalars implements Node.
func (n *Frontier) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Frontier) WithScalars([]expr.Expr) Node { return n }

func (n *Frontier) props(in []Props) Props { return in[0] }

func (n *Frontier) check() error {
	if len(LateInputs(n)) == 0 {
		return errors.New("frontier without inputs")
	}
	return nil
}

func (n *Frontier) describe() string { return "Frontier" }

func (n *Frontier) encode(b []byte) []byte {
	return canon.AppendBool(append(b, tagFrontier), n.Prompt)
}

func (r *reader) frontier(depth int) Node {
	n := &Frontier{Prompt: r.Bool()}
	n.Input = r.node(depth + 1)
	return n
}

// LateInput is one input of a Frontier. It outputs the rows of OnTime, and the late changes that
// can affect an open result. Only TimeCol has a watermark: the earliest time t with Last(t) >= F.
// Below sessions, the earliest time at which a session can still change takes the place of F.
type LateInput struct {
	OnTime Node
	// Late is nil unless the input is a stream with late rows. It has the columns of OnTime, followed
	// by the watermark of TimeCol that the row missed, or NULL, its offset and its height.
	Late Node
	// Retracted is nil unless that stream has corrections. It has the late ones in the form of Late,
	// but with the height of the retraction, followed by the position of its transaction.
	Retracted Node
	TimeCol   int
	Watermark int   // which of the stream's watermarks TimeCol has
	Micros    int64 // allowed lateness, which is subtracted from that watermark
	// First and Last are non-decreasing functions of a single time column. They bound the times of the
	// results that a row can affect.
	First, Last expr.Expr
	// Lasting is set if a row also affects results after Last, as a version in a temporal join does.
	// Changes below the output's watermark are then output too. The next operator with state must
	// accept them, and a DropClosed must follow it.
	Lasting bool
	// Through is the number of other operators with state that a lasting change passes through before
	// that operator. They keep all state that it can change, except for a Partial aggregate.
	Through int
	// Sources is empty unless Late is nil. It has the streams whose watermarks hold back this input's.
	Sources []Source
}

// Source is a watermark of a stream from which that of a LateInput is derived, such as through a
// view. Only streams have past watermarks, so they stand in for that input's when a change arrives.
type Source struct {
	Late      uint32 // the stream's late relation
	Watermark int
	Type      value.Type
	First     expr.Expr // maps the watermark, of that type, to the frontier that it allows
}

// Clocks returns the watermarks of streams by which the frontier of a change is computed.
func (n *LateInput) Clocks() []Source {
	if n.Late == nil {
		return n.Sources
	}
	return []Source{{n.Relation(), n.Watermark, n.Schema()[n.TimeCol].Type, n.First}}
}

// Comparison says that the late changes of one stream are admitted by the past watermarks of
// another, or by its own other ones. Both are identified by their late relations.
type Comparison struct{ Late, Peer uint32 }

// Compare orders comparisons.
func (c Comparison) Compare(d Comparison) int {
	return cmp.Or(cmp.Compare(c.Late, d.Late), cmp.Compare(c.Peer, d.Peer))
}

// Comparisons returns those of the frontiers in a plan, in ascending order. A comparison can occur
// once for each input and watermark.
func Comparisons(n Node) (out []Comparison) {
	Walk(n, func(n Node) {
		if _, ok := n.(*Frontier); !ok {
			return
		}
		inputs := LateInputs(n)
		var clocks []Source
		for _, in := range inputs {
			clocks = append(clocks, in.Clocks()...)
		}
		for _, in := range inputs {
			own := in.Relation()
			for _, s := range clocks {
				if own != 0 && (s.Late != own || s.Watermark != in.Watermark) {
					out = append(out, Comparison{own, s.Late})
				}
			}
		}
	})
	slices.SortFunc(out, Comparison.Compare)
	return out
}

// The columns of LateInput.Late and Retracted, counted from the end of those of OnTime.
const (
	LateMissed = iota
	LateOffset
	LateHeight
	LateTx
)

// LateInputs returns the LateInput nodes of a plan in preorder.
func LateInputs(n Node) (out []*LateInput) {
	Walk(n, func(n Node) {
		if in, ok := n.(*LateInput); ok {
			out = append(out, in)
		}
	})
	return out
}

// IsLinear reports whether a node has no state, and computes each row from one row of an input.
func IsLinear(n Node) bool {
	switch n.(type) {
	case *Filter, *Project, *UnionAll, *Window, *Flatten:
		return true
	}
	return false
}

// BelowWatermark reports whether n can output changes below its watermark; see LateInput.Lasting.
func BelowWatermark(n Node) bool { return operatorsLeft(n) >= 0 }

// operatorsLeft returns the number of further operators with state that the changes below the
// watermark of n pass through. It is negative if there are no such changes.
func operatorsLeft(n Node) int {
	if in, ok := n.(*LateInput); ok && in.Lasting {
		return in.Through
	}
	left := -1
	for _, in := range n.Children() {
		left = max(left, operatorsLeft(in))
	}
	if !IsLinear(n) {
		left--
	}
	return left
}

// RetractsBelowWatermark reports whether the changes of n below its watermark can be retractions.
func RetractsBelowWatermark(n Node) bool {
	if !BelowWatermark(n) {
		return false
	}
	switch n := n.(type) {
	case *LateInput:
		return !Derive(n).AppendOnly
	case *Over, *TopN, *SetOp:
		return true
	case *Aggregate:
		if len(n.Calls) > 0 && !n.Partial {
			return true
		}
	case *Asof:
		if BelowWatermark(n.Right) {
			return true
		}
	case *Join:
		if n.Kind == FullJoin || n.Kind != InnerJoin && BelowWatermark(n.Right) {
			return true
		}
	}
	return slices.ContainsFunc(n.Children(), RetractsBelowWatermark)
}

// NeedsAllRows reports whether a late row can be added to the running state of a call only by
// computing that state again from the preceding rows.
func (c OverCall) NeedsAllRows() bool {
	return c.Func == OverDenseRank || c.Func == OverAggregate &&
		c.Frame.Start.Kind == UnboundedPreceding && c.Call.Func.Def().Family == aggregates.Ordered
}

// Relation returns the id of the relation with the late rows, or 0 if there are none.
func (n *LateInput) Relation() uint32 {
	if n.Late == nil {
		return 0
	}
	return Inputs(n.Late)[0]
}

// Schema implements Node.
func (n *LateInput) Schema() []Field { return n.OnTime.Schema() }

// Children implements Node.
func (n *LateInput) Children() []Node {
	switch {
	case n.Retracted != nil:
		return []Node{n.OnTime, n.Late, n.Retracted}
	case n.Late != nil:
		return []Node{n.OnTime, n.Late}
	}
	return []Node{n.OnTime}
}

// With implements Node.
func (n *LateInput) With(in []Node) Node {
	c := *n
	for i, child := range []*Node{&c.OnTime, &c.Late, &c.Retracted}[:len(in)] {
		*child = in[i]
	}
	return &c
}

// Scalars implements Node. It omits the functions of time, which do not refer to the input columns.
func (n *LateInput) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *LateInput) WithScalars([]expr.Expr) Node { return n }

// props derives the node's properties. The inputs are disjoint rows of the same log.
func (n *LateInput) props(in []Props) Props {
	p := Props{Key: in[0].Key, AppendOnly: in[0].AppendOnly && n.Retracted == nil}
	p.Frozen = make([]bool, len(in[0].Frozen))
	p.Frozen[n.TimeCol] = in[0].Frozen[n.TimeCol]
	return p
}

func (n *LateInput) check() error {
	in := Types(n.OnTime.Schema())
	for i, late := range n.Children()[1:] {
		types := Types(late.Schema())
		if len(types) != len(in)+LateTx+i || !slices.Equal(types[:len(in)], in) ||
			!timeKind(types[len(in)]) || len(Inputs(late)) == 0 ||
			slices.ContainsFunc(types[len(in)+1:], func(t value.Type) bool { return !t.Kind.IsInteger() }) {
			return errors.New("late rows do not match the rows that were on time")
		}
	}
	if n.Through > 0 && !n.Lasting || n.Sources != nil && (n.Late != nil || n.Micros > 0) {
		return errors.New("late input with conflicting options")
	}
	for _, s := range n.Sources {
		if err := checkTimeFunctions(&Values{Fields: []Field{{Type: s.Type}}}, 0, s.First); err != nil {
			return err
		}
	}
	return checkTimeFunctions(n.OnTime, n.TimeCol, n.First, n.Last)
}

// checkTimeFunctions checks functions that map a column of n to a time.
func checkTimeFunctions(n Node, col int, functions ...expr.Expr) error {
	in := n.Schema()
	if err := inRange(col, len(in)); err != nil {
		return err
	}
	for _, f := range functions {
		if err := checkExpr(f, []value.Type{in[col].Type}); err != nil {
			return err
		}
		if !timeKind(in[col].Type) || !timeKind(f.Type()) {
			return errors.New("results do not close by a time")
		}
	}
	return nil
}

func (n *LateInput) describe() string {
	name := []string{n.Schema()[n.TimeCol].Name}
	text := fmt.Sprintf("LateInput for results from %s to %s", expr.Print(n.First, name),
		expr.Print(n.Last, name))
	if n.Lasting {
		text += " and later"
	}
	if n.Micros > 0 {
		text += ", lateness " + seconds(n.Micros)
	}
	return text
}

func (n *LateInput) encode(b []byte) []byte {
	numbers := []int{n.TimeCol, n.Watermark, len(n.Children()), n.Through}
	b = appendInts(append(b, tagLateInput), numbers)
	b = canon.AppendUvarint(b, uint64(n.Micros))
	b = canon.AppendBool(appendExpr(appendExpr(b, n.First), n.Last), n.Lasting)
	for _, s := range n.Sources {
		b = canon.AppendUvarint(canon.AppendBool(b, true), uint64(s.Late))
		b = appendExpr(appendType(canon.AppendUvarint(b, uint64(s.Watermark)), s.Type), s.First)
	}
	return canon.AppendBool(b, false)
}

func (r *reader) lateInput(depth int) Node {
	numbers := r.ints()
	if len(numbers) != 4 || numbers[2] < 1 || numbers[2] > 3 {
		r.Fail(canon.ErrValue)
		return nil
	}
	n := &LateInput{TimeCol: numbers[0], Watermark: numbers[1], Through: numbers[3]}
	n.Micros, n.First, n.Last, n.Lasting = r.int64(), r.expr(), r.expr(), r.Bool()
	for r.Bool() {
		s := Source{Late: uint32(r.Int(math.MaxUint32)), Watermark: r.col(), Type: r.typ()}
		s.First = r.expr()
		n.Sources = append(n.Sources, s)
	}
	children := make([]Node, numbers[2])
	for i := range children {
		children[i] = r.node(depth + 1)
	}
	return n.With(children)
}

// DropClosed discards the changes to rows that affect only closed results of the Frontier above.
// Last and the watermark of Col are as in LateInput. Other watermarks pass through.
type DropClosed struct {
	Input Node
	Col   int
	Last  expr.Expr
}

// Schema implements Node.
func (n *DropClosed) Schema() []Field { return n.Input.Schema() }

// Children implements Node.
func (n *DropClosed) Children() []Node { return []Node{n.Input} }

// With implements Node.
func (n *DropClosed) With(in []Node) Node {
	c := *n
	c.Input = in[0]
	return &c
}

// Scalars implements Node. It omits Last, which does not refer to the input columns.
func (n *DropClosed) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *DropClosed) WithScalars([]expr.Expr) Node { return n }

func (n *DropClosed) props(in []Props) Props { return in[0] }

func (n *DropClosed) check() error { return checkTimeFunctions(n.Input, n.Col, n.Last) }

func (n *DropClosed) describe() string {
	return "DropClosed by " + expr.Print(n.Last, []string{n.Schema()[n.Col].Name})
}

func (n *DropClosed) encode(b []byte) []byte {
	return appendExpr(canon.AppendUvarint(append(b, tagDropClosed), uint64(n.Col)), n.Last)
}

func (r *reader) dropClosed(depth int) Node {
	n := &DropClosed{Col: r.col(), Last: r.expr()}
	n.Input = r.node(depth + 1)
	return n
}
