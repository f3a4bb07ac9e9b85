package rewrite

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
)

// mayPrecede reports whether a condition may be tested before n, if that is a policy which calls a
// routine. A lookup by key may, or it would call the routine for every row. No other condition may:
// a reader that can make the routine fail, as by a setting, would learn from the error whether a
// hidden row satisfies it.
func mayPrecede(cond expr.Expr, n plan.Node) bool {
	f, ok := n.(*plan.Filter)
	return !ok || !callsForPolicy(f.Pred) || looksUp(cond, scannedKey(f.Input))
}

// scannedKey returns the key of the scan whose columns lead those of n, or nil.
func scannedKey(n plan.Node) []int {
	switch n := n.(type) {
	case *plan.Scan:
		return n.Key
	case *plan.Filter, *plan.Join:
		return scannedKey(n.Children()[0])
	}
	return nil
}

// looksUp reports whether a condition lists values for columns of a key.
func looksUp(cond expr.Expr, key []int) bool {
	switch c := cond.(type) {
	case *expr.Or:
		return !slices.ContainsFunc(c.Args, func(e expr.Expr) bool { return !looksUp(e, key) })
	case *expr.Call:
		isKey := func(e expr.Expr) bool {
			column, ok := e.(expr.Column)
			return ok && slices.Contains(key, column.Index)
		}
		fixed := func(e expr.Expr) bool { return len(expr.Columns(e)) == 0 }
		return strings.HasPrefix(strings.TrimPrefix(string(c.Fn), library.AnyPrefix), "eq(") &&
			slices.ContainsFunc(c.Args, isKey) && slices.ContainsFunc(c.Args, fixed)
	}
	return false
}

// callsForPolicy reports whether e is the condition of a policy that calls a routine.
func callsForPolicy(e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		found = found || expr.RoutineOf(e) == catalog.PolicyRoutine
		return !found
	})
	return found
}
