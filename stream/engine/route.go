package engine

import (
	"slices"
	"strings"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// It is common for many views to read one relation, each selecting its own tenant or device with a
// filter such as WHERE tenant = 7. A router is a predicate index over such views. It looks up each
// changed row once and delivers it only to the views whose constant it matches. Each view still
// evaluates its own filter.

// route records that a view needs only those rows of an input that have a given value in one
// column.
type route struct {
	column int    // index into the input's row space
	key    string // the value, encoded as a key
	// nulls is set if the filter has further conditions. NULL does not short-circuit an AND, so those
	// are evaluated for a row that has NULL in the column, and may raise an error.
	nulls bool
}

// inputUse describes how a view reads one of its inputs.
type inputUse struct {
	route *route // nil if the view needs every row
	marks bool   // the view reads a watermarked column
}

// usesOf returns how a plan reads each relation that it scans.
func usesOf(p plan.Node) map[uint32]inputUse {
	out := map[uint32]inputUse{}
	var walk func(n, parent plan.Node)
	walk = func(n, parent plan.Node) {
		for _, c := range n.Children() {
			walk(c, n)
		}
		scan, ok := n.(*plan.Scan)
		if !ok {
			return
		}
		r := routeOf(scan, parent)
		use, seen := out[scan.Relation]
		if seen && (r == nil || use.route == nil || *r != *use.route) {
			r = nil
		}
		out[scan.Relation] = inputUse{r, use.marks || len(scan.Frozen) > 0}
	}
	walk(p, nil)
	return out
}

// routeOf returns a route if the scan is directly below a filter whose first condition is column =
// constant, and nil otherwise.
func routeOf(scan *plan.Scan, parent plan.Node) *route {
	filter, ok := parent.(*plan.Filter)
	if !ok {
		return nil
	}
	first, more := filter.Pred, false
	for and, ok := first.(*expr.And); ok; and, ok = first.(*expr.And) {
		first, more = and.Args[0], true
	}
	call, ok := first.(*expr.Call)
	if !ok || !strings.HasPrefix(string(call.Fn), "eq(") {
		return nil
	}
	for i := range 2 {
		col, isColumn := call.Args[i].(expr.Column)
		con, isConst := call.Args[1-i].(expr.Const)
		if isColumn && isConst && con.D.Kind == col.T.Kind && slices.Contains(routable, col.T.Kind) {
			return &route{scan.Columns[col.Index], string(row.AppendKeyDatum(nil, con.D)), more}
		}
	}
	return nil
}

// routable lists the kinds whose values are equal if and only if their key encodings are.
var routable = []value.Kind{
	value.Bool, value.Int2, value.Int4, value.Int8, value.Date, value.Text, value.UUID,
}

// stable removes the route if the position of its column can change. The hidden columns of a log
// shift when a column is added.
func (u inputUse) stable(def *catalog.Relation, version uint32) inputUse {
	if r := u.route; r != nil && def.Log() &&
		(def.Kind == catalog.Rejected || def.Kind == catalog.Late || r.column >= len(def.Columns) ||
			def.Columns[r.column].Since > version) {
		u.route = nil
	}
	return u
}

// router indexes the views that filter on one column of a relation.
type router struct {
	column int
	views  map[string][]*view // by the key encoding of their constant
	nulls  []*view            // views whose route has nulls set
}

func (r *router) add(v *view, to *route) {
	if r.views[to.key] = append(r.views[to.key], v); to.nulls {
		r.nulls = append(r.nulls, v)
	}
}

// split partitions rows by the router's column and calls deliver for each view that needs some of
// them.
func (r *router) split(rows *batch.Batch, deliver func(*view, *batch.Batch)) {
	col := rows.Cols[r.column]
	var keys []string
	var key []byte
	picked, hasNull := map[string]*[]int32{}, false
	for i := range rows.Len {
		if col.IsNull(i) {
			hasNull = true
			continue
		}
		key = row.AppendKeyColumn(key[:0], col, i)
		sel := picked[string(key)]
		if sel == nil {
			if r.views[string(key)] == nil {
				continue
			}
			sel, keys = new([]int32), append(keys, string(key))
			picked[keys[len(keys)-1]] = sel
		}
		*sel = append(*sel, int32(i))
	}
	for _, key := range keys {
		part := rows
		if sel := *picked[key]; len(sel) < rows.Len {
			part = selectRead(rows, sel)
		}
		for _, v := range r.views[key] {
			deliver(v, part)
		}
	}
	if hasNull {
		for _, v := range r.nulls {
			deliver(v, rows)
		}
	}
}

// selectRead is like Batch.Select for a batch in which the columns that no view reads are nil.
func selectRead(rows *batch.Batch, sel []int32) *batch.Batch {
	bare := *rows
	bare.Cols = nil
	out := bare.Select(sel)
	out.Cols = make([]*value.Vec, len(rows.Cols))
	for i, c := range rows.Cols {
		if c != nil {
			out.Cols[i] = c.Gather(sel)
		}
	}
	return out
}
