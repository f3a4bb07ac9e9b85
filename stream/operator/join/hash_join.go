package join

import (
	"math/bits"
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/value"
)

// Once is a stateless hash join for inner equi-joins whose inputs arrive in a single step, as in an
// ad hoc query. It builds a hash table on the smaller side and probes it with the other. It
// requires key types for which equal values are identical.
type Once struct {
	*Join // provides the operator's metadata; never stepped
	spec  JoinSpec
}

// NewOnce returns a hash join, or nil if the join needs features that Once lacks.
func NewOnce(s JoinSpec) *Once {
	if len(s.LeftKeys) == 0 || s.Residual != nil || s.Band != nil || s.Timed > 0 {
		return nil
	}
	for i, c := range s.LeftKeys {
		if l, r := s.Left[c], s.Right[s.RightKeys[i]]; l.Kind != r.Kind ||
			l.VariableBesideJSONB() || r.VariableBesideJSONB() || l.Kind == value.Numeric && l != r {
			return nil
		}
	}
	return &Once{NewJoin(s), s}
}

// Step implements Operator.
func (j *Once) Step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	l, r := in[0].Rows, in[1].Rows
	if l == nil || r == nil {
		return operator.Delta{}
	}
	if l.Weights != nil && r.Weights != nil { // Join checks the products of weights for overflow
		return NewJoin(j.spec).Step(ctx, in)
	}
	var left, right []int32
	var ok bool
	lk, rk := l.Project(j.spec.LeftKeys), r.Project(j.spec.RightKeys)
	if slices.ContainsFunc(slices.Concat(lk.Cols, rk.Cols), (*value.Vec).HasScaledJSON) {
		return NewJoin(j.spec).Step(ctx, in)
	}
	if l.Len < r.Len {
		left, right, ok = hashJoin(ctx, lk, rk)
	} else {
		right, left, ok = hashJoin(ctx, rk, lk)
	}
	if !ok { // too many hash collisions
		return NewJoin(j.spec).Step(ctx, in)
	}
	ctx.Reserve(batch.GatheredBytes(l.Cols, left) + batch.GatheredBytes(r.Cols, right))
	out, other := selected(l, left), selected(r, right)
	out.Cols, out.Ord = slices.Concat(out.Cols, other.Cols), nil
	out.AppendOnly = l.AppendOnly && r.AppendOnly
	if other.Weights != nil {
		out.Weights = other.Weights
	}
	return operator.Delta{Rows: operator.RowsOrNil(&out)}
}

// selected is like Batch.Select, but avoids the copy if every row is selected once and in order, as
// in a join on a foreign key.
func selected(b *batch.Batch, rows []int32) batch.Batch {
	all := len(rows) == b.Len
	for i := 0; all && i < len(rows); i++ {
		all = rows[i] == int32(i)
	}
	if all {
		return *b
	}
	return *b.Select(rows)
}

// missesMax is the average number of mismatches per row in hash chains at which the hash join gives
// up.
const missesMax = 16

// hashJoin returns the index pairs of the rows of short and long whose keys are equal and not NULL.
// ok is false if there are too many collisions.
func hashJoin(ctx *operator.Context, short, long *batch.Batch) (of, to []int32, ok bool) {
	if of, to, ok = denseJoin(ctx, short, long); ok {
		return of, to, true
	}
	mask := uint64(1)<<bits.Len(uint(2*short.Len)) - 1
	heads, next, known := make([]int32, mask+1), make([]int32, short.Len), hashes(short)
	for i, h := range known {
		if !slices.ContainsFunc(short.Cols, func(c *value.Vec) bool { return c.IsNull(i) }) {
			next[i], heads[h&mask] = heads[h&mask], int32(i+1)
		}
	}
	of, to = make([]int32, 0, long.Len), make([]int32, 0, long.Len)
	misses, matched := missesMax*(long.Len+short.Len), int64(0)
	for i, h := range hashes(long) {
		for k := heads[h&mask] - 1; k >= 0; k = next[k] - 1 {
			switch {
			case known[k] != h:
				if misses--; misses < 0 {
					return nil, nil, false
				}
			case !sameKey(short, int(k), long, i): // keys may be long, so one such miss is too many
				return nil, nil, false
			default:
				// Each match copies its key, so this also bounds the time of the comparisons.
				matched += keyBytes(long, i)
				ctx.Reserve(matched)
				of, to = append(of, k), append(to, int32(i))
			}
		}
		ctx.Bound(len(of))
	}
	return of, to, true
}

// denseJoin is like hashJoin for a single integer key whose values are dense enough to index an
// array directly, as ids usually are.
func denseJoin(ctx *operator.Context, short, long *batch.Batch) (of, to []int32, ok bool) {
	a, b := short.Cols[0], long.Cols[0]
	if len(short.Cols) > 1 || a.Ints == nil || b.Ints == nil || a.Nulls != nil || b.Nulls != nil {
		return nil, nil, false
	}
	keys := a.Ints[:short.Len]
	least := slices.Min(keys)
	width := uint64(slices.Max(keys) - least)
	if width > uint64(short.Len+long.Len) {
		return nil, nil, false
	}
	heads, next := make([]int32, width+1), make([]int32, short.Len)
	for i, x := range keys {
		next[i], heads[x-least] = heads[x-least], int32(i+1)
	}
	of, to = make([]int32, 0, long.Len), make([]int32, 0, long.Len)
	for i, x := range b.Ints[:long.Len] {
		if uint64(x-least) > width {
			continue
		}
		for k := heads[x-least] - 1; k >= 0; k = next[k] - 1 {
			of, to = append(of, k), append(to, int32(i))
		}
		if len(of) > long.Len { // up to this size, the output is no larger than the input
			ctx.Bound(len(of))
		}
	}
	return of, to, true
}

func hashes(keys *batch.Batch) []uint64 {
	out := make([]uint64, keys.Len)
	for _, c := range keys.Cols {
		//weir:superlinear hashJoin gives up when hashes collide
		c.HashInto(out)
	}
	return out
}

func keyBytes(keys *batch.Batch, i int) (n int64) {
	for _, v := range keys.Cols {
		if v.Offs != nil {
			n += int64(len(v.Text(i)))
		}
	}
	return n
}

func sameKey(a *batch.Batch, i int, b *batch.Batch, k int) bool {
	for c, v := range a.Cols {
		if !v.Identical(i, b.Cols[c], k) {
			return false
		}
	}
	return true
}
