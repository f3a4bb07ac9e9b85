package roles

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
)

// Role is what a column of a result is to its rows.
type Role string

// The roles.
const (
	Plain  Role = ""       // a value of an input row, of which nothing is known
	Key    Role = "key"    // it groups or identifies rows
	Window Role = "window" // the end of overlapping windows; Sum holds only within one of them
	Sum    Role = "sum"    // the sum over rows is the total
	Max    Role = "max"    // the largest value is the maximum
	Min    Role = "min"    // the smallest value is the minimum
	Value  Role = "value"  // an aggregate that does not combine, such as an average
)

// Of returns the roles of the visible columns of a query.
func Of(cat *catalog.Catalog, query plan.Node) []Role {
	a := analysis{cat: cat, views: map[uint32]shape{}}
	s := a.node(query)
	s = s.with(pick(s.columns, plan.Visible(query.Schema())))
	out := make([]Role, len(s.columns))
	for i, c := range s.columns {
		out[i] = c.role
	}
	return out
}

type column struct {
	role Role
	once bool // no value of an input row occurs in two rows, so that its sum is additive
}

// shape describes the output of a node.
type shape struct {
	columns  []column
	once     bool     // each row stands for another input row, so that their count is additive
	overlaps bool     // all of that holds only among the rows of one Window
	sources  []uint32 // the tables and streams below, ascending
}

// with returns the shape with other columns. Without their Window, overlapping rows repeat.
func (s shape) with(columns []column) shape {
	s.columns = columns
	if s.overlaps && !slices.ContainsFunc(columns, func(c column) bool { return c.role == Window }) {
		return s.repeated()
	}
	return s
}

// repeated returns the shape of the same rows if each can occur several times.
func (s shape) repeated() shape {
	out := shape{columns: make([]column, len(s.columns)), sources: s.sources}
	for i, c := range s.columns {
		switch out.columns[i].role = c.role; c.role {
		case Sum:
			out.columns[i].role = Value
		case Window:
			out.columns[i].role = Key
		}
	}
	return out
}

// padded returns the shape with further columns up to a width.
func (s shape) padded(width int, role Role) shape {
	more := slices.Repeat([]column{{role: role}}, max(0, width-len(s.columns)))
	s.columns = slices.Concat(s.columns, more)[:width]
	return s
}

func pick(columns []column, indexes []int) []column {
	out := make([]column, len(indexes))
	for i, at := range indexes {
		out[i] = columns[at]
	}
	return out
}

type analysis struct {
	cat   *catalog.Catalog
	views map[uint32]shape // so that a view with many readers is analysed once
}

func (a *analysis) node(n plan.Node) shape {
	in := make([]shape, len(n.Children()))
	var sources []uint32
	for i, child := range n.Children() {
		in[i] = a.node(child)
		sources = append(sources, in[i].sources...)
	}
	if scan, ok := n.(*plan.Scan); ok {
		return a.scan(scan)
	}
	out := operator(n, in)
	out.sources = slices.Compact(slices.Sorted(slices.Values(sources)))
	return out
}

func (a *analysis) scan(n *plan.Scan) shape {
	s := shape{sources: []uint32{n.Relation}}
	switch def := a.cat.ByID(n.Relation); {
	case def == nil:
	case def.Kind == catalog.View:
		s = a.view(def)
	case def.Kind == catalog.Table, def.Kind == catalog.Stream, def.Kind == catalog.OnTime:
		s.once = true
		if def.Of != 0 {
			s.sources[0] = def.Of
		}
	case def.Of != 0: // a history, like corrections, has several versions of a row
		s.sources[0] = def.Of
	}
	columns := make([]column, len(n.Columns))
	for i, at := range n.Columns {
		if at >= 0 && at < len(s.columns) {
			columns[i] = s.columns[at]
		} else if columns[i].once = s.once; slices.Contains(n.Key, i) {
			columns[i].role = Key
		}
	}
	return s.with(columns)
}

func (a *analysis) view(def *catalog.Relation) shape {
	s, ok := a.views[def.ID]
	if !ok {
		s.sources = []uint32{def.ID}
		if p, err := plan.DecodeLinked(def.Plan, a.cat.Blob); err == nil {
			s = a.node(p)
		}
		a.views[def.ID] = s
	}
	return s
}

