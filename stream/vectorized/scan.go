package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/zonemap"
)

// rowsPerLookup is the number of rows that a scan reads in the time of one lookup by key.
const rowsPerLookup = 256

func (x *execution) scan(n *plan.Scan, only []restriction, out *stage) {
	out = x.restricted(only, out)
	if rows := x.lookUp(n, only); rows != nil {
		x.push(rows, out.on(x.worker(0)))
		return
	}
	chunks, need, err := x.source.Scan(n)
	must(err)
	x.each(len(chunks), func(w *worker, i int) {
		if skips(chunks[i], need, only) {
			return
		}
		b, err := chunks[i].Load(need)
		must(err)
		x.push(b, out.on(w))
	})
}

// skips reports whether the zone maps of a chunk show that no row satisfies the restrictions.
func skips(c zonemap.Chunk, need []int, only []restriction) bool {
	return slices.ContainsFunc(only, func(r restriction) bool {
		if !r.bounded {
			return false
		}
		zone, ok := c.Range(need[r.column])
		return ok && (zone.To < r.From || zone.From > r.To)
	})
}

// lookUp reads the rows of a scan by key or index if a join needs only a few. Otherwise it returns
// nil.
func (x *execution) lookUp(n *plan.Scan, only []restriction) *batch.Batch {
	for _, r := range only {
		if r.values == nil || !n.Stored {
			continue
		}
		budget := int(max(x.estimate.Rows(n)/rowsPerLookup, fewLookups))
		if r.values.Len() > budget {
			continue
		}
		if rows := x.source.Lookup(n, r.column, r.values, 8*budget); rows != nil {
			return rows
		}
	}
	return nil
}

// fewLookups is the number of lookups that is preferred to a scan of any size.
const fewLookups = 64

func (x *execution) values(n *plan.Values, out *stage) {
	types := plan.Types(n.Fields)
	for rows := range slices.Chunk(n.Rows, chunkRows) {
		x.check()
		x.push(batch.FromRows(types, rows, nil), out.on(x.worker(0)))
	}
}
