package compile

import "weir/stream/plan"

// freeRepeats is how often a key may contain one column without further charge.
const freeRepeats = 2

// keyRepeats returns the greatest number of times that one column occurs in a key of a node. It may
// return 0 instead of a number up to freeRepeats.
func keyRepeats(n plan.Node) (most int) {
	switch n := n.(type) {
	case *plan.Join:
		return max(repeats(n.LeftKeys, nil), repeats(n.RightKeys, nil))
	case *plan.Asof:
		return max(repeats(n.LeftKeys, nil), repeats(n.RightKeys, nil))
	case *plan.Over:
		return repeats(n.PartitionBy, n.Keys)
	case *plan.TopN:
		return repeats(n.PartitionBy, n.Keys)
	case *plan.Session:
		return repeats(n.PartitionBy, nil)
	case *plan.Match:
		return repeats(n.PartitionBy, nil)
	case *plan.Aggregate:
		for _, c := range n.Calls {
			most = max(most, repeats(nil, c.OrderBy))
		}
		return max(most, repeats(n.GroupBy, nil))
	}
	return 0
}

func repeats(columns []int, keys []plan.SortKey) (most int) {
	if len(columns)+len(keys) <= freeRepeats {
		return 0
	}
	times := map[int]int{}
	for _, c := range columns {
		times[c]++
		most = max(most, times[c])
	}
	for _, k := range keys {
		times[k.Col]++
		most = max(most, times[k.Col])
	}
	return most
}
