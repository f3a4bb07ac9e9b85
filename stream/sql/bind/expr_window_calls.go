package bind

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// windowCalls collects the distinct window function calls and window specifications of a query
// block.
type windowCalls struct {
	calls  []windowCall
	at     map[string]int // maps windowCall.id to an index in calls
	specs  []windowSpec
	specAt map[string]int // maps an encoded windowSpec to an index in specs
	named  []namedWindow  // the WINDOW clause
}

// windowCall is a window function call whose arguments are still expressions rather than input
// columns.
type windowCall struct {
	function plan.OverFunc
	name     string
	args     []expr.Expr
	agg      aggCall // set if Func is plan.OverAggregate
	spec     int
	frame    plan.Frame
	typ      value.Type

	ignoreNulls bool
}

// windowSpec holds the PARTITION BY and ORDER BY of a window.
type windowSpec struct {
	partition []expr.Expr
	order     []orderExpr
}

// id returns a key that is equal for equal calls.
func (o *windowCall) id() string {
	var b strings.Builder
	b.WriteString(string([]byte{
		byte(o.function), byte(o.frame.Mode), byte(o.frame.Exclude), byte(o.spec),
		byte(o.spec >> 8), byte(o.frame.Start.Kind), byte(o.frame.End.Kind),
	}))
	for _, d := range []value.Datum{o.frame.Start.Offset, o.frame.End.Offset} {
		b.Write(expr.AppendExpr(nil, expr.Const{D: d, T: value.Of(d.Kind)}))
	}
	for _, e := range o.args {
		b.Write(expr.AppendExpr(nil, e))
	}
	if o.ignoreNulls {
		b.WriteByte(0xFF)
	}
	if o.function == plan.OverAggregate {
		b.WriteString(o.agg.id())
	}
	return b.String()
}

// each calls visit with a pointer to each expression of all calls and windows, which visit may
// replace.
func (o *windowCalls) each(visit func(*expr.Expr)) {
	for i := range o.calls {
		o.calls[i].each(visit)
	}
	for i := range o.specs {
		o.specs[i].each(visit)
	}
}

func (o *windowCall) each(visit func(*expr.Expr)) {
	for i := range o.args {
		visit(&o.args[i])
	}
	if o.function == plan.OverAggregate {
		o.agg.each(visit)
	}
}

func (s *windowSpec) each(visit func(*expr.Expr)) {
	for i := range s.partition {
		visit(&s.partition[i])
	}
	for i := range s.order {
		visit(&s.order[i].expr)
	}
}

// spec adds a window specification unless an equal one exists, and returns its index.
func (o *windowCalls) spec(s windowSpec) int {
	var b []byte
	for _, e := range s.partition {
		b = expr.AppendExpr(append(b, 1), e)
	}
	id := string(appendOrder(append(b, 0), s.order))
	if i, ok := o.specAt[id]; ok {
		return i
	}
	if o.specAt == nil {
		o.specAt = map[string]int{}
	}
	o.specAt[id] = len(o.specs)
	o.specs = append(o.specs, windowSpec{slices.Clone(s.partition), slices.Clone(s.order)})
	return len(o.specs) - 1
}

// add adds a call unless an equal one exists, and returns its index.
func (o *windowCalls) add(c windowCall) int {
	id := c.id()
	if i, ok := o.at[id]; ok {
		return i
	}
	if o.at == nil {
		o.at = map[string]int{}
	}
	o.at[id] = len(o.calls)
	o.calls = append(o.calls, c)
	return len(o.calls) - 1
}

// node returns an Over node for the window, without an input or calls. It adds the partition and
// sort expressions to pre.
func (s *windowSpec) node(pre *preProject) *plan.Over {
	n := &plan.Over{}
	for _, e := range s.partition {
		n.PartitionBy = append(n.PartitionBy, pre.column(e, "partition"))
	}
	for _, o := range s.order {
		n.Keys = append(n.Keys, plan.SortKey{
			Col: pre.column(o.expr, "order"), Desc: o.desc, NullsFirst: o.nullsFirst,
		})
	}
	return n
}

// toPlan converts the call to a plan.OverCall, and adds its arguments to pre.
func (o *windowCall) toPlan(pre *preProject) plan.OverCall {
	out := plan.OverCall{
		Func: o.function, Frame: o.frame, Type: o.typ, IgnoreNulls: o.ignoreNulls,
	}
	if o.function == plan.OverAggregate {
		out.Call = o.agg.toPlan(pre)
		return out
	}
	for _, e := range o.args {
		out.Args = append(out.Args, pre.column(e, "arg"))
	}
	return out
}

// boundWindow is a window specification together with its frame.
type boundWindow struct {
	windowSpec
	frame  plan.Frame
	framed bool // the window has an explicit frame clause
}

// namedWindow is an element of the WINDOW clause.
type namedWindow struct {
	name string
	boundWindow
}

// find returns the window that the WINDOW clause defines under a name, or nil.
func (o *windowCalls) find(name string) *boundWindow {
	for i := range o.named {
		if o.named[i].name == name {
			return &o.named[i].boundWindow
		}
	}
	return nil
}
