package load

import (
	"slices"
	"sort"

	"weir/app/tx"
	"weir/client/api"
)

// holds keep the rows of a file from making each other late: each batch says the least event time
// of the rows behind it. In a sorted file that is the next row's, so windows close as it loads.
type holds []hold

// hold is the least event time in a piece of the text that ends at end, and in all later pieces.
type hold struct{ end, time int64 }

// surveyHolds finds the holds of a file that is loaded into a stream with a watermark. A file that
// is longer than what Open has checked is read once more for this.
func (f *File) surveyHolds() (out holds) {
	columns := f.schema.Relation.Columns
	if !slices.ContainsFunc(columns, func(c api.RelationColumn) bool { return c.Watermark }) {
		return nil
	}
	add := func(p piece) {
		h, cols := hold{end: p.ends[len(p.ends)-1]}, f.schema.Generate(p.cols)
		for i, c := range columns {
			if c.Watermark {
				h.time = tx.HoldFor(h.time, cols[i])
			}
		}
		out = append(out, h)
	}
	if f.end {
		for _, p := range f.checked {
			add(p)
		}
	} else {
		f.readAgain(add)
	}
	for i := len(out) - 2; i >= 0; i-- {
		if next := out[i+1].time; next != 0 && (out[i].time == 0 || next < out[i].time) {
			out[i].time = next
		}
	}
	return out
}

// readAgain visits the good rows of a file with a reader of its own. It ends at the first error,
// which the load meets too.
func (f *File) readAgain(visit func(piece)) {
	config := f.config
	config.Aside, config.MaxBad = func(BadRow) error { return nil }, Share{}
	again, err := fileOpen(f.in, f.schema, config)
	p := piece{cols: f.schema.NewColumns(checkRows)}
	for err == nil {
		for _, c := range p.cols {
			c.Reset()
		}
		p.ends = p.ends[:0]
		if err = again.next(&p, checkRows); len(p.ends) == 0 {
			return
		}
		visit(p)
	}
}

// behind is the hold of a batch whose text ends at end, 0 if no rows follow.
func (h holds) behind(end int64) int64 {
	if i := sort.Search(len(h), func(i int) bool { return h[i].end > end }); i < len(h) {
		return h[i].time
	}
	return 0
}
