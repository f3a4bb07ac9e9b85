package sysunits

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
)

// Exposure is how much a view shows of the individual rows of an input.
type Exposure int

// The exposures, in ascending order.
const (
	// ShowsTotals is for counts, sums and averages over all rows or by window.
	ShowsTotals Exposure = iota
	// ShowsKeys is for such totals together with values of the rows, as in GROUP BY customer.
	ShowsKeys
	// ShowsRows is for any other result.
	ShowsRows
)

// ExposureOf returns how much a plan shows of the rows of the relations that input selects.
func ExposureOf(n plan.Node, input func(relation uint32) bool) Exposure {
	if scan, ok := n.(*plan.Scan); ok && input(scan.Relation) {
		return ShowsRows
	}
	below := ShowsTotals
	for _, child := range n.Children() {
		below = max(below, ExposureOf(child, input))
	}
	if a, ok := n.(*plan.Aggregate); ok {
		return min(below, aggregateExposure(a))
	}
	return below
}

func aggregateExposure(a *plan.Aggregate) Exposure {
	totals := 0
	for _, c := range a.Calls {
		if slices.Contains([]plan.AggFunc{plan.CountStar, plan.Count, plan.Sum, plan.Avg}, c.Func) {
			totals++
		}
	}
	keyed := slices.ContainsFunc(a.GroupBy, func(c int) bool { return !isWindowBound(a.Input, c) })
	switch {
	case totals == len(a.Calls) && !keyed:
		return ShowsTotals
	case totals > 0:
		return ShowsKeys
	}
	return ShowsRows
}

// isWindowBound reports whether a column is the start or the end of a window. A stream can have
// columns of those names too.
func isWindowBound(n plan.Node, column int) bool {
	field := n.Schema()[column]
	if field.Name != plan.WindowStartName && field.Name != plan.WindowEndName {
		return false
	}
	windowed := false
	plan.Walk(n, func(below plan.Node) {
		switch below.(type) {
		case *plan.Window, *plan.Session:
			bounds := below.Schema()
			windowed = windowed || bounds[len(bounds)-1].Type.Kind == field.Type.Kind
		}
	})
	return windowed
}

// ViewExposure is ExposureOf for the inputs of a view that are source or derive from it. p is the
// view's plan, or nil if that is unknown. Failed rows count, because <view>_errors quotes them.
func ViewExposure(cat *catalog.Catalog, p plan.Node, st catalog.Status, source uint32) Exposure {
	if p == nil {
		return ShowsRows
	}
	exposure := ExposureOf(p, func(id uint32) bool {
		in := cat.ByID(id)
		return id == source || in != nil && in.Of == source
	})
	if st.ErrorCount > 0 {
		return max(exposure, ShowsKeys)
	}
	return exposure
}

// Shows reports whether a materialized view shows values of the rows of source, directly or through
// other views.
func Shows(cat *catalog.Catalog, status StatusFunc, view *catalog.Relation, source uint32) bool {
	shown := map[uint32]bool{source: true}
	for _, v := range cat.ReadBy(view.ID) {
		for _, in := range v.Inputs {
			if from := cat.Source(in).ID; !shown[v.ID] && (shown[in] || shown[from]) {
				p, err := plan.Decode(v.Plan)
				st, _ := status(v.ID)
				shown[v.ID] = err != nil || ViewExposure(cat, p, st, from) > ShowsTotals
			}
		}
	}
	return shown[view.ID]
}
