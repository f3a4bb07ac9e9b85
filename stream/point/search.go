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
	Logged(relation uint32, at access.Interval, need []int, visit func(zonemap.Piece) bool) error
}

// Search looks for the row in the chunks of a stream, which must have the schema version of the
// scan. It declines, by returning nil, if the stream has more than most rows or cannot be read, if
// several rows match, or if the zone maps leave too many rows to examine.
func (q Query) Search(from Log, most int64) *batch.Batch {
	column, x := q.Scan.Columns[q.sought.column], q.sought.value.I
	found, left, unsure := &batch.Batch{}, searchRows, false
	all := access.Interval{From: 0, To: math.MaxInt64}
	err := from.Logged(q.Scan.Relation, all, q.Scan.Columns, func(p zonemap.Piece) bool {
		most -= int64(p.Rows.Len)
		if p.Ranges != nil && (x < p.Ranges[column].From || x > p.Ranges[column].To) {
			return most >= 0
		}
		if left -= p.Rows.Len; left < 0 || p.Rows.Weights != nil {
			unsure = true
			return false
		}
		for i, y := range p.Rows.Cols[column].Ints[:p.Rows.Len] {
			if y != x || !q.passes(p.Rows, i) {
				continue
			}
			if unsure = found.Len > 0; unsure {
				return false
			}
			found = p.Rows.Project(q.columns).Select([]int32{int32(i)})
		}
		return most >= 0
	})
	if err != nil || unsure || most < 0 {
		return nil
	}
	return found
}
