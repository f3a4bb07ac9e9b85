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

// first is what ORDER BY ... LIMIT, min or max needs of a scan, if nothing between them can fail:
// the first rows that pass its filters, and those that are equal to the last of them in the order.
type first struct {
	scan  *plan.Scan
	above []plan.Node    // filters and projections, nearest to the scan last
	keys  []plan.SortKey // of columns of the scan
	rows  int64
	// extreme is set for min and max, which skip the rows whose only key is NULL.
	extreme bool
	work    int64 // of evaluating the filters for one row
}

// firstOf finds it for a Sort, under the basic rules; nil if all rows of the range are needed.
func firstOf(parent plan.Node, scan *plan.Scan, above []plan.Node) *first {
	sort, ok := parent.(*plan.Sort)
	if !ok || len(sort.Keys) == 0 || sort.Limit <= 0 || sort.Offset > math.MaxInt64-sort.Limit {
		return nil
	}
	for _, n := range above {
		if slices.ContainsFunc(n.Scalars(), func(e expr.Expr) bool { return !safe(e) }) {
			return nil
		}
	}
	keys, all := scanKeys(sort.Keys, scan, above)
	if !all {
		return nil
	}
	return &first{scan: scan, above: above, keys: keys, rows: sort.Offset + sort.Limit}
}

// scanKeys translates sort keys to columns of the scan, up to the first that is computed.
func scanKeys(
	keys []plan.SortKey, scan *plan.Scan, above []plan.Node,
) (out []plan.SortKey, all bool) {
	at := identity(len(scan.Fields))
	for _, n := range slices.Backward(above) {
		if p, ok := n.(*plan.Project); ok {
			at = carried(p, at)
		}
	}
	for _, k := range keys {
		if k.Col = at[k.Col]; k.Col < 0 {
			return out, false
		}
		out = append(out, k)
	}
	return out, true
}

// firstsOf is firstOf under the extended rules. An aggregate has one for each call.
func firstsOf(parent plan.Node, scan *plan.Scan, above []plan.Node) (out []*first) {
	f := first{scan: scan, rows: 1}
	var orders [][]plan.SortKey
	switch n := parent.(type) {
	case *plan.Sort:
		orders = f.limited(n.Input, n.Keys, n.Limit, n.Offset, n.Ties)
	case *plan.TopN:
		if len(n.PartitionBy) == 0 && n.Kind != plan.DenseRank {
			orders = f.limited(n.Input, n.Keys, n.Limit, n.Offset, n.Kind == plan.Rank)
		}
	case *plan.Aggregate:
		orders, f.extreme = extremes(n), true
	}
	if orders == nil || !f.setFilters(above) {
		return nil
	}
	for _, order := range orders {
		each := f
		if each.keys, _ = scanKeys(order, scan, above); each.keys == nil {
			return nil
		}
		out = append(out, &each)
	}
	return out
}

// limited sets the number of rows for a limit, and returns its order. Unless all ties are kept, the
// visible columns break them.
func (f *first) limited(
	in plan.Node, keys []plan.SortKey, limit, offset int64, ties bool,
) [][]plan.SortKey {
	if limit <= 0 || offset > math.MaxInt64-limit {
		return nil
	}
	f.rows = offset + limit
	if ties {
		return [][]plan.SortKey{keys}
	}
	fields := in.Schema()
	sorted := make([]bool, len(fields))
	for _, k := range keys {
		sorted[k.Col] = true
	}
	keys = slices.Clip(keys)
	for _, c := range plan.Visible(fields) {
		if !sorted[c] {
			keys = append(keys, plan.SortKey{Col: c})
		}
	}
	return [][]plan.SortKey{keys}
}

// maxExtremes is the number of calls of an aggregate up to which each reads its own rows.
const maxExtremes = 8

// extremes returns the order for each call of an aggregate that only computes min and max.
func extremes(n *plan.Aggregate) (orders [][]plan.SortKey) {
	if len(n.GroupBy) > 0 || len(n.Calls) > maxExtremes {
		return nil
	}
	for _, c := range n.Calls {
		if c.Func != plan.Min && c.Func != plan.Max || c.Filter >= 0 || len(c.OrderBy) > 0 {
			return nil
		}
		orders = append(orders, []plan.SortKey{{Col: c.Arg, Desc: c.Func == plan.Max}})
	}
	return orders
}

// nodesPerUnit is the number of expression nodes or array elements that a unit of work evaluates.
const nodesPerUnit = 16

