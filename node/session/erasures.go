package session

import (
	"context"
	"slices"

	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// erasuresName is the name under which SHOW lists erasures.
const erasuresName = "erasures"

// Erasure is a row of SHOW ERASURES. InLedger and InBlocks describe this node's storage, and the
// other fields come from the replicated state.
type Erasure struct {
	Relation                 uint32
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

// showErasures executes SHOW ERASURES, for the streams whose offsets the session may know.
func (s *session) showErasures(ctx context.Context, out pgwire.RowWriter) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	from, err := asInspector(state)
	if err != nil {
		return err
	}
	hidden := func(e Erasure) bool { return !s.readsAll(state, []uint32{e.Relation}) }
	return writeErasures(slices.DeleteFunc(from.Erasures(), hidden), out)
}

// CheckErased returns SQLSTATE 55000 if a plan may have read rows of a state that have since been
// erased. Code that delivers a result in several batches calls it before each one.
func CheckErased(state State, p plan.Node) error {
	if s, ok := state.(interface{ CheckErased(plan.Node) error }); ok {
		return ClientError(s.CheckErased(p))
	}
	return nil
}

// checkOnResume makes a suspended portal fail when it is resumed, if its rows have been erased in
// the meantime.
func checkOnResume(state State, q *sql.Select, out pgwire.RowWriter) {
	if w, ok := out.(pgwire.Suspender); ok {
		w.OnResume(func() error { return CheckErased(state, q.Plan) })
	}
}
