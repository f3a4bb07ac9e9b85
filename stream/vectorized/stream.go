package vectorized

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// minStreamedRows is the estimated size of a result from which it is streamed. A smaller one gains
// more from a scan on all workers.
const minStreamedRows = 1 << 16

// presorted returns how many leading keys of a result's order are the leading columns of a table's
// key, and whether they are all of those. It returns 0 unless the query should be streamed, which
// requires that it only filters and projects that table.
func (x *execution) presorted(order *plan.Sort) (prefix int, unique bool) {
	if x.job.Emit == nil || order.Limit >= 0 || order.Offset > 0 {
		return 0, false
	}
	keys := orderingOf(order).keys
	for n := order.Input; ; n = n.Children()[0] {
		switch n := n.(type) {
		case *plan.Filter:
		case *plan.Project:
			for i, k := range keys {
				col, ok := n.Exprs[k.Col].(expr.Column)
				if !ok {
					keys = keys[:i]
					break
				}
				keys[i].Col = col.Index
			}
		case *plan.Scan:
			for prefix < min(len(keys), len(n.Key)) && keys[prefix].Col == n.Key[prefix] &&
				!keys[prefix].Desc {
				prefix++
			}
			if prefix == 0 || !x.source.InKeyOrder(n) || x.estimate.Rows(order.Input) < minStreamedRows {
				return 0, false
			}
			return prefix, prefix == len(n.Key)
		default:
			return 0, false
		}
	}
}

// stream passes the result to the job's Emit, from a single worker so that the rows keep the order
// of the scan. Unless that is the whole order, it sorts a few runs of rows with equal prefixes at a
// time (incremental sort). It returns the rows that remain.
func (x *execution) stream(order *plan.Sort, prefix int, unique bool) *spool {
	x.workers = x.workers[:1]
	s := x.newSorter(order)
	emit := func(c *chunk) {
		rows := builder{types: s.types}
		rows.add(c)
		must(x.job.Emit(rows.batch()))
	}
	x.produce(order.Input, nil, x.stage(func(w *worker) consumer {
		if unique {
			return emit
		}
		add, some := s.consumer(w), &selection{}
		return func(c *chunk) {
			last := lastRun(c, s.keys[:prefix])
			if some.visit(c, identity[:last], add); last > 0 {
				sorted := s.finish()
				sorted.drain(emit)
				sorted.close()
				s = x.newSorter(order)
				add = s.consumer(w)
			}
			some.visit(c, identity[last:c.n], add)
		}
	}))
	return s.finish()
}

// lastRun returns the first of the rows at the end of a chunk that are equal in some keys.
func lastRun(c *chunk, keys []plan.SortKey) int {
	for i := c.n - 1; i > 0; i-- {
		for _, k := range keys {
			if col := c.cols[k.Col]; compareKey(k, col.vec, col.row(i-1), col.vec, col.row(i)) != 0 {
				return i
			}
		}
	}
	return 0
}
