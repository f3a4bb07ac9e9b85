package cost

import (
	"weir/internal/invariant"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
)

const (
	checkPasses   = 6         // cost of checking a plan, in passes over it
	compilePasses = 12        // cost of compiling a tree, in passes over it
	operatorTicks = 8 * Unit  // cost of creating an operator and its empty states
	decodeTicks   = 16 * Unit // fixed cost of decoding and expanding a stored plan
)

// Decode decodes the stored plan of a view and charges for doing so.
func (m *Meter) Decode(code []byte) plan.Node {
	m.Pay(decodeTicks + len(code)/2)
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

// PayDerive charges for deriving the plan properties of the input of each stateful node.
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

// PayPatterns charges for compiling the constant regular expressions and JSON paths in an
// expression.
func (m *Meter) PayPatterns(e expr.Expr) {
	if m.On() {
		m.Pay(Unit * int(PatternWork(e)))
	}
}

// PatternWork returns the units that PayPatterns charges.
func PatternWork(e expr.Expr) (units int64) {
	expr.Walk(e, func(e expr.Expr) bool {
		units += patternWork(e)
		return true
	})
	return units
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
	if f, _ := library.Find(call.Fn); f != nil && f.Work.Recompile > 0 {
		return f.Work.Recompile + fn.PatternWork(pattern.D.S)
	}
	return 0
}

// Interpreted returns the overhead of evaluating e with expr.EvalRow, in 64ths of a unit of work,
// beyond the work that its calls declare. This includes compiling constant patterns, which EvalRow
// does on every evaluation.
func Interpreted(e expr.Expr) (work int64) {
	expr.Walk(e, func(e expr.Expr) bool {
		if work += 2 + int64(len(e.Type().Fields)); len(expr.Children(e)) > 0 {
			work += 16 + 64*patternWork(e)
		}
		return true
	})
	return work
}
