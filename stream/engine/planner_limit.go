package engine

import (
	"bytes"
	"slices"

	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

const (
	// maxSeekRows is the number of rows that the planner reads in order for a limit, and that it
	// reads for a join which an executor would do well too.
	maxSeekRows = 1 << 14
	// maxAttempts bounds how often a query runs over the first rows of a relation.
	maxAttempts = 3
)

// firstRows answers a query with a limit from the first rows of the relation that gives it its
// order. Those are enough if the result is full, since all other rows would follow it. It returns
// nil if there is no such relation, or if the query drops too many of its rows.
func (x *planner) firstRows(order *plan.Sort, env Env) *Answer {
	if order.Limit <= 0 || order.Limit > MaxLookupKeys || order.Offset > MaxLookupKeys {
		return nil
	}
	first, o := x.orderedOrigin(order)
	if first == nil {
		return x.endOfLog(order, o, env)
	}
	first.Limit = order.Offset + order.Limit
	for range maxAttempts {
		if first.Limit > maxSeekRows/2 || !x.isLarge(first.Input, int(first.Limit)/2) {
			break
		}
		rows := x.evaluate(first, maxSeekRows)
		if rows == nil {
			break
		}
		a := x.answer(order.With([]plan.Node{x.reduce(o.replace(rows))}), env)
		if a == nil || int64(a.Len()) >= order.Limit || int64(len(rows.Rows)) < first.Limit {
			return a
		}
		// Twice as many as the rows so far suggest.
		first.Limit *= min(max(2*order.Limit/int64(a.Len()+1), 4), 32)
		if a.Len() == 0 {
			first.Limit *= 4
		}
		a.Close()
	}
	return nil
}

// Offsets is a History that knows where its logs begin and end.
type Offsets interface {
	// Offsets returns the first offset that a log retains, and the next that it will assign.
	Offsets(relation uint32) (first, next int64)
}

// endOfLog is firstRows for a query in the order of weir_offset, which comes from o.
func (x *planner) endOfLog(order *plan.Sort, o origin, env Env) *Answer {
	scan, _ := o.node.(*plan.Scan)
	logs, ok := env.History.(Offsets)
	if !ok || scan == nil || scan.Stored || len(order.Keys) == 0 || o.columns[0] < 0 ||
		scan.Fields[o.columns[0]].Name != catalog.HiddenNames[catalog.HiddenOffset] {
		return nil
	}
	first, next := logs.Offsets(scan.Relation)
	offset := expr.Column{Index: o.columns[0], T: scan.Fields[o.columns[0]].Type}
	// All attempts together read less than a tenth of the log.
	for rows := order.Offset + order.Limit; rows < (next-first)/16; rows *= 16 {
		window := comparison("<", offset, value.NewInt8(first+rows))
		if order.Keys[0].Desc {
			window = comparison(">=", offset, value.NewInt8(next-rows))
		}
		input := x.reduce(o.replace(&plan.Filter{Input: scan, Pred: window}))
		a := x.answer(order.With([]plan.Node{input}), env)
		if a == nil || int64(a.Len()) >= order.Limit {
			return a
		}
		a.Close()
	}
	return nil
}

// limitBranches gives the limit of a query over UNION ALL to each branch that is one relation,
// which can then end early.
func limitBranches(order *plan.Sort) plan.Node {
	if order.Limit <= 0 || order.Limit > MaxLookupKeys || order.Offset > MaxLookupKeys {
		return order
	}
	var limit func(n plan.Node, keys []plan.SortKey, inUnion bool) plan.Node
	limit = func(n plan.Node, keys []plan.SortKey, inUnion bool) plan.Node {
		switch _, union := n.(*plan.UnionAll); {
		case len(keys) == 0:
			return n
		case inUnion && scanOf(n) != nil: // all rows that tie with the last are kept
			return &plan.TopN{Input: n, Keys: keys, Kind: plan.Rank, Limit: order.Offset + order.Limit}
		case union:
			inUnion = true
		default:
			if _, ok := n.(*plan.Project); !ok {
				return n
			}
			keys = keysBelow(n, keys)
		}
		inputs := slices.Clone(n.Children())
		for i, in := range inputs {
			inputs[i] = limit(in, keys, inUnion)
		}
		if slices.Equal(inputs, n.Children()) {
			return n
		}
		return n.With(inputs)
	}
	return order.With([]plan.Node{limit(order.Input, order.Keys, false)})
}

// keysBelow returns the leading keys that a projection copies, as keys of its input.
func keysBelow(n plan.Node, keys []plan.SortKey) (out []plan.SortKey) {
	for _, k := range keys {
		if _, k.Col = plan.InputColumn(n, k.Col); k.Col < 0 {
			break
		}
		out = append(out, k)
	}
	return out
}

// orderedOrigin finds a part of a query that has the leading columns of its order, and can be read
// in that order. It returns the query for the first rows of that part, or nil if there is none or
// the query can be read in order as it is.
func (x *planner) orderedOrigin(order *plan.Sort) (*plan.Sort, origin) {
	keys := slices.Clip(order.Keys)
	if !order.Ties { // the visible columns break ties
		for _, c := range plan.Visible(order.Schema()) {
			keys = append(keys, plan.SortKey{Col: c})
		}
	}
	columns := make([]int, len(keys))
	for i, k := range keys {
		columns[i] = k.Col
	}
	o := originOf(order.Input, columns)
	if scanOf(o.node) == nil {
		return nil, o
	}
	whole, ok := x.onlyPath(o.node)
	for original := o.parent == nil; ok && len(keys) > 0 && o.columns[0] >= 0; original = false {
		first := &plan.Sort{Input: o.node, Limit: 1, Ties: true}
		for i := 0; i < len(keys) && o.columns[i] >= 0; i++ {
			k := keys[i]
			k.Col = o.columns[i]
			first.Keys = append(first.Keys, k)
		}
		// A path that the filters narrow may well be shorter than one in the right order.
		if p, _ := x.onlyPath(first); p.First() && (whole.Whole() || sameRange(p, whole)) {
			if original {
				break
			}
			return first, o
		}
		if !payPlan(&x.env, o.node, 1) || !o.descendOneCondition() {
			break
		}
	}
	return nil, o
}

// descendOneCondition is descend, but passes only the last conjunct of a filter.
func (o *origin) descendOneCondition() bool {
	if f, ok := o.node.(*plan.Filter); ok {
		if all := plan.Conjuncts(f.Pred); len(all) > 1 {
			last := len(all) - 1
			o.node = &plan.Filter{Input: filtered(f.Input, all[:last]), Pred: all[last]}
		}
	}
	return o.descend()
}

// filtered returns the rows of n that satisfy all conditions, of which there must be some.
func filtered(n plan.Node, conditions []expr.Expr) plan.Node {
	if len(conditions) == 1 {
		return &plan.Filter{Input: n, Pred: conditions[0]}
	}
	return &plan.Filter{Input: n, Pred: &expr.And{Args: conditions}}
}

// onlyPath returns the path of a plan that reads one range.
func (x *planner) onlyPath(p plan.Node) (_ access.Path, ok bool) {
	paths := pathsThrough(Accesses(p, x.env.Indexes, x.env.Budget), x.env.Indexes)
	if len(paths) != 1 {
		return access.Path{}, false
	}
	return paths[0], true
}

func sameRange(p, q access.Path) bool {
	return p.Index == q.Index && bytes.Equal(p.Lo, q.Lo) && bytes.Equal(p.Hi, q.Hi)
}

// topRows is firstRows for the limit of a subquery. It returns nil if that has not succeeded.
func (x *planner) topRows(n *plan.TopN) plan.Node {
	if len(n.PartitionBy) > 0 || n.Numbered || n.Kind != plan.RowNumber {
		return nil
	}
	order := &plan.Sort{Input: n.Input, Keys: n.Keys, Limit: n.Limit, Offset: n.Offset}
	if rows := x.valuesOf(n.Schema(), x.firstRows(order, x.env), maxSeekRows); rows != nil {
		return rows
	}
	return nil
}

// equalRowsWanted returns how many rows the node above needs of n, if n filters a relation and all
// its rows are the same, as in EXISTS. Otherwise it returns 0.
func equalRowsWanted(n plan.Node, above []plan.Node) int64 {
	varies := func(e expr.Expr) bool { return !expr.IsConst(e) }
	if p, ok := n.(*plan.Project); !ok || len(above) == 0 || scanOf(p) == nil ||
		slices.ContainsFunc(p.Exprs, varies) {
		return 0
	}
	switch parent := above[len(above)-1].(type) {
	case *plan.Sort:
		if !parent.Ties && parent.Limit > 0 {
			return parent.Offset + parent.Limit
		}
	case *plan.TopN:
		if parent.Kind == plan.RowNumber && parent.Limit > 0 {
			return parent.Offset + parent.Limit
		}
	case *plan.Aggregate:
		if len(parent.Calls) == 0 {
			return 1
		}
	case *plan.Join:
		if parent.Kind.Half() && parent.Right == n && parent.Left != n {
			return 1
		}
	}
	return 0
}

// anyRows returns up to a number of the rows of a scan with filters, or nil if they are too rare.
func (x *planner) anyRows(n plan.Node, wanted int64) plan.Node {
	s := &seeker{planner: x, left: MaxLookupKeys}
	p, ok := x.onlyPath(n)
	scan, found := scanOf(n), &plan.Values{Fields: n.Schema()}
	if r := x.rels[scan.Relation]; !ok || wanted > MaxLookupKeys || scan.Version != r.def.Version ||
		!s.read(r, p, n, func(row []value.Datum) bool {
			return s.keep(found, row) && int64(len(found.Rows)) < wanted
		}) || s.full {
		return nil
	}
	return found
}
