package training

import (
	"encoding/binary"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
)

// Turn decides which job runs in a block, if any.
type Turn struct {
	// Debt is the backfill budget, in rows, that training has used beyond that of its blocks.
	Debt int64
	Last uint32 // the job that ran last
}

// LoadTurn returns the stored turn, which is zero if there is none.
func LoadTurn(unit *replicated.Overlay) Turn {
	b := unit.Get([]byte{units.Tag, turnKey})
	if b == nil {
		return Turn{}
	}
	return Turn{int64(binary.BigEndian.Uint64(b)), binary.BigEndian.Uint32(b[8:])}
}

// Save stores the turn, or deletes it if there is neither a debt nor a job.
func (t Turn) Save(unit *replicated.Overlay) {
	var b []byte
	if t.Debt > 0 || len(Jobs(unit)) > 0 {
		b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, uint64(t.Debt)), t.Last)
	}
	unit.Set([]byte{units.Tag, turnKey}, b)
}

// Next returns the job that follows the last one, in a cycle. jobs must not be empty.
func (t Turn) Next(jobs []uint32) uint32 {
	return jobs[max(0, slices.IndexFunc(jobs, func(id uint32) bool { return id > t.Last }))]
}