// operator returns the shape of a node from those of its inputs.
func operator(n plan.Node, in []shape) shape {
	width := plan.Width(n)
	switch n := n.(type) {
	case *plan.Project:
		columns := make([]column, width)
		for i, e := range n.Exprs {
			columns[i] = scalar(e, in[0])
		}
		return in[0].with(columns)
	case *plan.Aggregate:
		return aggregate(n, in[0])
	case *plan.Join:
		if n.Kind.Half() {
			return in[0]
		}
		return join(in[0], in[1], unique(n.Left, n.LeftKeys), unique(n.Right, n.RightKeys))
	case *plan.Asof:
		return join(in[0], in[1], false, true).padded(width, Plain)
	case *plan.UnionAll:
		return union(in)
	case *plan.Window:
		return window(n, in[0], width)
	case *plan.Session, *plan.TopN:
		return in[0].padded(width, Key)
	case *plan.Filter, *plan.Sort, *plan.Over, *plan.TemporalFilter, *plan.EmitOnClose, *plan.Once,
		*plan.Frontier, *plan.DropClosed, *plan.LateInput, *plan.Admit, *plan.Lateness, *plan.Retract:
		return in[0].padded(width, Value)
	case *plan.Flatten:
		return in[0].repeated().padded(width, Plain)
	}
	return shape{columns: make([]column, width)}
}

func window(n *plan.Window, in shape, width int) shape {
	if n.Kind == plan.Tumble {
		return in.padded(width, Key)
	}
	if in.overlaps {
		in = in.repeated()
	}
	out := in.padded(width, Key)
	out.columns[width-1].role, out.overlaps = Window, true
	return out
}

// aggregate never leaves rows that can be counted: a count of groups is a distinct count.
func aggregate(n *plan.Aggregate, in shape) shape {
	if in.overlaps && !in.with(pick(in.columns, n.GroupBy)).overlaps {
		in = in.repeated()
	}
	out := shape{overlaps: in.overlaps}
	for _, at := range n.GroupBy {
		c := column{role: Key}
		if in.columns[at].role == Window {
			c.role = Window
		}
		out.columns = append(out.columns, c)
	}
	for _, call := range n.Calls {
		c := column{role: Value}
		switch counts := call.Func == plan.Count || call.Func == plan.CountStar; {
		case call.Func == aggregates.Representative: // how a key is shown, such as 1.0 or 1.00
			c.role = Key
		case call.Func == plan.Max:
			c.role = Max
		case call.Func == plan.Min:
			c.role = Min
		case call.Distinct:
		case counts && in.once, call.Func == plan.Sum && in.columns[call.Arg].once:
			c = column{role: Sum, once: true}
		}
		out.columns = append(out.columns, c)
	}
	return out
}

// unique reports whether no two rows of a node agree in some columns.
func unique(n plan.Node, columns []int) bool {
	key := plan.Derive(n).Key
	return key != nil && !slices.ContainsFunc(key, func(k int) bool {
		return !slices.Contains(columns, k)
	})
}

// join repeats the rows of one side unless the other has at most one match for each.
func join(left, right shape, leftUnique, rightUnique bool) shape {
	both := left.overlaps && right.overlaps
	if !rightUnique || both {
		left = left.repeated()
	}
	if !leftUnique || both {
		right = right.repeated()
	}
	return shape{
		columns: slices.Concat(left.columns, right.columns),
		once:    left.once || right.once, overlaps: left.overlaps || right.overlaps,
	}
}

// union repeats rows if two inputs have a common source, as subtotals do.
func union(in []shape) shape {
	out := shape{columns: slices.Clone(in[0].columns), once: true}
	seen, disjoint := map[uint32]bool{}, true
	for _, s := range in {
		out.once, disjoint = out.once && s.once, disjoint && !s.overlaps
		for _, id := range s.sources {
			disjoint, seen[id] = disjoint && !seen[id], true
		}
		for i, c := range s.columns {
			merged := &out.columns[i]
			merged.once = merged.once && c.once
			switch {
			case merged.role == c.role:
			case merged.role.aggregated() || c.role.aggregated():
				merged.role = Value
			default: // such as the label of a total row
				merged.role = Key
			}
		}
	}
	if !disjoint {
		return out.repeated()
	}
	return out
}

func (r Role) aggregated() bool { return r != Plain && r != Key && r != Window }

// scalar describes an expression over the columns of a shape.
func scalar(e expr.Expr, in shape) column {
	if c, ok := e.(expr.Column); ok {
		return in.columns[c.Index]
	}
	if role := combined(e, in); role != Value {
		return column{role: role, once: role == Sum}
	}
	read := pick(in.columns, expr.Columns(e))
	once := len(read) == 0 || slices.ContainsFunc(read, func(c column) bool { return c.once })
	switch {
	case slices.ContainsFunc(read, func(c column) bool { return c.role.aggregated() }):
		return column{role: Value}
	case len(read) == 0 || slices.ContainsFunc(read, func(c column) bool { return c.role == Plain }):
		return column{once: in.once && once}
	}
	return column{role: Key, once: in.once && once}
}
