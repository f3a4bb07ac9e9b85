package oracle

import (
	"bytes"
	"slices"

	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// fold computes a call over the rows of a group, which differ and have weights above 0.
func fold(
	c plan.AggCall, in []plan.Field, rows []Row, limits *fn.Limits,
) (value.Datum, *value.Error) {
	list := inOrder(c, in, taking(c, rows))
	if len(list) == 0 && c.Func != plan.CountStar && c.Func != plan.Count {
		return value.Datum{}, nil
	}
	call := aggregates.Call{Type: c.Type, Wide: c.Wide, Limits: limits}
	if c.Arg >= 0 {
		call.Arg = in[c.Arg].Type
	}
	return c.Func.Def().Naive(call, list)
}

// taking returns the rows that take part in a call: FILTER lets them in, and no argument is NULL
// that must not be. Functions of sums skip rows where either argument is.
func taking(c plan.AggCall, rows []Row) (out []Row) {
	f := c.Func.Def()
	for _, r := range rows {
		switch {
		case c.Filter >= 0 && !r.Vals[c.Filter].Bool():
		case !f.Nulls && r.Vals[c.Arg].IsNull():
		case f.ByExtra && r.Vals[c.Extra].IsNull():
		case f.Family == aggregates.Additive && c.Extra >= 0 && r.Vals[c.Extra].IsNull():
		default:
			out = append(out, r)
		}
	}
	return out
}

// inOrder sorts the rows of a call as it says, then by its arguments; DISTINCT keeps one of equal
// ones.
func inOrder(c plan.AggCall, in []plan.Field, rows []Row) (out []aggregates.Input) {
	var cols []int
	for _, col := range []int{c.Arg, c.Extra} {
		if col >= 0 {
			cols = append(cols, col)
		}
	}
	f := c.Func.Def()
	distinct := c.Distinct && len(cols) > 0 && f.Family != aggregates.Extreme
	sorted := slices.Clone(rows)
	if distinct && f.Family == aggregates.Additive {
		for i, r := range sorted {
			vals := slices.Clone(r.Vals)
			for _, col := range cols {
				vals[col] = row.Canonical(in[col].Type, vals[col])
			}
			sorted[i].Vals = vals
		}
	}
	keys := c.OrderBy
	switch {
	case f.ByValue:
		keys = nil
	case f.ByExtra && f.OrderSensitive:
		keys = append([]plan.SortKey{{Col: c.Extra}}, keys...)
	case f.ByExtra:
		keys = []plan.SortKey{{Col: c.Extra}}
	}
	sorted = sortedBytewise(keys, cols, sorted)
	for i, r := range sorted {
		if distinct && i > 0 && compareRows(nil, cols, sorted[i-1], r) == 0 {
			continue
		}
		g := aggregates.Input{Weight: r.Weight}
		if distinct {
			g.Weight = 1
		}
		if c.Arg >= 0 {
			g.Arg = r.Vals[c.Arg]
		}
		if c.Extra >= 0 {
			g.Extra = r.Vals[c.Extra]
		}
		out = append(out, g)
	}
	return out
}

// sortedBytewise sorts rows by keys, then by columns, then by their bytes, which tell apart what
// compares equal. Each row is encoded once, not at each comparison.
func sortedBytewise(keys []plan.SortKey, cols []int, rows []Row) []Row {
	type encodedRow struct {
		Row
		bytes []byte
	}
	// Sorting anything but pointers adds 25 KB to the verifier in the browser.
	all, sorted := make([]encodedRow, len(rows)), make([]*encodedRow, len(rows))
	for i, r := range rows {
		all[i], sorted[i] = encodedRow{r, encoded(cols, r)}, &all[i]
	}
	slices.SortStableFunc(sorted, func(a, b *encodedRow) int {
		if c := compareRows(keys, cols, a.Row, b.Row); c != 0 {
			return c
		}
		return bytes.Compare(a.bytes, b.bytes)
	})
	out := make([]Row, len(rows))
	for i, r := range sorted {
		out[i] = r.Row
	}
	return out
}

func compareRows(keys []plan.SortKey, cols []int, a, b Row) int {
	for _, k := range keys {
		x, y := a.Vals[k.Col], b.Vals[k.Col]
		c := value.CompareNulls(x, y, k.NullsFirst != k.Desc)
		if k.Desc {
			c = -c
		}
		if c != 0 {
			return c
		}
	}
	for _, col := range cols {
		if c := value.CompareNulls(a.Vals[col], b.Vals[col], false); c != 0 {
			return c
		}
	}
	return 0
}

func encoded(cols []int, r Row) []byte {
	var vals []value.Datum
	for _, col := range cols {
		vals = append(vals, r.Vals[col])
	}
	return row.AppendRowDatums(nil, vals)
}
