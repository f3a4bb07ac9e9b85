package expression

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// WindowCalls collects the distinct window function calls and window specifications of a query
// block.
type WindowCalls struct {
	Calls  []WindowCall
	at     map[string]int // maps WindowCall.id to an index in Calls
	Specs  []WindowSpec
	specAt map[string]int // maps an encoded WindowSpec to an index in Specs
	Named  []NamedWindow  // the WINDOW clause
}

// WindowCall is a window function call whose arguments are still expressions rather than input
// columns.
type WindowCall struct {
	Func  plan.OverFunc
	Name  string
	Args  []expr.Expr
	Agg   AggCall // set if Func is plan.OverAggregate
	Spec  int
	Frame plan.Frame
	Type  value.Type

	IgnoreNulls bool
}

// WindowSpec holds the PARTITION BY and ORDER BY of a window.
type WindowSpec struct {
	Partition []expr.Expr
	Order     []OrderExpr
}

// id returns a key that is equal for equal calls.
func (o *WindowCall) id() string {
	var b strings.Builder
	b.WriteString(string([]byte{
		byte(o.Func), byte(o.Frame.Mode), byte(o.Frame.Exclude), byte(o.Spec),
		byte(o.Spec >> 8), byte(o.Frame.Start.Kind), byte(o.Frame.End.Kind),
	}))
	for _, d := range []value.Datum{o.Frame.Start.Offset, o.Frame.End.Offset} {
		b.Write(expr.AppendExpr(nil, expr.Const{D: d, T: value.Of(d.Kind)}))
	}
	for _, e := range o.Args {
		b.Write(expr.AppendExpr(nil, e))
	}
	if o.IgnoreNulls {
		b.WriteByte(0xFF)
	}
	if o.Func == plan.OverAggregate {
		b.WriteString(o.Agg.id())
	}
	return b.String()
}

// Each calls visit with a pointer to each expression of all calls and windows, which visit may
// replace.
func (o *WindowCalls) Each(visit func(*expr.Expr)) {
	for i := range o.Calls {
		o.Calls[i].each(visit)
	}
	for i := range o.Specs {
		o.Specs[i].each(visit)
	}
}

func (o *WindowCall) each(visit func(*expr.Expr)) {
	for i := range o.Args {
		visit(&o.Args[i])
	}
	if o.Func == plan.OverAggregate {
		o.Agg.Each(visit)
	}
}

func (s *WindowSpec) each(visit func(*expr.Expr)) {
	for i := range s.Partition {
		visit(&s.Partition[i])
	}
	for i := range s.Order {
		visit(&s.Order[i].Expr)
	}
}

// Spec adds a window specification unless an equal one exists, and returns its index.
func (o *WindowCalls) Spec(s WindowSpec) int {
	var b []byte
	for _, e := range s.Partition {
		b = expr.AppendExpr(append(b, 1), e)
	}
	id := string(appendOrder(append(b, 0), s.Order))
	if i, ok := o.specAt[id]; ok {
		return i
	}
	if o.specAt == nil {
		o.specAt = map[string]int{}
	}
	o.specAt[id] = len(o.Specs)
	o.Specs = append(o.Specs, WindowSpec{slices.Clone(s.Partition), slices.Clone(s.Order)})
	return len(o.Specs) - 1
}

// Add adds a call unless an equal one exists, and returns its index.
func (o *WindowCalls) Add(c WindowCall) int {
	id := c.id()
	if i, ok := o.at[id]; ok {
		return i
	}
	if o.at == nil {
		o.at = map[string]int{}
	}
	o.at[id] = len(o.Calls)
	o.Calls = append(o.Calls, c)
	return len(o.Calls) - 1
}

// Node returns an Over node for the window, without an input or calls. It adds the partition and
// sort expressions to pre.
func (s *WindowSpec) Node(pre *scope.PreProject) *plan.Over {
	n := &plan.Over{}
	for _, e := range s.Partition {
		n.PartitionBy = append(n.PartitionBy, pre.Column(e, "partition"))
	}
	for _, o := range s.Order {
		n.Keys = append(n.Keys, plan.SortKey{
			Col: pre.Column(o.Expr, "order"), Desc: o.Desc, NullsFirst: o.NullsFirst,
		})
	}
	return n
}

// ToPlan converts the call to a plan.OverCall, and adds its arguments to pre.
func (o *WindowCall) ToPlan(pre *scope.PreProject) plan.OverCall {
	out := plan.OverCall{
		Func: o.Func, Frame: o.Frame, Type: o.Type, IgnoreNulls: o.IgnoreNulls,
	}
	if o.Func == plan.OverAggregate {
		out.Call = o.Agg.ToPlan(pre)
		return out
	}
	for _, e := range o.Args {
		out.Args = append(out.Args, pre.Column(e, "arg"))
	}
	return out
}

// BoundWindow is a window specification together with its frame.
type BoundWindow struct {
	WindowSpec
	Frame  plan.Frame
	Framed bool // the window has an explicit frame clause
}

// NamedWindow is an element of the WINDOW clause.
type NamedWindow struct {
	Name string
	BoundWindow
}

// Find returns the window that the WINDOW clause defines under a name, or nil.
func (o *WindowCalls) Find(name string) *BoundWindow {
	for i := range o.Named {
		if o.Named[i].Name == name {
			return &o.Named[i].BoundWindow
		}
	}
	return nil
}
