package replicated

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
)

// Attendance counts who signs the blocks of an epoch. Every block moves it, so it is in memory and
// written with checkpoints alone; a node that starts from one executes the blocks behind it again
// and counts the same.
type Attendance struct {
	Begun   int64             // block time at which the count began
	Last    int64             // block time of the last block, microseconds
	Blocks  uint64            // that were counted
	Present map[string]uint64 // in how many of them a validator took part, by address
	Changed int64             // height of the last block that changed the validators
	Jailed  map[string]int64  // block time at which a validator was jailed who cannot come back yet
	Reason  string            // why the last election failed; "": it did not
}

// Founder is a validator of the genesis file.
type Founder struct {
	Key   [32]byte
	Power int64
	Node  string // the name of its node; "": not known
}

var errAttendance = errors.New("the count of votes is not in its canonical form")

// Encode returns i64 each for begun, last, blocks and changed, the reason behind its length, then
// of each validator, ascending, the address, the count, and when it was jailed.
func (a *Attendance) Encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(a.Begun))
	b = binary.BigEndian.AppendUint64(b, uint64(a.Last))
	b = binary.BigEndian.AppendUint64(b, a.Blocks)
	b = binary.BigEndian.AppendUint64(b, uint64(a.Changed))
	b = appendText(b, a.Reason)
	of := maps.Clone(a.Present)
	//weir:unordered it only adds keys
	for v := range a.Jailed {
		of[v] = a.Present[v]
	}
	for _, v := range slices.Sorted(maps.Keys(of)) {
		b = binary.BigEndian.AppendUint64(appendText(b, v), of[v])
		b = binary.BigEndian.AppendUint64(b, uint64(a.Jailed[v]))
	}
	return b
}

func appendText(b []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint16(b, uint16(len(s))), s...)
}

// DecodeAttendance is the inverse of Encode. Nothing is an empty count.
func DecodeAttendance(b []byte) (a Attendance, err error) {
	a.Present, a.Jailed = map[string]uint64{}, map[string]int64{}
	if len(b) == 0 {
		return a, nil
	}
	whole := b
	u64 := func() (n uint64) {
		if len(b) < 8 {
			err, b = errAttendance, nil
			return 0
		}
		n, b = binary.BigEndian.Uint64(b), b[8:]
		return n
	}
	text := func() (s string) {
		if len(b) < 2 || len(b)-2 < int(binary.BigEndian.Uint16(b)) {
			err, b = errAttendance, nil
			return ""
		}
		n := 2 + int(binary.BigEndian.Uint16(b))
		s, b = string(b[2:n]), b[n:]
		return s
	}
	a.Begun, a.Last, a.Blocks, a.Changed = int64(u64()), int64(u64()), u64(), int64(u64())
	a.Reason = text()
	for len(b) > 0 {
		v := text()
		if n := u64(); n > 0 {
			a.Present[v] = n
		}
		if at := int64(u64()); at != 0 {
			a.Jailed[v] = at
		}
	}
	if err == nil && string(a.Encode()) != string(whole) {
		err = errAttendance
	}
	return a, err
}
