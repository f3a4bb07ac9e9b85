package replicated

import (
	"encoding/binary"
	"errors"

	"weir/app/leaf"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger/eventlog"
)

// LeftOut reads from the meta unit how many late rows a view has excluded.
func LeftOut(meta *Overlay, view uint32) uint64 {
	if v := meta.Get(units.LeftOutKey(view)); v != nil {
		return binary.BigEndian.Uint64(v)
	}
	return 0
}

// LeftOut returns how many late rows a view has excluded since its creation.
func (s *Snapshot) LeftOut(view uint32) uint64 { return LeftOut(s.Reader(units.KindMeta), view) }

// RowCounts counts the late and the rejected rows of an Append.
type RowCounts struct {
	Late, Rejected int
	// Reasons counts the rejected rows by weir_reason. It is nil if the rows were erased.
	Reasons map[string]int
}

// Judged counts the late and rejected rows in a non-empty range of one Append, starting at the
// given stream offset. It returns eventlog.ErrForgotten if the rows have expired, or a storage
// error.
func (s *Snapshot) Judged(stream uint32, offset uint64, rows int) (RowCounts, error) {
	log := s.Log(units.Log(stream))
	if log == nil { // the stream has been dropped
		return RowCounts{}, eventlog.ErrForgotten
	}
	at, ok, err := log.Find(offset)
	if err != nil {
		return RowCounts{}, err
	}
	invariant.Check(ok, "stream %d has no offset %d, which it gave", stream, offset)
	raw, err := log.Leaf(at)
	if err != nil {
		return RowCounts{}, err
	}
	lf, err := leaf.Decode(raw)
	invariant.Check(err == nil, "batch %d of stream %d is damaged", at, stream)
	var j RowCounts
	from := int(offset - lf.FirstOffset)
	for i := from; i < from+rows; i++ {
		if lf.Late.Get(i) {
			j.Late++
		}
		if lf.Rejected.Get(i) {
			j.Rejected++
		}
	}
	if j.Rejected == 0 {
		return j, nil
	}
	j.Reasons, err = s.reasons(log, at, stream, lf, from, from+rows)
	return j, err
}

// reasons counts the rejected rows in [from, to) of leaf at, by reason.
func (s *Snapshot) reasons(log *eventlog.Log, at uint64, stream uint32, lf *leaf.Leaf,
	from, to int,
) (map[string]int, error) {
	payload, err := VerifiedPayload(log, at, lf)
	if errors.Is(err, eventlog.ErrErased) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	rows := s.rels[stream].Log
	cols, _, err := rows.Decode(lf.Schema, payload, int(lf.Rows))
	invariant.Check(err == nil, "payload %d of stream %d is damaged", at, stream)
	out := map[string]int{}
	for i := from; i < to; i++ {
		if lf.Rejected.Get(i) {
			out[rows.SignedBy(lf.Role).Fault(cols, i, lf.Schema, lf.TimeMicros).Reason]++
		}
	}
	return out, nil
}
