package vectorized

import (
	"cmp"
	"slices"

	"weir/stream/compile"
	"weir/stream/operator/join"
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

// axes returns new evaluators of the spans of the two sides.
func (h *hashJoin) axes() (build, probe *join.Axis) {
	left, right, err := compile.Axes(h.overlap)
	must(err)
	if h.buildsLeft {
		return left, right
	}
	return right, left
}

// indexSpans sorts the grouped rows of t, and builds their tree.
func (h *hashJoin) indexSpans(w *worker, t *joinTable) {
	axis, _ := h.axes()
	tree := &spanTree{spans: make([]join.Span, 0, t.Len), reach: make([]uint64, t.Len)}
	h.push(t.Batch, func(c *chunk) {
		tree.spans = append(tree.spans, axis.Spans(c.batch(), w.ctx.Env)...)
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
