package access

import (
	"bytes"
	"math"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// first is what ORDER BY ... LIMIT needs of the only scan of a plan, if nothing between them can
// fail: the first rows that pass its filters, and those that are equal to the last of them in the
// order.
type first struct {
	scan  *plan.Scan
	above []plan.Node    // filters and projections, nearest to the scan last
	keys  []plan.SortKey // of columns of the scan
	rows  int64
}

// firstOf finds it; nil if the plan needs all rows of its ranges.
func firstOf(n plan.Node) *first {
	sort, ok := n.(*plan.Sort)
	if !ok || len(sort.Keys) == 0 || sort.Limit <= 0 || sort.Offset > math.MaxInt64-sort.Limit {
		return nil
	}
	f := &first{rows: sort.Offset + sort.Limit}
	for n = sort.Input; ; n = n.Children()[0] {
		if f.scan, ok = n.(*plan.Scan); ok {
			break
		}
		switch n.(type) {
		case *plan.Filter, *plan.Project:
			f.above = append(f.above, n)
		default:
			return nil
		}
	}
	at := make([]int, len(f.scan.Fields)) // the scan's column of each column at hand, or -1
	for i := range at {
		at[i] = i
	}
	for _, n := range slices.Backward(f.above) {
		if slices.ContainsFunc(n.Scalars(), func(e expr.Expr) bool { return !safe(e) }) {
			return nil
		}
		if p, ok := n.(*plan.Project); ok {
			at = carried(p, at)
		}
	}
	for _, k := range sort.Keys {
		if k.Col = at[k.Col]; k.Col < 0 {
			return nil
		}
		f.keys = append(f.keys, k)
	}
	return f
}

// passes evaluates the filters over a row of the scan.
func (f *first) passes(vals []value.Datum) bool {
	for _, n := range slices.Backward(f.above) {
		var out []value.Datum
		for _, e := range n.Scalars() {
			d, fault := expr.EvalRow(e, vals, fn.Env{})
			if fault != nil { // there is none; a row that does not count makes the range longer
				return false
			}
			out = append(out, d)
		}
		if _, ok := n.(*plan.Project); ok {
			vals = out
		} else if !out[0].Bool() {
			return false
		}
	}
	return true
}

// ordered is how many columns of a path's order begin that of the answer: columns that the filters
// fix may stand between. ok is false if none does.
func (a *Access) ordered(x *catalog.Index) (n int, ok bool) {
	if a.first == nil {
		return 0, false
	}
	order := a.order(x)
	fixed := func(c int) bool { return c >= 0 && a.found[c].point != nil }
	for _, k := range a.first.keys {
		if fixed(k.Col) {
			continue
		}
		at := n
		for at < len(order) && fixed(order[at].Column) {
			at++
		}
		if at == len(order) || order[at] != (catalog.IndexColumn{
			Column: k.Col, Desc: k.Desc, NullsFirst: k.NullsFirst,
		}) {
			break
		}
		n, ok = at+1, true
	}
	return n, ok
}

// order is the order of a path, by columns of the scan; -1 is one that it does not read.
func (a *Access) order(x *catalog.Index) (out []catalog.IndexColumn) {
	if x == nil {
		for _, k := range a.Scan.Key {
			out = append(out, catalog.IndexColumn{Column: k})
		}
		return out
	}
	for _, c := range x.Columns {
		c.Column = slices.Index(a.Scan.Columns, c.Column)
		out = append(out, c)
	}
	return out
}

// Reader finds where the rows of a path end that the answer needs.
type Reader struct {
	path *Path
	key  []int // of the relation
	left int64 // rows to come
}

// Read begins with the first row of a path, nil if the answer needs all rows up to Hi. key are the
// columns of the relation's key.
func (p *Path) Read(key []int) *Reader {
	if p.first == nil {
		return nil
	}
	return &Reader{p, key, p.first.rows}
}

// Next takes the next row in the order of the path, in the row space of the relation, and reports
// whether there are enough now. Then hi is the first key that is not needed: the one behind all
// rows that are equal to this one in the answer's order.
func (r *Reader) Next(vals []value.Datum, weight int64) (hi []byte, enough bool) {
	p := r.path
	scanned := make([]value.Datum, len(p.first.scan.Columns))
	for i, c := range p.first.scan.Columns {
		scanned[i] = vals[c]
	}
	if !p.first.passes(scanned) {
		return nil, false
	}
	if r.left -= weight; r.left > 0 {
		return nil, false
	}
	var prefix []byte
	if p.Index != nil {
		x := *p.Index
		x.Columns = x.Columns[:p.ordered]
		prefix = index.AppendKeyDatums(nil, &x, vals, []byte{row.KeyTag})
	} else {
		var parts []value.Datum
		for _, k := range r.key[:p.ordered] {
			parts = append(parts, vals[k])
		}
		prefix = row.AppendKeyDatums(nil, parts)
		prefix = prefix[:min(len(prefix), row.KeyPrefixBytes)] // longer keys are in no order
	}
	if hi = index.After(prefix); bytes.Compare(hi, p.Hi) > 0 {
		hi = p.Hi
	}
	return hi, true
}
