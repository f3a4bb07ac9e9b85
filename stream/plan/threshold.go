package plan

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// ColumnBelow finds the input column that a column is, unchanged; nil if it is computed here.
func ColumnBelow(n Node, col int) (Node, int) {
	kids := n.Children()
	switch at := n.(type) {
	case *Project:
		if c, ok := at.Exprs[col].(expr.Column); ok {
			return at.Input, c.Index
		}
		return nil, 0
	case *Aggregate:
		if col < len(at.GroupBy) {
			return at.Input, at.GroupBy[col]
		}
		return nil, 0
	case *Join, *Asof:
		if left := len(kids[0].Schema()); col >= left {
			return kids[1], col - left
		}
		return kids[0], col
	}
	if len(kids) == 0 || col >= len(kids[0].Schema()) {
		return nil, 0
	}
	switch n.(type) {
	case *Filter, *Window, *Session, *Over, *TopN, *EmitOnClose,
		*UnionAll, *SetOp, *Flatten, *Sort, *Frontier, *LateInput,
		*DropClosed:
		return kids[0], col
	}
	return nil, 0
}

// source is a column of a relation.
type source struct {
	relation uint32
	column   int
}

// threshold is the least time in a source with which a row reaches a given period.
type threshold struct {
	source
	least value.Datum
}

// traced is the least value in a column of a node with which a row reaches a given period.
type traced struct {
	node  Node
	col   int
	least value.Datum
}

// atScans returns the thresholds of the columns that have been traced to a scan.
func atScans(list []traced) (out []threshold) {
	for _, t := range list {
		if s, ok := t.node.(*Scan); ok {
			out = append(out, threshold{source{s.Relation, s.Columns[t.col]}, t.least})
		}
	}
	return out
}

// Misaligned reports whether the two queries divide the rows of an input at different times, so
// that those in between would count twice or not at all. It returns the first time that old leaves
// out, and the first that next takes. Only times that follow from the same column are compared.
func (c *Cutover) Misaligned(old, next Node, pay Pay) (until, from value.Datum, _ bool) {
	was := atScans(thresholds(old, c.Column, c.First, pay))
	is := atScans(thresholds(next, c.Column, c.First, pay))
	// The branches of a union can have different windows, and may be added or removed. It takes a
	// surplus threshold on each side for rows to be lost or repeated.
	surplus := map[threshold]int{} // of old
	for _, t := range was {
		surplus[t]++
	}
	for _, t := range is {
		surplus[t]--
	}
	ends := map[source]value.Datum{}
	for _, t := range was {
		if surplus[t] > 0 {
			ends[t.source] = t.least
		}
	}
	for _, t := range is {
		if until, ok := ends[t.source]; ok && surplus[t] < 0 {
			return until, t.least, true
		}
	}
	return until, from, false
}

// thresholds traces a column down each branch, to a scan or as far as it follows monotonically from
// a single time, and returns the least time there that makes the column at least first.
func thresholds(n Node, col int, first value.Datum, pay Pay) (out []traced) {
	here := traced{n, col, first}
	pay(expr.Const{D: first})
	var of func(value.Datum) (value.Datum, *value.Error) // the column, from one of the input
	switch n := n.(type) {
	case *UnionAll:
		for _, in := range n.branchesAt(col, first) {
			out = append(out, thresholds(in, col, first, pay)...)
		}
		return out
	case *Retract, *Lateness:
		return thresholds(n.Children()[0], col, first, pay)
	case *Admit:
		if col >= Width(n.OnTime) {
			col = n.TimeCol
		}
		return thresholds(n.OnTime, col, first, pay)
	case *Window:
		if width := Width(n.Input); col >= width {
			of, col = n.innerBound(col > width), n.TimeCol
		}
	case *Project:
		e := InOrder(n.Exprs[col])
		if _, copied := e.(expr.Column); !copied && Carries(e) >= 0 {
			row, from := make([]value.Datum, Width(n.Input)), Carries(e)
			of, col = func(t value.Datum) (value.Datum, *value.Error) {
				pay(e)
				row[from] = t
				return expr.EvalRow(e, row, fn.Env{})
			}, from
		}
	}
	if of != nil {
		in := n.Children()[0]
		if least, ok := leastTime(in.Schema()[col].Type.Kind, of, first); ok {
			return thresholds(in, col, least, pay)
		}
	} else if in, at := ColumnBelow(n, col); in != nil {
		return thresholds(in, at, first, pay)
	}
	return []traced{here}
}

// branchesAt returns the inputs of a union that can have rows with a value in a column.
func (n *UnionAll) branchesAt(col int, d value.Datum) []Node {
	if !n.IsCutover() {
		return n.Inputs
	}
	row := slices.Repeat([]value.Datum{value.NullDatum}, Width(n))
	row[col] = d
	applies, _ := expr.EvalRow(n.Inputs[0].(*Filter).Pred, row, fn.Env{})
	if applies.IsNull() || applies.I != 0 { // NULL if that cutover was by another column
		return n.Inputs[:1]
	}
	return n.Inputs[1:]
}

// leastTime finds the least time at which a monotone function is at least first, by binary search
// over the years 830 to 6500 or so. ok is false if there is none, or if the function fails.
func leastTime(
	kind value.Kind, of func(value.Datum) (value.Datum, *value.Error), first value.Datum,
) (_ value.Datum, ok bool) {
	low, high := int64(-1<<55), int64(1<<57)
	if kind == value.Date {
		low, high = low/86400e6, high/86400e6
	}
	for end := high; low < high; {
		mid := low + (high-low)/2
		d, err := of(value.NewInt(kind, mid))
		switch {
		case err != nil || d.IsNull() || mid == end-1:
			return first, false
		case d.I < first.I:
			low = mid + 1
		default:
			high = mid
		}
	}
	return value.NewInt(kind, low), true
}

// innerBound returns the function from a time to the latest start or the earliest end of the
// windows that contain it.
func (n *Window) innerBound(end bool) func(value.Datum) (value.Datum, *value.Error) {
	return func(t value.Datum) (value.Datum, *value.Error) {
		if n.Calendar == nil {
			step := n.SlideMicros
			if n.Kind == Cumulate && !end {
				step = n.SizeMicros
			}
			if t.I -= ((t.I-n.OffsetMicros)%step + step) % step; end {
				t.I += step
			}
			return t, nil
		}
		grid, err := n.Calendar.Grid()
		if err != nil {
			return t, err
		}
		run, err := grid.Containing(t.I)
		if err != nil {
			return t, err
		}
		if t.I, _ = run.At(run.Len - 1); end {
			t.I = run.Until
		}
		return t, nil
	}
}
