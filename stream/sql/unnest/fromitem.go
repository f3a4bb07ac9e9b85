package unnest

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// FromList is the part of a FROM clause that inner joins and commas make: relations side by side,
// as if their rows were concatenated, and the conditions on them. There, ON and WHERE mean the
// same. An outer join is one item of the list in which it stands, and has a list for each side.
type FromList struct {
	Space *scope.Space // shared by all lists of the clause: every column has one number in it
	Items []FromItem
	Conds []expr.Expr // over the columns of the clause
}

// FromItem is one relation of FROM.
type FromItem struct {
	Node plan.Node
	Cols []int // its columns' numbers in the clause; -1: none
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

// Positions says where the columns of a clause are in an item; -1: not there.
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

// nextReady returns the first of rest that reads nothing of the list but what is placed.
func (f *FromList) nextReady(b *Binder, placed []int, rest []FromItem) int {
	for i := range rest {
		if f.ready(b, placed, rest, i) {
			return i
		}
	}
	return 0
}

// ready reports whether item i of rest reads no column of the others in rest.
func (f *FromList) ready(b *Binder, placed []int, rest []FromItem, i int) bool {
	for _, c := range b.ReadsOf(f.Space, rest[i].Node) {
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
