package load

import (
	"slices"
	"sort"

	"weir/app/tx"
	"weir/client/api"
)

// holds prevents the rows of a file from making each other late. Each batch holds the watermark
// back to the minimum event time of all later rows. In a sorted file that is the time of the next
// row, so windows close as the file loads.
type holds []hold

// hold is the minimum event time in the chunk that ends at offset end and in all later chunks.
type hold struct{ end, time int64 }

// computeHolds computes the holds of a file that is loaded into a stream with a watermark. This
// takes an extra pass if the file is longer than the part that OpenFile has checked.
func (f *File) computeHolds() (out holds) {
	columns := f.schema.Relation.Columns
	if !slices.ContainsFunc(columns, func(c api.RelationColumn) bool { return c.Watermark }) {
		return nil
	}
	add := func(p chunk) {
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
		f.readAgain(f.config.Resume, add)
	}
	for i := len(out) - 2; i >= 0; i-- {
		if next := out[i+1].time; next != 0 && (out[i].time == 0 || next < out[i].time) {
			out[i].time = next
		}
	}
	return out
}

// readAgain visits the valid rows of the file with a separate reader. It stops silently at the
// first error, which the load itself will report.
func (f *File) readAgain(from Resume, visit func(chunk)) {
	config := f.config
	config.Resume, config.SkipLast = from, max(config.SkipLast, 0) // no second look for a footer
	config.OnBadRow, config.MaxBad = func(BadRow) error { return nil }, Tolerance{}
	again, err := openOnce(f.in, f.schema, config)
	p := chunk{cols: f.schema.NewColumns(checkRows)}
	for err == nil {
		p.reset()
		if err = again.next(&p, checkRows); len(p.ends) == 0 {
			return
		}
		visit(p)
	}
}

// after returns the hold for a batch that ends at offset end, or 0 if no rows follow.
func (h holds) after(end int64) int64 {
	if i := sort.Search(len(h), func(i int) bool { return h[i].end > end }); i < len(h) {
		return h[i].time
	}
	return 0
}
