package engine

import (
	"slices"
	"strings"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/operator"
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
	// columns lists those that the view reads, in the row space of the version that its plan knows.
	columns []int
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
		columns := slices.Compact(slices.Sorted(slices.Values(append(use.columns, scan.Columns...))))
		out[scan.Relation] = inputUse{r, use.marks || len(scan.Frozen) > 0, columns}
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

// rerouted follows the column of the route to its present position in a view that was reshaped.
func (u inputUse) rerouted(def *catalog.Relation, version uint32) inputUse {
	if r := u.route; r != nil && def.WasReshaped() {
		if u.route = (&route{def.ColumnsAt(version)[r.column], r.key, r.nulls}); u.route.column < 0 {
			u.route = nil // its transaction has yet to replace the reader
		}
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
func (r *router) split(rows *batch.Batch, deliver func(*view, selection)) {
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
		part := selection{rows: rows}
		if sel := *picked[key]; len(sel) < rows.Len {
			part.sel = sel
		}
		for _, v := range r.views[key] {
			deliver(v, part)
		}
	}
	if hasNull {
		for _, v := range r.nulls {
			deliver(v, selection{rows: rows})
		}
	}
}

// selection is the part of a delta that a view receives. Each view copies it in its own turn, and
// only the columns that it reads, so that no copy is made that no budget pays for.
type selection struct {
	rows *batch.Batch // nil if there are none
	sel  []int32      // nil for all of them
}

func (s selection) len() int {
	if s.sel == nil && s.rows != nil {
		return s.rows.Len
	}
	return len(s.sel)
}

// gather returns the selected rows of an input. The columns that the view does not read are nil.
func (v *view) gather(
	ctx *operator.Context, id uint32, rows *batch.Batch, sel []int32,
) *batch.Batch {
	ctx.Afford(int64(len(sel)))
	bare := *rows
	bare.Cols = nil
	out := bare.Select(sel)
	out.Cols = make([]*value.Vec, len(rows.Cols))
	for _, c := range v.uses[id].columns {
		ctx.ReserveGather(rows.Cols[c:c+1], sel)
		out.Cols[c] = rows.Cols[c].Gather(sel)
	}
	return out
}
