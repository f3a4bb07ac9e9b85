package join

import (
	"weir/stream/operator"
	"weir/stream/state"
	"weir/stream/value"
)

// HalfJoin is a semi join (EXISTS, IN) or an anti join (NOT EXISTS) on keys alone. Of the right
// side it keeps only the weight of each key. With S, S' = 1 for the keys that come out, before and
// after the step:
//
//	d = a*S' + A*(S'-S)
//
// Left rows are looked at again only when their key appears on the right, or vanishes. Over a right
// side that only appends, a key that is there stays, so only left rows without one are kept.
type HalfJoin struct {
	pairing
	anti  bool
	grows bool // the right side only appends
}

// NewHalfJoin returns a semi or anti join; the residual condition and the band must be nil. grows
// promises that the right side never retracts a row.
func NewHalfJoin(s JoinSpec, anti, grows bool) *HalfJoin {
	j := &HalfJoin{newPairing(s), anti, grows}
	j.right.bare = true
	return j
}

// Name implements Operator.
func (j *HalfJoin) Name() string { return "half_join" }

// Types implements Operator.
func (j *HalfJoin) Types() []value.Type { return j.left.types }

// Step implements Operator.
func (j *HalfJoin) Step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	oldLeft, oldRight := j.left.rows.Version(), j.right.rows.Version()
	a := j.left.sort(ctx, in[0].Rows)
	b := j.right.absorb(ctx, in[1].Rows)
	var rows loners
	j.keep(ctx, j.current(a, j.right.rows.Version(), &rows))
	if j.anti {
		rows.addApart(a)
	}
	f := j.left.found(ctx, 0)
	j.changed(ctx, b, oldLeft, newPresence(oldRight, j.right.rows.Version()), f, &rows)
	out := operator.Delta{Marks: j.outMarks(in)[:len(j.left.types)]}
	out.Rows = consolidated(j.left.types, rows.batches(in[0].Rows, f, sameWidth))
	l, r := j.keyMarks(in)
	j.freeKeys(ctx, r, min(l, r))
	return out
}

// current lists the rows of a left delta that come out now, and returns those to be kept.
func (j *HalfJoin) current(d operator.Keyed, right state.Version, rows *loners) operator.Keyed {
	d.Prefetch(right)
	cur := right.Cursor()
	var last []byte
	matches := false
	kept := d
	if j.grows {
		kept.Order = make([]int32, 0, len(d.Order))
	}
	for _, at := range d.Order {
		if key := d.Group(at); last == nil || string(key) != string(last) {
			last = key
			matches = has(&cur, key) > 0
		}
		if matches != j.anti {
			rows.add(d.Entries.Rows[at], d.Entries.Weights[at])
		}
		if j.grows && !matches {
			kept.Order = append(kept.Order, at)
		}
	}
	return kept
}

func (j *HalfJoin) keep(ctx *operator.Context, d operator.Keyed) {
	if len(d.Order) > 0 {
		ctx.Wrote(d.AddTo(&j.left.rows))
	}
}

// changed lists the earlier left rows whose key the right side gained or lost.
func (j *HalfJoin) changed(
	ctx *operator.Context, d operator.Keyed, left state.Version, keys presence, f *found, rows *loners,
) {
	var order []int32
	var sign []int64
	for _, at := range d.Order {
		change := keys.change(d.Group(at))
		if j.anti {
			change = -change
		}
		if change != 0 {
			order, sign = append(order, at), append(sign, change)
		}
	}
	d.Order = order
	n := 0
	j.left.meet(f, d, left, func(_ int32, lo, hi int, _ bool) {
		rows.foundAll(f, lo, hi, sign[n])
		n++
	})
	if j.grows {
		j.drop(ctx, d)
	}
}

// drop takes the left rows with these keys out of the state.
func (j *HalfJoin) drop(ctx *operator.Context, keys operator.Keyed) {
	var gone []state.Change
	cur := j.left.rows.Version().Cursor()
	for _, at := range keys.Order {
		group := keys.Group(at)
		for cur.Seek(group); ; cur.Next() {
			key, _, ok := cur.Under(group)
			if !ok {
				break
			}
			gone = append(gone, state.Change{Key: key})
		}
	}
	j.left.rows.Apply(gone)
	ctx.Wrote(gone)
}
