package vectorized

import (
	"cmp"
	"slices"

	"weir/stream/batch"
	"weir/stream/compile"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/operator/join"
	"weir/stream/plan"
	"weir/stream/value"
)

// spanRowBytes is the memory that a spanTree takes for each row.
const spanRowBytes = 24

// spanTree finds the build rows of a join on ranges whose spans overlap a given one. The rows of
// each key are sorted by the start of their span, and form an implicit augmented interval tree: the
// root of any part is its middle row.
type spanTree struct {
	spans []join.Span // by build row
	reach []uint64    // by build row, the greatest end of a span in its subtree
}

// axis computes the spans of the rows of one side. They reach from those of lo to those of hi.
type axis struct{ lo, hi *join.Axis }

func (a *axis) spans(b *batch.Batch, env fn.Env) []join.Span {
	spans := a.lo.Spans(b, env)
	if a.hi != a.lo {
		for i, end := range a.hi.Spans(b, env) {
			spans[i].Hi = end.Hi
		}
	}
	return spans
}

// overlapsOf returns what a join implies about spans, or nil: a test of ranges twice, or else two
// inequalities, as in BETWEEN. In the first of those the left operand is the lesser, and in the
// second the right one.
func overlapsOf(n *plan.Join) []*plan.Overlap {
	if o := n.Overlap(); o != nil {
		return []*plan.Overlap{o, o}
	} else if n.Residual == nil {
		return nil
	}
	var found [2]*plan.Overlap
	width := plan.Width(n.Left)
	for _, c := range plan.Conjuncts(n.Residual) {
		less, greater, ok := plan.Inequality(c)
		if !ok || less.Type().Kind != greater.Type().Kind ||
			less.Type().Kind.Class() != value.ClassInt && less.Type().Kind != value.Numeric {
			continue
		}
		o := plan.OnSides(plan.OverlapOperand{Expr: less}, plan.OverlapOperand{Expr: greater}, width)
		if o != nil && expr.Columns(less)[0] < width {
			found[0] = cmp.Or(found[0], o)
		} else {
			found[1] = cmp.Or(found[1], o)
		}
	}
	if found[0] == nil || found[1] == nil {
		return nil
	}
	return found[:]
}

// axes returns new evaluators of the spans of the two sides.
func (h *hashJoin) axes() (build, probe *axis) {
	leftLo, rightHi, err := compile.Axes(h.overlaps[0])
	must(err)
	leftHi, rightLo := leftLo, rightHi
	if h.overlaps[1] != h.overlaps[0] {
		leftHi, rightLo, err = compile.Axes(h.overlaps[1])
		must(err)
	}
	if build, probe = (&axis{rightLo, rightHi}), (&axis{leftLo, leftHi}); h.buildsLeft {
		return probe, build
	}
	return build, probe
}

// indexSpans sorts the grouped rows of t, and builds their tree.
func (h *hashJoin) indexSpans(w *worker, t *joinTable) {
	axis, _ := h.axes()
	tree := &spanTree{spans: make([]join.Span, 0, t.Len), reach: make([]uint64, t.Len)}
	h.push(t.Batch, func(c *chunk) {
		tree.spans = append(tree.spans, axis.spans(c.batch(), w.ctx.Env)...)
	})
	for k := range len(t.starts) - 1 {
		rows := t.rows[t.starts[k]:t.starts[k+1]]
		slices.SortFunc(rows, func(a, b int32) int {
			return cmp.Compare(tree.spans[a].Lo, tree.spans[b].Lo)
		})
		tree.augment(rows)
	}
	t.tree = tree
}

func (t *spanTree) augment(rows []int32) (reach uint64) {
	if len(rows) == 0 {
		return 0
	}
	mid := len(rows) / 2
	reach = max(t.spans[rows[mid]].Hi, t.augment(rows[:mid]), t.augment(rows[mid+1:]))
	t.reach[rows[mid]] = reach
	return reach
}

// appendOverlapping appends those of a key's rows whose spans overlap s.
func (t *spanTree) appendOverlapping(dst, rows []int32, s join.Span) []int32 {
	for len(rows) > 0 {
		mid := len(rows) / 2
		root := rows[mid]
		if t.reach[root] < s.Lo {
			break
		}
		if dst = t.appendOverlapping(dst, rows[:mid], s); t.spans[root].Lo > s.Hi {
			break
		}
		if t.spans[root].Hi >= s.Lo {
			dst = append(dst, root)
		}
		rows = rows[mid+1:]
	}
	return dst
}
