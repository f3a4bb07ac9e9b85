package split

import (
	"errors"

	"weir/stream/plan"
)

// checkOrder refuses a query that observes the implicit order of its input (see package order),
// which a link does not preserve. The binder adds sort keys to such a query.
func (n *network) checkOrder(query string) error {
	ordered, err := n.plan(query)
	if err != nil {
		return nil // the caller reports it when it defines the view
	}
	unordered, err := (&network{cat: n.cat, unordered: true}).plan(query)
	if err == nil && sortKeys(ordered) == sortKeys(unordered) {
		return nil
	}
	return errors.New("its result depends on the implicit order of rows, which a link does not " +
		"keep: give each list aggregate and window an ORDER BY, and move a UNION ALL or an ordered " +
		"subquery into a materialized view of its own")
}

func sortKeys(p plan.Node) (count int) {
	plan.Walk(p, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.TopN:
			count += len(n.Keys)
		case *plan.Over:
			for _, c := range n.Calls {
				count += len(n.Keys) + len(c.Call.OrderBy)
			}
		case *plan.Aggregate:
			for _, c := range n.Calls {
				count += len(c.OrderBy)
			}
		}
	})
	return count
}
