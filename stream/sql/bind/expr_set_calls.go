package bind

import (
	"maps"
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
)

// setCalls collects the distinct calls of set-returning functions in the select list, GROUP BY and
// ORDER BY of a query block. Their results are placeholder columns, starting at setBase,
// until Flatten nodes are built for them. These nodes go below the aggregation for calls in GROUP
// BY, and above the aggregation and window functions otherwise. Calls at the same nesting level
// advance in lockstep.
type setCalls struct {
	calls   []setCall
	columns []setColumn    // indexed by placeholder column minus setBase
	at      map[string]int // maps SetCall.id to an index in Calls
	below   map[int]int    // maps the columns used in GROUP BY to columns of the block's input
}

// setCall is a call of a set-returning function.
type setCall struct {
	function fn.SetFunc
	args     []expr.Expr
	columns  []fn.SetColumn
	first    int // index in setCalls.columns of its first column
	used     bool
}

// setColumn identifies a result column of a call.
type setColumn struct{ call, col int }

// id returns a key that is equal for equal calls.
func (c *setCall) id() string {
	b := append([]byte(c.function), 0)
	for _, e := range c.args {
		b = expr.AppendExpr(b, e)
	}
	return string(b)
}

// add adds a call unless an equal one exists, and returns its index.
func (s *setCalls) add(c setCall) int {
	id := c.id()
	if i, ok := s.at[id]; ok {
		return i
	}
	if s.at == nil {
		s.at = map[string]int{}
	}
	i := len(s.calls)
	s.at[id] = i
	c.first = len(s.columns)
	for j := range c.columns {
		s.columns = append(s.columns, setColumn{i, j})
	}
	s.calls = append(s.calls, c)
	return i
}

// each calls visit with a pointer to each argument of all calls, which visit may replace.
func (s *setCalls) each(visit func(*expr.Expr)) {
	for i := range s.calls {
		for j := range s.calls[i].args {
			visit(&s.calls[i].args[j])
		}
	}
}

// use marks the calls in e as used, and recursively those in their arguments.
func (s *setCalls) use(e expr.Expr) {
	for _, k := range setsIn(e) {
		if c := &s.calls[s.columns[k].call]; !c.used {
			c.used = true
			for _, a := range c.args {
				s.use(a)
			}
		}
	}
}

// flatten adds Flatten nodes over in for the calls that are marked as used, with each call above
// those in its arguments. It returns the new plan and a map from placeholder columns to its
// columns.
func (s *setCalls) flatten(in plan.Node) (plan.Node, map[int]int) {
	positions := map[int]int{}
	for {
		n := &plan.Flatten{Input: in}
		width := len(in.Schema())
		here := map[int]int{}
		for _, c := range s.calls {
			if _, done := positions[c.first]; done || !c.used || !s.ready(c, positions) {
				continue
			}
			call := plan.SetCall{Fn: c.function, Width: len(c.columns)}
			for _, e := range c.args {
				call.Args = append(call.Args, s.remap(e, positions))
			}
			for j, col := range c.columns {
				here[c.first+j] = width + len(n.Fields)
				n.Fields = append(n.Fields, plan.Field{Name: col.Name, Type: col.Type})
			}
			n.Calls = append(n.Calls, call)
		}
		if len(n.Calls) == 0 {
			return in, positions
		}
		in = n
		maps.Copy(positions, here)
	}
}

// ready reports whether all calls in the arguments of c already have output columns.
func (s *setCalls) ready(c setCall, positions map[int]int) bool {
	return !slices.ContainsFunc(c.args, func(e expr.Expr) bool {
		return slices.ContainsFunc(setsIn(e), func(k int) bool {
			_, ok := positions[k]
			return !ok
		})
	})
}

// remap replaces the placeholder columns in e with the output columns that positions maps them to.
func (s *setCalls) remap(e expr.Expr, positions map[int]int) expr.Expr {
	return expr.Remap(e, func(i int) int {
		if at, ok := positions[i-setBase]; ok && i >= setBase {
			return at
		}
		return i
	})
}

// scalar returns the placeholder for result column col of the call.
func (c *setCall) scalar(col, at int) scalar {
	return scalar{expr: ColumnAt(setBase+c.first+col, c.columns[col].Type), at: at}
}

// withoutSets returns a copy of the context that forbids set-returning functions, for the operands
// of CASE or COALESCE.
func (c *exprContext) withoutSets(word string) *exprContext {
	out := *c
	out.sets, out.noSets = nil, word
	return &out
}

// reads reports whether e reads a column of the given call.
func (s *setCalls) reads(e expr.Expr, call int) bool {
	return slices.ContainsFunc(setsIn(e), func(k int) bool { return s.columns[k].call == call })
}
