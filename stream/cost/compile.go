package cost

import (
	"weir/internal/invariant"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
)

const (
	checkPasses   = 6        // checking a plan is worth so many passes over it
	compilePasses = 12       // compiling a tree is worth so many passes over it
	operatorTicks = 8 * Unit // an operator with its empty states
)

// Decode decodes the plan of a view in the catalog and charges for that.
func (m *Meter) Decode(code []byte) plan.Node {
	m.Pay(len(code) / 2)
	n, err := plan.DecodeIf(code, m.PayCheck)
	invariant.Check(err == nil, "the plan of a view does not decode: %v", err)
	return n
}

// PayCheck charges for plan.Check.
func (m *Meter) PayCheck(n plan.Node) {
	m.Times(checkPasses, func() { m.PayPlan(n) })
}

// PayCompile charges for compiling a plan into a circuit once.
func (m *Meter) PayCompile(n plan.Node) {
	if !m.On() {
		return
	}
	m.Times(compilePasses, func() { m.PayPlan(n) })
	m.PayDerive(n)
	plan.Walk(n, func(n plan.Node) {
		m.Pay(operatorTicks)
		for _, e := range n.Scalars() {
			m.PayPatterns(e)
		}
	})
}

// PayDerive charges for deriving the properties of the input of each node that has state.
func (m *Meter) PayDerive(n plan.Node) {
	if !m.On() {
		return
	}
	plan.Walk(n, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Aggregate, *plan.TopN, *plan.Over, *plan.EmitOnClose, *plan.Recursive:
			m.PayPlan(n)
		case *plan.Join:
			m.PayPlan(n.Right)
		}
	})
}

// PayPatterns charges for compiling the regular expressions and JSON paths that are constants in an
// expression.
func (m *Meter) PayPatterns(e expr.Expr) {
	if !m.On() {
		return
	}
	expr.Walk(e, func(e expr.Expr) bool {
		m.Pay(Unit * int(patternWork(e)))
		return true
	})
}

func patternWork(e expr.Expr) int64 {
	call, ok := e.(*expr.Call)
	if !ok || len(call.Args) < 2 {
		return 0
	}
	pattern, ok := call.Args[1].(expr.Const)
	if !ok || pattern.D.S == "" {
		return 0
	}
	if f, _ := library.Find(call.Fn); f != nil && f.Work.Anew > 0 {
		return f.Work.Anew + fn.PatternWork(pattern.D.S)
	}
	return 0
}

// Interpreted is what expr.EvalRow takes for an expression beyond the work that its calls declare,
// in 64ths of a unit. It compiles constant patterns each time.
func Interpreted(e expr.Expr) (work int64) {
	expr.Walk(e, func(e expr.Expr) bool {
		if work += 2 + int64(len(e.Type().Fields)); len(expr.Children(e)) > 0 {
			work += 16 + 64*patternWork(e)
		}
		return true
	})
	return work
}
