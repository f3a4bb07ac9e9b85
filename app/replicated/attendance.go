package replicated

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
)

// Attendance counts the blocks that each validator signs in an epoch. It changes with every block,
// so it is kept in memory and written only at checkpoints. A node that starts from a checkpoint
// replays the later blocks and arrives at the same counts.
type Attendance struct {
	Begun   int64             // block time at which the count started
	Last    int64             // block time of the last block, in microseconds
	Blocks  uint64            // blocks counted
	Present map[string]uint64 // blocks signed, by validator address
	Changed int64             // height of the last change to the validator set
	Jailed  map[string]int64  // block time of jailing, for validators that cannot return yet
	Reason  string            // why the last election failed, or ""
}

// Founder is a validator in the genesis file.
type Founder struct {
	Key   [32]byte
	Power int64
	Node  string // name of its node; "" if unknown
}

var errAttendance = errors.New("the count of votes is not in its canonical form")

// Encode returns Begun, Last, Blocks and Changed as 64-bit integers, and the length-prefixed
// Reason. The address, count and jail time of each validator follow, in ascending order of address.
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

// DecodeAttendance is the inverse of Encode. Empty input decodes to an empty count.
func DecodeAttendance(b []byte) (a Attendance, err error) {
	a.Present, a.Jailed = map[string]uint64{}, map[string]int64{}
	if len(b) == 0 {
		return a, nil
	}
	input := b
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
	if err == nil && string(a.Encode()) != string(input) {
		err = errAttendance
	}
	return a, err
}
