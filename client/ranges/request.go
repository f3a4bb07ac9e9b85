package ranges

import (
	"encoding/binary"

	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
)

// Limits of a request and of an answer.
const (
	MaxQuestions = 256     // per request
	MaxRequest   = 1 << 20 // bytes of a request
	MaxPiece     = 4 << 20 // bytes of rows and payloads per answer; a single row may exceed it
	MaxAnswer    = 8 << 20 // bytes of an answer, including proofs
	maxKey       = 4 << 10 // bytes of a range bound, the same as for a tree key
)

// Request asks for parts of the state at a height.
type Request struct {
	Height int64
	Trees  []Tree
	Logs   []Log
	// Further requests the same ranges for this many following heights, each as the difference from
	// the previous one.
	Further uint8
}

// Tree asks for the entries of a unit with Lo <= key < Hi.
type Tree struct {
	Unit   proof.Unit
	Lo, Hi []byte
	Most   uint32 // maximum number of entries to return; 0 for all
	Known  *Known // nil if the client has no earlier version
	// Backward asks for the last entries of the range first. It excludes Known, and only nodes of
	// protocol version 3 are sure to accept it.
	Backward bool
}

// Known identifies the version of the requested range that the client already has.
type Known struct {
	Height int64      // a height at which the unit had this root
	Root   proof.Hash // of the unit
}

// Log asks for the rows of a stream within bounds on offset, height and time. Bounds and Kind have
// the same meaning as in logproof.Question.
type Log struct {
	Stream uint32
	Kind   byte
	Bounds [6]int64 // inclusive lower and upper bounds of offset, height and time
	Known  *Known
}

const (
	minTree = proof.UnitSize + 4 + 4 + 4 + 1
	minLog  = 4 + 1 + 6*8 + 1
)

// flagBackward takes the place of the flag of Known.
const flagBackward = 2

// Append appends the encoding.
func (q *Request) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(q.Height))
	b = binary.BigEndian.AppendUint16(b, uint16(len(q.Trees)))
	for i := range q.Trees {
		t := &q.Trees[i]
		b = wire.AppendBlob(wire.AppendBlob(append(b, t.Unit[:]...), t.Lo), t.Hi)
		b = binary.BigEndian.AppendUint32(b, t.Most)
		if t.Backward {
			b = append(b, flagBackward)
		} else {
			b = appendKnown(b, t.Known)
		}
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(q.Logs)))
	for i := range q.Logs {
		l := &q.Logs[i]
		b = append(binary.BigEndian.AppendUint32(b, l.Stream), l.Kind)
		for _, n := range l.Bounds {
			b = binary.BigEndian.AppendUint64(b, uint64(n))
		}
		b = appendKnown(b, l.Known)
	}
	if q.Further > 0 {
		b = append(b, q.Further)
	}
	return b
}

func appendKnown(b []byte, k *Known) []byte {
	if k == nil {
		return append(b, 0)
	}
	return append(binary.BigEndian.AppendUint64(append(b, 1), uint64(k.Height)), k.Root[:]...)
}

// DecodeRequest decodes the output of Request.Append. Errors are of type *refusal.Error.
func DecodeRequest(b []byte) (*Request, error) {
	r := wire.NewReader(b)
	q := &Request{Height: r.I64()}
	q.Trees = make([]Tree, r.Count(MaxQuestions, minTree, "questions"))
	for i := range q.Trees {
		t := &q.Trees[i]
		copy(t.Unit[:], r.Take(proof.UnitSize))
		t.Lo, t.Hi = r.Blob(maxKey, "a key"), r.Blob(maxKey, "a key")
		t.Most = r.U32()
		if flag := r.U8(); flag == flagBackward {
			t.Backward = true
		} else {
			t.Known = decodeKnown(r, flag)
		}
	}
	q.Logs = make([]Log, r.Count(MaxQuestions-len(q.Trees), minLog, "questions"))
	for i := range q.Logs {
		l := &q.Logs[i]
		l.Stream, l.Kind = r.U32(), r.U8()
		for j := range l.Bounds {
			l.Bounds[j] = r.I64()
		}
		l.Known = decodeKnown(r, r.U8())
	}
	if r.Len() > 0 {
		if q.Further = r.U8(); q.Further == 0 {
			r.Fail(refusal.Malformed, "the request has another encoding")
		}
	}
	if q.Height <= 0 || len(q.Trees)+len(q.Logs) == 0 {
		r.Fail(refusal.Malformed, "the request has no height or no question")
	}
	if err := r.Done(); err != nil {
		return nil, err
	}
	return q, nil
}

func decodeKnown(r *wire.Reader, flag byte) *Known {
	switch flag {
	case 0:
		return nil
	case 1:
		k := &Known{Height: r.I64()}
		copy(k.Root[:], r.Take(len(k.Root)))
		return k
	}
	r.Fail(refusal.Malformed, "a question has an unknown flag")
	return nil
}