// setFilters keeps the nodes that a Reader must evaluate: those up to the last filter. It reports
// whether these are simple, and whether the rest cannot fail.
func (f *first) setFilters(above []plan.Node) bool {
	nodes := 0
	for i, n := range above {
		if _, filter := n.(*plan.Filter); filter && f.above == nil {
			f.above = above[i:]
		}
		for _, e := range n.Scalars() {
			if !skippable(e, true) || f.above != nil && !simple(e, &nodes) {
				return false
			}
		}
	}
	f.work = int64(nodes / nodesPerUnit)
	return true
}

// simple reports whether e depends only on its row, and takes time in proportion to its size, which
// it adds to size.
func simple(e expr.Expr, size *int) bool {
	*size++
	switch e := e.(type) {
	case expr.Column, *expr.And, *expr.Or, *expr.Coalesce:
	case expr.Const:
		*size += len(e.D.S) / 8
	case *expr.Call:
		_, _, prefix := prefixTest(e)
		if prefix && function(e) == "like" {
			_, rest := likePrefix(e.Args[1].(expr.Const).D.S)
			prefix = len(rest) <= 1
		}
		_, list := constantArg(e, 1, value.Array)
		if !isHarmless(e) && !prefix && !(list && function(e) == anyEqual) && Unwidened(e) == e {
			return false
		}
	default:
		return false
	}
	return !slices.ContainsFunc(expr.Children(e), func(a expr.Expr) bool { return !simple(a, size) })
}

// passes evaluates the filters over a row of the scan.
func (f *first) passes(vals []value.Datum) bool {
	if f.extreme && vals[f.keys[0].Col].IsNull() {
		return false
	}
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

// ordered is how many columns of a path's order begin that of the answer, and whether the path must
// be read backward for that. It is 0 if none does. points are the parts of the path's leading
// columns.
func (a *Access) ordered(x *catalog.Index, points [][]byte) (n int, backward bool) {
	if a.first == nil {
		return 0, false
	}
	order, size := a.order(x), 0
	for _, p := range points {
		size += len(p)
	}
	// All rows that pass the filters agree in a fixed column, as do all rows in the range of an
	// alternative, unless its bounds are too long to be exact.
	fixed := func(c int) bool {
		return c >= 0 && (a.found[c].point != nil || a.extended && size < index.MaxColumnBytes &&
			slices.ContainsFunc(order[:len(points)], func(o catalog.IndexColumn) bool {
				return o.Column == c
			}))
	}
	if n = a.first.matches(order, fixed, false); n > 0 || !a.extended {
		return n, false
	}
	n = a.first.matches(order, fixed, true)
	return n, n > 0
}

// matches is how many columns of an order, or of its reverse, begin that of the answer. Fixed
// columns may stand between.
func (f *first) matches(order []catalog.IndexColumn, fixed func(int) bool, reverse bool) (n int) {
	for _, k := range f.keys {
		if fixed(k.Col) {
			continue
		}
		at := n
		for at < len(order) && fixed(order[at].Column) {
			at++
		}
		if at == len(order) || order[at].Column != k.Col || (order[at].Desc != k.Desc) != reverse ||
			!f.extreme && (order[at].NullsFirst != k.NullsFirst) != reverse {
			break
		}
		n = at + 1
	}
	return n
}

// order is the order of a path, by columns of the scan; -1 is an expression, or a column that it
// does not read.
func (a *Access) order(x *catalog.Index) (out []catalog.IndexColumn) {
	if x == nil {
		key := a.Scan.Key
		if a.extended {
			key = a.key
		}
		for _, k := range key {
			out = append(out, catalog.IndexColumn{Column: k})
		}
		return out
	}
	for _, c := range x.Columns {
		if c.Column = slices.Index(a.Scan.Columns, c.Column); c.Expr != "" {
			c.Column = -1
		}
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

// Read begins with the first row of a path, or its last if the path is Backward. It returns nil if
// the answer needs all rows. key are the columns of the relation's key.
func (p *Path) Read(key []int) *Reader {
	if p.first == nil {
		return nil
	}
	return &Reader{p, key, p.first.rows}
}

// Work returns the units of work that a call of Next takes.
func (r *Reader) Work() int64 { return r.path.first.work }

// Next takes the next row in the direction of the path, in the row space of the relation, and
// reports whether there are enough now. Then end replaces the path's Hi, or its Lo if it is
// Backward. The range still has all rows that are equal to this one in the answer's order.
func (r *Reader) Next(vals []value.Datum, weight int64) (end []byte, enough bool) {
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
	if p.Backward {
		return slices.MaxFunc([][]byte{prefix, p.Lo}, bytes.Compare), true
	}
	return slices.MinFunc([][]byte{index.After(prefix), p.Hi}, bytes.Compare), true
}
