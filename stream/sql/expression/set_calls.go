package expression

import (
	"maps"
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// SetCalls collects the distinct calls of set-returning functions in the select list, GROUP BY and
// ORDER BY of a query block. Their results are placeholder columns, starting at scope.SetBase,
// until Flatten nodes are built for them. These nodes go below the aggregation for calls in GROUP
// BY, and above the aggregation and window functions otherwise. Calls at the same nesting level
// advance in lockstep.
type SetCalls struct {
	Calls   []SetCall
	Columns []setColumn    // indexed by placeholder column minus scope.SetBase
	at      map[string]int // maps SetCall.id to an index in Calls
	Below   map[int]int    // maps the columns used in GROUP BY to columns of the block's input
}

// SetCall is a call of a set-returning function.
type SetCall struct {
	Func    fn.SetFunc
	Args    []expr.Expr
	Columns []fn.SetColumn
	first   int // index in SetCalls.Columns of its first column
	Used    bool
}

// setColumn identifies a result column of a call.
type setColumn struct{ Call, col int }

// id returns a key that is equal for equal calls.
func (c *SetCall) id() string {
	b := append([]byte(c.Func), 0)
	for _, e := range c.Args {
		b = expr.AppendExpr(b, e)
	}
	return string(b)
}

// Add adds a call unless an equal one exists, and returns its index.
func (s *SetCalls) Add(c SetCall) int {
	id := c.id()
	if i, ok := s.at[id]; ok {
		return i
	}
	if s.at == nil {
		s.at = map[string]int{}
	}
	i := len(s.Calls)
	s.at[id] = i
	c.first = len(s.Columns)
	for j := range c.Columns {
		s.Columns = append(s.Columns, setColumn{i, j})
	}
	s.Calls = append(s.Calls, c)
	return i
}

// Each calls visit with a pointer to each argument of all calls, which visit may replace.
func (s *SetCalls) Each(visit func(*expr.Expr)) {
	for i := range s.Calls {
		for j := range s.Calls[i].Args {
			visit(&s.Calls[i].Args[j])
		}
	}
}

// Use marks the calls in e as used, and recursively those in their arguments.
func (s *SetCalls) Use(e expr.Expr) {
	for _, k := range scope.SetsIn(e) {
		if c := &s.Calls[s.Columns[k].Call]; !c.Used {
			c.Used = true
			for _, a := range c.Args {
				s.Use(a)
			}
		}
	}
}

// Flatten adds Flatten nodes over in for the calls that are marked as used, with each call above
// those in its arguments. It returns the new plan and a map from placeholder columns to its
// columns.
func (s *SetCalls) Flatten(in plan.Node) (plan.Node, map[int]int) {
	positions := map[int]int{}
	for {
		n := &plan.Flatten{Input: in}
		width := len(in.Schema())
		here := map[int]int{}
		for _, c := range s.Calls {
			if _, done := positions[c.first]; done || !c.Used || !s.ready(c, positions) {
				continue
			}
			call := plan.SetCall{Fn: c.Func, Width: len(c.Columns)}
			for _, e := range c.Args {
				call.Args = append(call.Args, s.Remap(e, positions))
			}
			for j, col := range c.Columns {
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
func (s *SetCalls) ready(c SetCall, positions map[int]int) bool {
	return !slices.ContainsFunc(c.Args, func(e expr.Expr) bool {
		return slices.ContainsFunc(scope.SetsIn(e), func(k int) bool {
			_, ok := positions[k]
			return !ok
		})
	})
}

// Remap replaces the placeholder columns in e with the output columns that positions maps them to.
func (s *SetCalls) Remap(e expr.Expr, positions map[int]int) expr.Expr {
	return expr.Remap(e, func(i int) int {
		if at, ok := positions[i-scope.SetBase]; ok && i >= scope.SetBase {
			return at
		}
		return i
	})
}

// Scalar returns the placeholder for result column col of the call.
func (c *SetCall) Scalar(col, at int) scope.Scalar {
	return scope.Scalar{Expr: scope.ColumnAt(scope.SetBase+c.first+col, c.Columns[col].Type), At: at}
}

// withoutSets returns a copy of the context that forbids set-returning functions, for the operands
// of CASE or COALESCE.
func (c *Context) withoutSets(word string) *Context {
	out := *c
	out.Sets, out.NoSets = nil, word
	return &out
}

// Reads reports whether e reads a column of the given call.
func (s *SetCalls) Reads(e expr.Expr, call int) bool {
	return slices.ContainsFunc(scope.SetsIn(e), func(k int) bool { return s.Columns[k].Call == call })
}
