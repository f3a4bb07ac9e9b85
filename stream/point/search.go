package point

import (
	"math"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/zonemap"
)

// searchRows is the maximum number of rows that a search examines. It is small because a search
// cannot be cancelled.
const searchRows = 32 << 10

// Log reads the column batches of a stream. It is the part of engine.Pieces that Search needs.
type Log interface {
	Logged(relation uint32, at access.Interval, visit func(zonemap.Chunk) bool) error
}

// Search looks for the row in the chunks of a stream, which must have the schema version of the
// scan. It declines, by returning nil, if the stream has more than most rows or cannot be read, if
// several rows match, or if the zone maps leave too many rows to examine.
func (q Query) Search(from Log, most int64) *batch.Batch {
	column, x := q.Scan.Columns[q.sought.column], q.sought.value.I
	found, left, unsure := &batch.Batch{}, searchRows, false
	all := access.Interval{From: 0, To: math.MaxInt64}
	err := from.Logged(q.Scan.Relation, all, func(c zonemap.Chunk) bool {
		most -= int64(c.Len())
		if in, ok := c.Range(column); ok && (x < in.From || x > in.To) {
			return most >= 0
		}
		rows, err := c.Load(q.Scan.Columns)
		if left -= c.Len(); err != nil || left < 0 || rows.Weights != nil {
			unsure = true
			return false
		}
		rows = zonemap.Spread(rows, q.Scan.Columns)
		for i, y := range rows.Cols[column].Ints[:rows.Len] {
			if y != x || !q.passes(rows, i) {
				continue
			}
			if unsure = found.Len > 0; unsure {
				return false
			}
			found = rows.Project(q.columns).Select([]int32{int32(i)})
		}
		return most >= 0
	})
	if err != nil || unsure || most < 0 {
		return nil
	}
	return found
}
