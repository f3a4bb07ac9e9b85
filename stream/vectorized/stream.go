package vectorized

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// minStreamedRows is the estimated size of a result from which it is streamed. A smaller one gains
// more from a scan on all workers.
const minStreamedRows = 1 << 16

// streams reports whether a query can emit its rows as it reads them: it filters and projects one
// table, whose key is the beginning of the result's order.
func (x *execution) streams(order *plan.Sort) bool {
	if x.job.Emit == nil || order.Limit >= 0 || order.Offset > 0 {
		return false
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
			return beginsWithKey(keys, n) && x.source.InKeyOrder(n) &&
				x.estimate.Rows(order.Input) >= minStreamedRows
		default:
			return false
		}
	}
}

func beginsWithKey(keys []plan.SortKey, n *plan.Scan) bool {
	if len(n.Key) == 0 || len(keys) < len(n.Key) {
		return false
	}
	for i, col := range n.Key {
		if keys[i].Col != col || keys[i].Desc {
			return false
		}
	}
	return true
}

// stream passes the rows of a node to the job's Emit, from a single worker so that they keep their
// order. It returns an empty spool.
func (x *execution) stream(n plan.Node) *spool {
	types := plan.Types(n.Schema())
	x.workers = x.workers[:1]
	x.produce(n, nil, x.stage(func(*worker) consumer {
		return func(c *chunk) {
			rows := builder{types: types}
			rows.add(c)
			must(x.job.Emit(rows.batch()))
		}
	}))
	return x.newSpool(x.newStore(), types)
}
