package cost

import (
	"math"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

// Costs of one pass over the parts of a tree. An expression node costs one tick.
const (
	nodeTicks     = 3  // ticks per plan node
	constantBytes = 64 // bytes of a constant per tick
	typeBytes     = 4  // bytes of a record type per tick; each use decodes the type
)

// PayExpr charges for one pass over each expression at its expanded size. Nil expressions are free.
func (m *Meter) PayExpr(es ...expr.Expr) {
	if !m.On() {
		return
	}
	for _, e := range es {
		if e == nil {
			continue
		}
		m.Pay(ownTicks(e))
		if c, ok := e.(*expr.Case); ok { // Children would allocate
			m.PayExpr(c.Whens...)
			m.PayExpr(c.Thens...)
			m.PayExpr(c.Else)
		} else {
			m.PayExpr(expr.Children(e)...)
		}
	}
}

func ownTicks(e expr.Expr) int {
	ticks := 1 + len(e.Type().Fields)/typeBytes
	if c, ok := e.(expr.Const); ok {
		ticks += len(c.D.S) / constantBytes
	}
	return ticks
}

// PayPlan charges for one pass over a plan at its expanded size, including a call of Schema on
// every node. The plan need not have passed plan.Check.
func (m *Meter) PayPlan(n plan.Node) {
	if m.On() {
		m.payNode(n)
	}
}

// Times calls pay once and multiplies its charges by n.
func (m *Meter) Times(n int, pay func()) {
	if m.On() {
		before := m.used
		pay()
		m.Pay((n - 1) * int(m.used-before))
	}
}

// schema describes the result of Node.Schema: its width, and the cost in ticks of computing it.
type schema struct{ width, ticks int }

func (m *Meter) payNode(n plan.Node) schema {
	m.Pay(nodeTicks)
	m.PayExpr(n.Scalars()...)
	var first, last schema
	for i, c := range n.Children() {
		if last = m.payNode(c); i == 0 {
			first = last
		}
	}
	m.payLists(n)
	out := schemaOf(n, first, last)
	m.Pay(out.ticks + out.width/2)
	return out
}

// schemaOf derives the schema of a node from those of its first and last inputs.
func schemaOf(n plan.Node, first, last schema) schema {
	extended := func(width int) schema { return schema{width, first.ticks + width/2} }
	switch n := n.(type) {
	case *plan.Scan, *plan.Values, *plan.Self, *plan.Given:
		return schema{len(n.Schema()), 0}
	case *plan.Project:
		return schema{len(n.Exprs), len(n.Exprs) / 2}
	case *plan.Aggregate:
		return extended(len(n.Names))
	case *plan.Match:
		return schema{len(n.Names), 2*first.ticks + first.width*(1+len(n.PartitionBy)/64)}
	case *plan.Over:
		return extended(first.width + len(n.Calls))
	case *plan.Flatten:
		return extended(first.width + len(n.Fields))
	case *plan.Window, *plan.Session, *plan.TopN, *plan.Admit:
		return extended(first.width + 2)
	case *plan.Asof:
		first.ticks += last.ticks
		return extended(first.width + last.width)
	case *plan.Join:
		if !n.Kind.Half() { // the schemas of nested joins are written into one slice
			return schema{first.width + last.width, first.ticks + last.ticks + last.width/2 + 1}
		}
	}
	return schema{first.width, first.ticks + 1}
}

// payLists charges for the lists in a node other than its expressions and output columns.
func (m *Meter) payLists(n plan.Node) {
	switch n := n.(type) {
	case *plan.Values:
		for _, row := range n.Rows {
			m.Pay(1)
			for i := range row {
				m.Pay(1 + row[i].VarBytes()/constantBytes)
			}
		}
		m.Pay(len(n.Rows) * typeTicks(n.Fields))
	case *plan.Aggregate:
		for _, c := range n.Calls {
			m.Pay(4 + len(c.OrderBy) + len(c.Type.Fields)/typeBytes)
		}
	case *plan.Over:
		m.Pay(len(n.PartitionBy) + len(n.Keys))
		for _, c := range n.Calls {
			m.Pay(8 + len(c.Call.OrderBy) + len(c.Type.Fields)/typeBytes)
			m.payShift(n.ShiftExpr(c))
		}
	case *plan.TopN:
		m.Pay(len(n.PartitionBy) + len(n.Keys))
	case *plan.Session:
		m.Pay(len(n.PartitionBy))
	case *plan.Sort:
		m.Pay(len(n.Keys))
	case *plan.Join:
		m.Pay(len(n.LeftKeys))
	case *plan.Asof:
		m.Pay(len(n.LeftKeys))
	case *plan.Match:
		m.Pay(2 * len(n.Navs))
		for _, s := range n.Subsets {
			m.Pay(len(s.Symbols))
		}
		m.payPattern(n.Pattern)
	}
}

// payShift charges for the offset of lag or lead, if it has not been folded. Deriving the
// properties of a plan evaluates a constant offset without a meter.
func (m *Meter) payShift(e expr.Expr) {
	if _, folded := e.(expr.Const); folded || e == nil {
		return
	}
	if m.PayExpr(e); expr.Check(e, []value.Type{}) != nil || !expr.IsConst(e) {
		return
	}
	m.PayPatterns(e)
	calls := &fn.Meter{Most: math.MaxInt64, Left: m.Left(), Patterns: true, Detailed: true}
	_, _ = expr.EvalRow(e, nil, fn.Env{Meter: calls})
	m.Pay(Unit * int(calls.Units))
}

func typeTicks(fields []plan.Field) (ticks int) {
	for _, f := range fields {
		if f.Type.HoldsRows() {
			ticks += len(f.Type.Fields) / typeBytes
		}
	}
	return ticks
}

func (m *Meter) payPattern(p *plan.Pattern) {
	m.Pay(1)
	for _, q := range p.Parts {
		m.payPattern(q)
	}
}
