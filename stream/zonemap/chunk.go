package zonemap

import (
	"math"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/value"
)

// Chunk is a run of a relation's rows, usually between 4,000 and 30,000, that has not necessarily
// been decoded. It is valid for the life of its snapshot, and safe for concurrent use.
type Chunk interface {
	// Len returns the number of rows without decoding them. It is an upper bound for a chunk of a log
	// that is not cached, and for one that a transaction has written to.
	Len() int
	// Range returns the zone map of a column that is held in Vec.Ints: the minimum and maximum of its
	// values that are not NULL. From > To if it has none. ok is false if the range is not known
	// without decoding.
	Range(column int) (_ access.Interval, ok bool)
	// Load returns the rows with exactly the columns need of the row space, in that order. The batch
	// may be empty. It is shared and must not be modified. Its Weights are nil if all are 1.
	Load(need []int) (*batch.Batch, error)
}

// Decoded is a Chunk whose rows are in memory, in the row space of their relation.
type Decoded struct{ Rows *batch.Batch }

// Len implements Chunk.
func (d Decoded) Len() int { return d.Rows.Len }

// Range implements Chunk. It reads the column's values.
func (d Decoded) Range(column int) (access.Interval, bool) { return RangeOf(d.Rows.Cols[column]) }

// Load implements Chunk.
func (d Decoded) Load(need []int) (*batch.Batch, error) { return d.Rows.Project(need), nil }

// RangeOf computes the zone map of a column, as Chunk.Range returns it.
func RangeOf(v *value.Vec) (_ access.Interval, ok bool) {
	if len(v.Ints) == 0 {
		return access.Interval{}, false
	}
	in := access.Interval{From: math.MaxInt64, To: math.MinInt64}
	for i, x := range v.Ints[:v.Len()] {
		if v.Nulls == nil || !v.IsNull(i) {
			in.From, in.To = min(in.From, x), max(in.To, x)
		}
	}
	return in, true
}

// Spread returns rows that Load returned for need, with each column at its position in the row
// space. The other columns are nil.
func Spread(rows *batch.Batch, need []int) *batch.Batch {
	out := *rows
	out.Cols = nil
	for i, c := range need {
		out.Cols = append(out.Cols, make([]*value.Vec, max(c+1-len(out.Cols), 0))...)
		out.Cols[c] = rows.Cols[i]
	}
	return &out
}
