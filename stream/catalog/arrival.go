package catalog

// OptionPositions is "on" for a stream whose rows have PositionColumn. <stream>_on_time has the
// option too.
const OptionPositions = "weir.positions"

// PositionColumn is the last hidden column of such a stream. It orders the batches of all streams
// by block, transaction and operation. Only the binder reads it.
const PositionColumn = "weir.position"

// PositionShift is the number of bits that follow the height in a position.
const PositionShift = 28

// Position returns the value of PositionColumn. A block has at most 2^20 signed transactions. If
// the statements of groups take it beyond that, the rest share the block's last position.
func Position(height int64, tx uint32, op uint8) int64 {
	return height<<PositionShift | min(int64(tx)<<8|int64(op), 1<<PositionShift-1)
}

// HasPositions reports whether r has OptionPositions.
func (r *Relation) HasPositions() bool { return r.Options.Get(OptionPositions) != "" }

// OptionArrival marks a materialized view without a key whose hidden columns, taken in ascending
// order, are the arrival order of its rows. Its value is an Arrival.
const OptionArrival = "weir.arrival"

// Arrival tells with what the order columns of a view begin.
type Arrival string

const (
	// ByOffset is an offset in a single log.
	ByOffset Arrival = "offset"
	// ByPosition is a position, the id of a stream and an offset.
	ByPosition Arrival = "position"
	// ByBlock is like ByPosition, but the positions of some streams only have their height.
	ByBlock Arrival = "block"
)

// Arrival returns the value of OptionArrival, or "" if r has no order columns.
func (r *Relation) Arrival() Arrival { return Arrival(r.Options.Get(OptionArrival)) }

// OrderColumns returns the number of columns at the end of r's row space that only order its rows,
// and that a query cannot name.
func (r *Relation) OrderColumns() int {
	switch {
	case r.HasPositions():
		return 1
	case r.Arrival() != "":
		return len(r.Columns) - len(r.ShownColumns())
	}
	return 0
}
