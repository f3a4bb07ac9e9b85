package lineage

import (
	"maps"
	"math"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Read is a request for the rows of a relation that satisfy some conditions.
type Read struct {
	Def      *catalog.Relation
	conds    []cond          // over the row space, the cheapest first
	programs []*expr.Program // of conds, compiled on first use
}

func newRead(def *catalog.Relation, conds []cond) *Read {
	slices.SortStableFunc(conds, func(a, b cond) int { return size(a.e) - size(b.e) })
	return &Read{Def: def, conds: conds, programs: make([]*expr.Program, len(conds))}
}

// ReadKey returns the request for the row of a stored relation that has the same key as vals. Only
// the key columns of vals are used.
func ReadKey(def *catalog.Relation, vals []value.Datum) *Read {
	var conds []cond
	for _, k := range keyColumns(def) {
		conds = append(conds, oneOf(expr.Column{Index: k, T: def.Columns[k].Type},
			[]*item{{vals: vals}}, k))
	}
	return newRead(def, conds)
}

// keyColumns returns the columns by which a stored relation is ordered.
func keyColumns(def *catalog.Relation) []int {
	if len(def.Key) > 0 {
		return def.Key
	}
	return firstColumns(len(def.Columns))
}

func firstColumns(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}

// Matches reports whether a row is asked for.
func (r *Read) Matches(vals []value.Datum) bool { return allHold(r.conds, vals) }

// Columns returns the columns that Select reads, and those that identify a row.
func (r *Read) Columns() (out []int) {
	if r.Def.Log() {
		out = []int{OffsetColumn(r.Def)}
	} else {
		out = slices.Clone(keyColumns(r.Def))
	}
	for _, c := range r.conds {
		out = append(out, expr.Columns(c.e)...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Offsets returns the bounds of the offsets of the requested rows of a log.
func (r *Read) Offsets() access.Interval {
	at := access.Interval{From: 0, To: math.MaxInt64}
	for _, c := range r.conds {
		if c.column() == OffsetColumn(r.Def) {
			lo, hi := c.bounds()
			at = access.Interval{From: max(at.From, lo), To: min(at.To, hi)}
		}
	}
	return at
}

// bounds returns the bounds of a condition on an integral kind.
func (c *cond) bounds() (lo, hi int64) {
	lo, hi = math.MinInt64, math.MaxInt64
	if !c.lo.IsNull() {
		lo = c.lo.I
	}
	if !c.hi.IsNull() {
		hi = c.hi.I
	}
	return lo, hi
}

// Range is the keys with Lo <= key < Hi.
type Range struct{ Lo, Hi []byte }

// Ranges returns disjoint key ranges, in ascending order, that hold the requested rows of a stored
// relation. narrowed is false if the only range is the entire relation.
func (r *Read) Ranges() (out []Range, narrowed bool) {
	prefixes := []string{string([]byte{row.KeyTag})}
	for _, k := range keyColumns(r.Def) {
		i := slices.IndexFunc(r.conds, func(c cond) bool { return c.pins(k) })
		if i < 0 || len(prefixes)*len(r.conds[i].set) > MaxRead {
			break
		}
		parts := slices.Sorted(maps.Keys(r.conds[i].set))
		var longer []string
		for _, p := range prefixes {
			for _, part := range parts {
				longer = append(longer, p+part)
			}
		}
		prefixes, narrowed = longer, true
	}
	for _, p := range prefixes {
		lo, hi := index.Widen([]byte(p), index.After([]byte(p)), row.KeyPrefixBytes)
		out = append(out, Range{lo, hi})
	}
	return Union(out), narrowed
}

// Union sorts ranges in place, and merges those that overlap or touch.
func Union(ranges []Range) (out []Range) {
	slices.SortFunc(ranges, func(a, b Range) int { return slices.Compare(a.Lo, b.Lo) })
	for _, r := range ranges {
		last := len(out) - 1
		if last < 0 || slices.Compare(out[last].Hi, r.Lo) < 0 {
			out = append(out, r)
		} else if slices.Compare(out[last].Hi, r.Hi) < 0 {
			out[last].Hi = r.Hi
		}
	}
	return out
}

// Select returns the positions of the requested rows in a batch, which needs only the Columns.
// zones, if not nil, has the minimum and maximum of each integral column without NULLs.
func (r *Read) Select(b *batch.Batch, zones []access.Interval) []int32 {
	if zones != nil && slices.ContainsFunc(r.conds, func(c cond) bool { return c.skips(b, zones) }) {
		return nil
	}
	var sel []int32 // nil until the first condition has been applied
	for i := range r.conds {
		if sel = r.narrow(i, b, sel); len(sel) == 0 {
			return nil
		}
	}
	if sel == nil {
		for i := range b.Len {
			sel = append(sel, int32(i))
		}
	}
	return sel
}

// skips reports whether the zone map of a batch rules out all its rows. That requires the
// expression to be a non-decreasing function of one column.
func (c *cond) skips(b *batch.Batch, zones []access.Interval) bool {
	col := plan.Carries(c.e)
	if col < 0 || b.Len == 0 || !integral(b.Cols[col].Type.Kind) || b.Cols[col].Nulls != nil {
		return false
	}
	vals := make([]value.Datum, col+1)
	at := func(x int64) (int64, bool) {
		vals[col] = value.NewInt(b.Cols[col].Type.Kind, x)
		d, err := expr.EvalRow(c.e, vals, fn.Env{Limits: fn.StoredLimits})
		return d.I, err == nil && !d.IsNull()
	}
	lo, hi := c.bounds()
	least, ok := at(zones[col].From)
	most, ok2 := at(zones[col].To)
	return ok && ok2 && (most < lo || least > hi)
}

// narrow applies condition i to the rows in sel, or to all rows if sel is nil.
func (r *Read) narrow(i int, b *batch.Batch, sel []int32) (out []int32) {
	c := &r.conds[i]
	if r.programs[i] == nil && c.column() < 0 {
		r.programs[i], _ = expr.Compile(c.e) // the view's own circuit has compiled it
	}
	if col := c.column(); col >= 0 && sel == nil {
		return c.search(b.Cols[col], b.Len)
	} else if col >= 0 {
		out = c.search(b.Cols[col].Gather(sel), len(sel))
	} else {
		in := &batch.Batch{Cols: slices.Clone(b.Cols), Len: b.Len}
		if sel != nil {
			for _, col := range expr.Columns(c.e) {
				in.Cols[col], in.Len = b.Cols[col].Gather(sel), len(sel)
			}
		}
		v, failed := r.programs[i].Eval(in, fn.Env{Limits: fn.StoredLimits})
		out = c.search(v, in.Len)
		if c.null { // a row that fails has NULL
			out = slices.DeleteFunc(out, func(at int32) bool {
				return slices.ContainsFunc(failed, func(e fn.RowError) bool { return int32(e.Row) == at })
			})
		}
	}
	if sel != nil {
		for k, at := range out {
			out[k] = sel[at]
		}
	}
	return out
}

// search returns the positions of the accepted values among the first n of a column.
func (c *cond) search(v *value.Vec, n int) (out []int32) {
	var key []byte
	accepts := func(i int) bool {
		if c.set == nil || v.IsNull(i) {
			return c.accepts(v.Datum(i))
		}
		key = row.AppendKeyColumn(key[:0], v, i)
		return c.set[string(key)]
	}
	if integral(v.Type.Kind) && v.Nulls == nil {
		lo, hi := c.bounds()
		for i, x := range v.Ints[:n] {
			if uint64(x-lo) <= uint64(hi-lo) && accepts(i) {
				out = append(out, int32(i))
			}
		}
		return out
	}
	for i := range n {
		if accepts(i) {
			out = append(out, int32(i))
		}
	}
	return out
}
