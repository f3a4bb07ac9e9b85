package plan

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"weir/stream/expr"
)

// Comparable reports whether the two queries are known to divide the rows of their inputs alike.
// One of them may have further branches, if the other does not read their relations. stream returns
// the stream that a relation is derived from, or else the relation itself.
func (c *Cutover) Comparable(old, next Node, stream func(uint32) uint32, pay Pay) bool {
	d := &deriver{stream: stream, pay: pay}
	plans := [2]Node{old, next}
	var divisions [2][]division
	for i, n := range plans {
		for _, t := range thresholds(n, c.Column, c.First, pay) {
			rule := digest(d.column(t.node, t.col), t.least.I)
			divisions[i] = append(divisions[i], division{rule, d.inputs(t.node)})
		}
	}
	var further [2]bool
	for i := range plans {
		rules, read := map[string]bool{}, d.inputs(plans[1-i])
		for _, other := range divisions[1-i] {
			rules[other.rule] = true
		}
		for _, own := range divisions[i] {
			if rules[own.rule] {
				continue
			}
			if slices.ContainsFunc(own.inputs, func(id uint32) bool { return slices.Contains(read, id) }) {
				return false
			}
			further[i] = true
		}
	}
	return !further[0] || !further[1] // otherwise both could have the same rows, as through a view
}

// division is the rule by which one branch of a query divides the rows of its inputs.
type division struct {
	rule   string
	inputs []uint32
}

// deriver describes how values follow from the rows of relations. Two descriptions are equal only
// if each row gets the same value from both.
type deriver struct {
	stream  func(uint32) uint32
	pay     Pay
	unknown int // the number of values that it could not describe
}

func (d *deriver) inputs(n Node) []uint32 {
	ids := slices.Clone(Inputs(n))
	for i, id := range ids {
		ids[i] = d.stream(id)
	}
	return ids
}

// unique returns a description that equals no other.
func (d *deriver) unique() string {
	d.unknown++
	return fmt.Sprint("unknown ", d.unknown)
}

func (d *deriver) column(n Node, col int) string {
	d.pay(expr.Column{Index: col})
	switch n := n.(type) {
	case *Scan:
		return digest("scan", d.stream(n.Relation), n.Columns[col])
	case *Project:
		return d.expr(n.Input, n.Exprs[col])
	case *Retract, *Lateness, *TemporalFilter, *Admit:
		if in := n.Children()[0]; col < Width(in) {
			return d.column(in, col)
		}
	case *UnionAll, *SetOp:
		var branches []string
		for _, in := range n.Children() {
			branches = append(branches, d.column(in, col))
		}
		return digest("branches", branches)
	case *Window:
		if bound := col - Width(n.Input); bound >= 0 {
			w := *n
			w.TimeCol = 0
			return digest("window", w.encode(nil), bound, d.column(n.Input, n.TimeCol))
		}
	case *Session:
		if bound := col - Width(n.Input); bound >= 0 {
			var keys []string
			for _, c := range append([]int{n.TimeCol}, n.PartitionBy...) {
				keys = append(keys, d.column(n.Input, c))
			}
			return digest("session", n.GapMicros, n.Inclusive, bound, keys, d.rows(n.Input))
		}
	}
	if in, at := ColumnBelow(n, col); in != nil {
		return d.column(in, at)
	}
	return d.unique()
}

func (d *deriver) expr(in Node, e expr.Expr) string {
	if c, ok := e.(expr.Column); ok {
		return d.column(in, c.Index)
	}
	d.pay(e)
	var read []string
	shape := expr.Remap(e, func(col int) int {
		read = append(read, d.column(in, col))
		return 0
	})
	return digest("expression", expr.AppendExpr(nil, shape), read)
}

// rows describes which rows a node has, since the bounds of a session depend on all of them.
func (d *deriver) rows(n Node) string {
	switch n := n.(type) {
	case *Scan:
		return digest("scan", d.stream(n.Relation))
	case *Filter:
		return digest("filter", d.expr(n.Input, n.Pred), d.rows(n.Input))
	case *Project, *Retract, *Lateness, *LateInput:
		return d.rows(n.Children()[0])
	}
	return d.unique()
}

// digest keeps descriptions short, however often an expression repeats a column.
func digest(parts ...any) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, parts...)))
}
