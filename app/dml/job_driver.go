package dml

import (
	"math"
	"math/big"
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// driver is an input of a query in which the query is linear: its result is the union of its
// results over any partition of that input. An insert job evaluates the query for one range of its
// driver at a time.
type driver struct {
	node   plan.Node // a Scan of a table or a stream, or a Flatten that generates series
	path   []int     // the index of each child from the root to node
	series *series
}

// findDrivers sets the drivers of an insert. It returns the reason if there are none.
func (p *program) findDrivers(cat *catalog.Catalog) string {
	// The order of the rows shows in their row numbers and in the values of sequences. It also
	// decides conflicts, and triggers see it.
	ordered := p.next.RowNumber() >= 0 || p.kind == jobStaged
	plan.Walk(p.source, func(n plan.Node) {
		ordered = ordered || slices.ContainsFunc(n.Scalars(), expr.ChangesSequence)
	})
	var visit func(n plan.Node, path []int)
	visit = func(n plan.Node, path []int) {
		d := driver{node: n, path: slices.Clone(path), series: seriesOf(n)}
		if scan, ok := n.(*plan.Scan); d.series != nil ||
			ok && (isUserTable(cat.ByID(scan.Relation)) || hasOffsets(cat.ByID(scan.Relation))) {
			if !ordered || d.leadsOrder(cat, p.source) {
				p.drivers = append(p.drivers, d)
			}
			return
		}
		for i, child := range n.Children() {
			if linearIn(n, i) && siblingsRepeat(cat, n, i) {
				visit(child, append(path, i))
			}
		}
	}
	if visit(p.source, nil); len(p.drivers) > 0 {
		return ""
	}
	for _, id := range plan.Inputs(p.source) {
		if def := cat.ByID(id); !isUserTable(def) && !hasOffsets(def) {
			return "It reads " + txt.Quote(def.Name) + ", which is not a user table or a stream."
		}
	}
	return notLinear
}

const notLinear = "Its query cannot be evaluated for one range of rows at a time."

// linearIn reports whether a node is linear in its ith child.
func linearIn(n plan.Node, i int) bool {
	switch n := n.(type) {
	case *plan.Project, *plan.Filter, *plan.Flatten, *plan.Window:
		return true
	case *plan.Sort:
		return n.Limit < 0 && n.Offset == 0
	case *plan.Join:
		return n.Kind == plan.InnerJoin || n.Kind != plan.FullJoin && i == 0
	}
	return false
}

// siblingsRepeat reports whether the children of a node other than the ith yield the same rows in
// every step.
func siblingsRepeat(cat *catalog.Catalog, n plan.Node, i int) bool {
	for at, child := range n.Children() {
		unstable := func(id uint32) bool { return !isUserTable(cat.ByID(id)) }
		if at != i && (plan.Draws(child) || slices.ContainsFunc(plan.Inputs(child), unstable)) {
			return false
		}
	}
	return true
}

// leadsOrder reports whether every Sort between n and the driver orders rows first by their
// position in the driver, so that the results of its ranges follow each other.
func (d *driver) leadsOrder(cat *catalog.Catalog, n plan.Node) bool {
	for depth, child := range d.path {
		if sort, ok := n.(*plan.Sort); ok {
			var columns []int
			for _, k := range sort.Keys {
				if k.Desc {
					break
				}
				columns = append(columns, origin(n, d.path[depth:], k.Col))
			}
			if len(sort.Keys) > 0 && !d.sortedBy(cat, columns) {
				return false
			}
		}
		n = n.Children()[child]
	}
	return true
}

// sortedBy reports whether the driver is read in the order of the given output columns.
func (d *driver) sortedBy(cat *catalog.Catalog, columns []int) bool {
	if d.series != nil {
		last := len(d.node.Schema()) - 1
		number := last
		if d.node.(*plan.Flatten).Ordinality {
			number--
		}
		return len(columns) > 0 &&
			(columns[0] == number && d.series.step > 0 || columns[0] == last && last != number)
	}
	scan := d.node.(*plan.Scan)
	def := cat.ByID(scan.Relation)
	key := def.Key
	if def.Log() {
		key = []int{offsetColumn(def)}
	}
	for i, c := range columns[:min(len(columns), len(key))] {
		if c < 0 || scan.Columns[c] != key[i] {
			return false
		}
	}
	return len(columns) >= len(key)
}

// hasOffsets reports whether a relation is a log that can be read in ranges. Rejected rows cannot.
func hasOffsets(def *catalog.Relation) bool { return def.Log() && offsetColumn(def) >= 0 }

// offsetColumn returns the index of weir_offset in the rows of a log.
func offsetColumn(def *catalog.Relation) int {
	return slices.IndexFunc(def.RowSpace(), func(c catalog.Column) bool {
		return c.Name == catalog.HiddenNames[catalog.HiddenOffset]
	})
}

// origin returns the column of the node at the end of path that a column of n copies, or -1.
func origin(n plan.Node, path []int, column int) int {
	for _, i := range path {
		switch n := n.(type) {
		case *plan.Project:
			c, ok := n.Exprs[column].(expr.Column)
			if !ok {
				return -1
			}
			column = c.Index
		case *plan.Join:
			column -= i * len(n.Left.Schema())
		}
		if n = n.Children()[i]; column < 0 || column >= len(n.Schema()) {
			return -1
		}
	}
	return column
}

// replaceAt returns n with another node at the end of path.
func replaceAt(n plan.Node, path []int, with plan.Node) plan.Node {
	if len(path) == 0 {
		return with
	}
	children := slices.Clone(n.Children())
	children[path[0]] = replaceAt(children[path[0]], path[1:], with)
	return n.With(children)
}

// series is a call of generate_series with constant integers.
type series struct {
	beside             []value.Datum // the only input row of its Flatten
	kind               value.Kind
	first, step, count int64
}

// seriesOf returns the series that a node generates, or nil.
func seriesOf(n plan.Node) *series {
	f, ok := n.(*plan.Flatten)
	if !ok || len(f.Calls) != 1 || f.Outer ||
		!strings.HasPrefix(string(f.Calls[0].Fn), "generate_series(") {
		return nil
	}
	in, ok := f.Input.(*plan.Values)
	if !ok || len(in.Rows) != 1 {
		return nil
	}
	args := []int64{0, 0, 1}
	for i, e := range f.Calls[0].Args {
		c, ok := e.(expr.Const)
		if !ok || c.D.IsNull() || !isInteger(c.T) {
			return nil
		}
		args[i] = c.D.I
	}
	if args[2] == 0 {
		return nil
	}
	s := &series{beside: in.Rows[0], kind: f.Fields[0].Type.Kind, first: args[0], step: args[2]}
	steps := new(big.Int).Sub(big.NewInt(args[1]), big.NewInt(args[0]))
	if steps.Sign() == 0 || steps.Sign() > 0 == (s.step > 0) {
		if steps.Quo(steps, big.NewInt(s.step)); !steps.IsInt64() || steps.Int64() == math.MaxInt64 {
			return nil
		}
		s.count = steps.Int64() + 1
	}
	return s
}

// rows returns the rows of the series' Flatten, from the given position on.
func (s *series) rows(from, count int64, ordinality bool) [][]value.Datum {
	out := make([][]value.Datum, count)
	for i := range count {
		// The product may wrap around, but the sum is in range.
		out[i] = append(slices.Clip(s.beside), value.NewInt(s.kind, s.first+(from+i)*s.step))
		if ordinality {
			out[i] = append(out[i], value.NewInt8(from+i+1))
		}
	}
	return out
}
