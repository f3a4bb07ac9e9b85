package oracle

import (
	"slices"

	"weir/stream/plan"
	"weir/stream/value"
)

// search is sort.Search, whose package deterministic code may not import.
func search(n int, reached func(i int) bool) (lo int) {
	for lo < n {
		if mid := lo + (n-lo)/2; reached(mid) {
			n = mid
		} else {
			lo = mid + 1
		}
	}
	return lo
}

func countBelow(sorted []int, x int) int {
	n, _ := slices.BinarySearch(sorted, x)
	return n
}

// equalRange returns the positions lo <= i < hi among n at which side is 0, by binary search. side
// must be negative before them, and positive after them.
func equalRange(n int, side func(i int) int) (lo, hi int) {
	lo = search(n, func(i int) bool { return side(i) >= 0 })
	return lo, lo + search(n-lo, func(i int) bool { return side(lo+i) > 0 })
}

// sortByColumns sorts rows by some columns with NULLs last, then by keys, then by the columns in
// ties. It is stable.
func sortByColumns(rows []Row, columns []int, keys []plan.SortKey, ties []int) {
	slices.SortStableFunc(rows, func(a, b Row) int {
		if c := order(nil, columns, a, b); c != 0 {
			return c
		}
		return order(keys, ties, a, b)
	})
}

// lookUp returns the range of rows whose columns are not distinct from those of probe. The rows
// must be sorted by these columns.
func lookUp(rows []Row, columns []int, probe Row, probeColumns []int) (lo, hi int) {
	return equalRange(len(rows), func(i int) int {
		for k, col := range columns {
			if c := value.CompareNulls(rows[i].Vals[col], probe.Vals[probeColumns[k]], false); c != 0 {
				return c
			}
		}
		return 0
	})
}

// lookUpEqual is like lookUp, except that NULL equals nothing.
func lookUpEqual(rows []Row, columns []int, probe Row, probeColumns []int) (lo, hi int) {
	if slices.ContainsFunc(probeColumns, func(col int) bool { return probe.Vals[col].IsNull() }) {
		return 0, 0
	}
	return lookUp(rows, columns, probe, probeColumns)
}
