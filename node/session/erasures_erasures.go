package session

import (
	"weir/node/pgwire"
	"weir/stream/value"
)

// erasuresName is the name under which SHOW lists erasures.
const erasuresName = "erasures"

// Erasure is a row of SHOW ERASURES. InLedger and InBlocks describe this node's storage, and the
// other fields come from the replicated state.
type Erasure struct {
	Stream                   string
	First, Last              uint64 // offsets
	Height                   int64  // the height of the request
	AtMicros, DeadlineMicros int64
	Done                     int64 // the height at which the rows were erased, or 0 if still pending
	InLedger, InBlocks       bool
}

// erasureColumns describes the columns of SHOW ERASURES.
var erasureColumns = []pgwire.Column{
	{Name: "stream", Type: value.Of(value.Text)},
	{Name: "first_offset", Type: value.Of(value.Int8)},
	{Name: "last_offset", Type: value.Of(value.Int8)},
	{Name: "requested_height", Type: value.Of(value.Int8)},
	{Name: "requested_at", Type: value.Of(value.TimestampTZ)},
	{Name: "deadline", Type: value.Of(value.TimestampTZ)},
	{Name: "erased_height", Type: value.Of(value.Int8)},
	{Name: "in_ledger", Type: value.Of(value.Bool)},
	{Name: "in_blocks", Type: value.Of(value.Bool)},
}

// writeErasures writes a row for each erasure.
func writeErasures(all []Erasure, out pgwire.RowWriter) error {
	for _, e := range all {
		done := value.Datum{}
		if e.Done > 0 {
			done = value.NewInt8(e.Done)
		}
		err := out.Row([]value.Datum{
			value.NewText(e.Stream), value.NewInt8(int64(e.First)), value.NewInt8(int64(e.Last)),
			value.NewInt8(e.Height), value.NewTimestampTZ(e.AtMicros),
			value.NewTimestampTZ(e.DeadlineMicros), done, value.NewBool(e.InLedger),
			value.NewBool(e.InBlocks),
		})
		if err != nil {
			return err
		}
	}
	return nil
}
