package unnest

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// FromList is the part of a FROM clause that is combined by inner joins and commas: a list of
// relations, whose columns are numbered as if their rows were concatenated, and the conditions on
// them. ON and WHERE conditions are equivalent here. An outer join is a single item of its list,
// and has a separate list for each side.
type FromList struct {
	Space *scope.Space // shared by all lists of the clause, so column numbers are unique
	Items []FromItem
	Conds []expr.Expr // over the columns of the clause
}

// FromItem is one relation in a FROM clause.
type FromItem struct {
	Node plan.Node
	Cols []int // the number in the clause of each column, or -1
	At   int
}

// AddItem appends a relation and returns its scope.
func (f *FromList) AddItem(n plan.Node, table string, names []string, at int) *scope.Scope {
	if f.Space == nil {
		f.Space = &scope.Space{}
	}
	sc := &scope.Scope{Tables: []string{table}, Space: f.Space}
	it := FromItem{Node: n, At: at}
	for i, field := range n.Schema() {
		if !field.Hidden {
			sc.Star = append(sc.Star, i)
		}
		it.Cols = append(it.Cols, f.Space.Width)
		sc.Cols = append(sc.Cols, scope.Column{
			Table: table, Name: names[i], Type: field.Type, Index: f.Space.Width,
			Hidden: field.Hidden, Marker: field.Hidden && names[i] == "",
		})
		f.Space.Width++
	}
	f.Items = append(f.Items, it)
	return sc
}

// Positions maps the column numbers of the clause to column indexes in the item, or to -1 for
// columns of other items.
func (it FromItem) Positions(width int) []int {
	pos := make([]int, width)
	for i := range pos {
		pos[i] = -1
	}
	for i, c := range it.Cols {
		if c >= 0 {
			pos[c] = i
		}
	}
	return pos
}

// nextReady returns the index of the first item in rest whose lateral references are all to items
// that have been joined already.
func (f *FromList) nextReady(b *Binder, placed []int, rest []FromItem) int {
	for i := range rest {
		if f.ready(b, placed, rest, i) {
			return i
		}
	}
	return 0
}

// ready reports whether rest[i] has no lateral reference to another item in rest.
func (f *FromList) ready(b *Binder, placed []int, rest []FromItem, i int) bool {
	for _, c := range b.OuterColumns(f.Space, rest[i].Node) {
		if c < len(placed) && placed[c] >= 0 {
			continue
		}
		b.PaySearch(f.Space.Width / 4)
		if slices.ContainsFunc(rest, func(it FromItem) bool { return slices.Contains(it.Cols, c) }) {
			return false
		}
	}
	return true
}

func (it FromItem) covers(e expr.Expr) bool {
	cols := expr.Columns(e)
	return len(cols) > 0 && !slices.ContainsFunc(cols, func(i int) bool {
		return !slices.Contains(it.Cols, i)
	})
}
