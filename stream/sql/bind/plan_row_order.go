package bind

import (
	"cmp"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/plan"
	"weir/stream/sql/order"
)

// resolveOrder validates a plan and makes the order of its rows and enum values explicit. The plan
// of a plain view is only validated: its order is resolved with each query that reads it.
func (b *binder) resolveOrder(n plan.Node, use order.Use) (plan.Node, error) {
	if b.rules.Has(legacy.RowsLoseOrder) && use != order.Unordered {
		n = legacyInsertionOrder(n)
	}
	if err := b.checkPlan(n); err != nil || b.inPlainView {
		return n, err
	}
	out := b.sortBeforeVolatile(n)
	if !b.rules.Has(legacy.EnumsSortAsText) {
		b.sorting = true
		out = order.ByRanks(out, b.Meter, sortRanks{b})
		b.sorting = false
		if err := cmp.Or(b.sortErr, b.checkPatterns(n)); err != nil {
			return nil, err
		}
	}
	if !b.rules.Has(legacy.RowsLoseOrder) {
		check := &arrivalCheck{b: b}
		if out = order.Resolve(out, use, b.Meter, b.orderOptions(out, check)); check.err != nil {
			return nil, check.err
		}
	}
	if out == n {
		return n, nil
	}
	return out, b.checkPlan(out)
}

func (b *binder) orderOptions(n plan.Node, check *arrivalCheck) order.Options {
	o := order.Options{Keyed: b.addKeyColumns, ExplicitOnly: b.opts.Unordered}
	if !b.rules.Has(legacy.EqualTimesOrderedByValue) {
		o.Locate, o.Tied, o.Keep = b.locateArrival, check.tied, b.keepArrival(n)
	}
	if !b.rules.Has(legacy.LastValueIsGreatest) {
		o.Unordered = check.unordered
	}
	return o
}

func (b *binder) sortBeforeVolatile(n plan.Node) plan.Node {
	if b.rules.Has(legacy.VolatileCalledBeforeSort) {
		return n
	}
	return order.SortBeforeVolatile(n, b.Meter)
}

// addKeyColumns appends the key columns to a scan that comes from a plain view and does not read
// them.
func (b *binder) addKeyColumns(s *plan.Scan) *plan.Scan {
	r := b.catalog.ByID(s.Relation)
	if s.Key != nil || len(s.Through) == 0 || r == nil {
		return s
	}
	b.payDefinition(r)
	all, out := ScanOf(r), *s
	for _, k := range all.Key {
		at := slices.Index(out.Columns, k)
		if at < 0 {
			at = len(out.Columns)
			out.Columns = append(slices.Clip(out.Columns), k)
			out.Fields = append(slices.Clip(out.Fields), all.Fields[k])
		}
		out.Key = append(out.Key, at)
	}
	return &out
}
