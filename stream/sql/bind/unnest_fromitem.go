package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// fromList is the part of a FROM clause that is combined by inner joins and commas: a list of
// relations, whose columns are numbered as if their rows were concatenated, and the conditions on
// them. ON and WHERE conditions are equivalent here. An outer join is a single item of its list,
// and has a separate list for each side.
type fromList struct {
	space *space // shared by all lists of the clause, so column numbers are unique
	items []fromItem
	conds []expr.Expr // over the columns of the clause
}

// fromItem is one relation in a FROM clause.
type fromItem struct {
	node plan.Node
	cols []int // the number in the clause of each column, or -1
	at   int
}

// addItem appends a relation and returns its scope.
func (f *fromList) addItem(n plan.Node, table string, names []string, at int) *scope {
	if f.space == nil {
		f.space = &space{}
	}
	sc := &scope{tables: []string{table}, space: f.space}
	it := fromItem{node: n, at: at}
	for i, field := range n.Schema() {
		if !field.Hidden {
			sc.star = append(sc.star, i)
		}
		it.cols = append(it.cols, f.space.width)
		sc.cols = append(sc.cols, scopeColumn{
			table: table, name: names[i], typ: field.Type, index: f.space.width,
			hidden: field.Hidden, marker: field.Hidden && names[i] == "",
		})
		f.space.width++
	}
	f.items = append(f.items, it)
	return sc
}

// positions maps the column numbers of the clause to column indexes in the item, or to -1 for
// columns of other items.
func (it fromItem) positions(width int) []int {
	pos := make([]int, width)
	for i := range pos {
		pos[i] = -1
	}
	for i, c := range it.cols {
		if c >= 0 {
			pos[c] = i
		}
	}
	return pos
}

// nextReady returns the index of the first item in rest whose lateral references are all to items
// that have been joined already.
func (f *fromList) nextReady(b *binder, placed []int, rest []fromItem) int {
	for i := range rest {
		if f.ready(b, placed, rest, i) {
			return i
		}
	}
	return 0
}

// ready reports whether rest[i] has no lateral reference to another item in rest.
func (f *fromList) ready(b *binder, placed []int, rest []fromItem, i int) bool {
	for _, c := range b.outerColumns(f.space, rest[i].node) {
		if c < len(placed) && placed[c] >= 0 {
			continue
		}
		b.PaySearch(f.space.width / 4)
		if slices.ContainsFunc(rest, func(it fromItem) bool { return slices.Contains(it.cols, c) }) {
			return false
		}
	}
	return true
}

func (it fromItem) covers(e expr.Expr) bool {
	cols := expr.Columns(e)
	return len(cols) > 0 && !slices.ContainsFunc(cols, func(i int) bool {
		return !slices.Contains(it.cols, i)
	})
}
