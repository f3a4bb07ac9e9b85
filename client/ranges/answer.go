package ranges

import (
	"encoding/binary"

	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// Answer holds the proofs for a prefix of a request's questions. The client must ask the remaining
// ones again.
type Answer struct {
	Units []byte // proof.Units for the requested units that exist
	Parts []Part // in request order, trees before logs
	// Further holds the answers for the following heights, as many as the node has available. Each of
	// them has all parts, and none is of kind Rows or Gone.
	Further []Answer
}

// Kind is the type of a Part.
type Kind byte

// The kinds of parts.
const (
	Unchanged Kind = 1 // the unit has the root that the client already knows
	Absent    Kind = 2 // no such unit: Proof is a non-membership proof in the top tree
	Rows      Kind = 3 // Proof is a range proof for Lo <= key < End
	Batches   Kind = 4 // Proof has the log leaves and Payloads the batches up to Last
	Gone      Kind = 5 // the node has pruned the rows; this proves nothing
	Changes   Kind = 6 // Proof is the difference from the state that the client knows
	Blinded   Kind = 7 // like Rows, but Proof is of the relation's blinded tree
)

// Part answers one question.
type Part struct {
	Kind  Kind
	Proof []byte
	// End is the exclusive end of the proven range. It equals the question's Hi if the answer is
	// complete.
	End []byte
	// Last is the last offset that the answer covers. It equals the question's upper bound if the
	// answer is complete.
	Last     int64
	Payloads [][]byte
}

const (
	minAnswer  = 4 + 2
	minPart    = 1
	minPayload = 4
)

// Append appends the encoding.
func (a *Answer) Append(b []byte) []byte {
	b = a.append(b)
	if len(a.Further) > 0 {
		b = append(b, byte(len(a.Further)))
	}
	for i := range a.Further {
		b = a.Further[i].append(b)
	}
	return b
}

// append appends the answer for one height.
func (a *Answer) append(b []byte) []byte {
	b = wire.AppendBlob(b, a.Units)
	b = binary.BigEndian.AppendUint16(b, uint16(len(a.Parts)))
	for i := range a.Parts {
		p := &a.Parts[i]
		b = append(b, byte(p.Kind))
		switch p.Kind {
		case Absent, Changes:
			b = wire.AppendBlob(b, p.Proof)
		case Rows, Blinded:
			b = wire.AppendBlob(wire.AppendBlob(b, p.End), p.Proof)
		case Batches:
			b = p.appendBatches(b)
		}
	}
	return b
}

func (p *Part) appendBatches(b []byte) []byte {
	b = wire.AppendBlob(binary.BigEndian.AppendUint64(b, uint64(p.Last)), p.Proof)
	b = binary.BigEndian.AppendUint32(b, uint32(len(p.Payloads)))
	for _, one := range p.Payloads {
		b = wire.AppendBlob(b, one)
	}
	return b
}

// DecodeAnswer decodes the output of Answer.Append. Errors are of type *refusal.Error.
func DecodeAnswer(b []byte) (*Answer, error) {
	r := wire.NewReader(b)
	a := decodeHeight(r)
	if r.Len() > 0 {
		n := r.U8()
		if n == 0 || int(n)*minAnswer > r.Len() {
			r.Fail(refusal.Malformed, "the answer ends early, or has another encoding")
			n = 0
		}
		for range n {
			a.Further = append(a.Further, *decodeHeight(r))
		}
	}
	if err := r.Done(); err != nil {
		return nil, err
	}
	return a, nil
}

// Check decodes an answer and calls verify on it. Untrusted input must not crash the process, so a
// panic in the verifier is returned as a refusal.
func Check(b []byte, verify func(*Answer) error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = refusal.New(refusal.Panic, "the answer breaks the verifier: %v", p)
		}
	}()
	a, err := DecodeAnswer(b)
	if err != nil {
		return err
	}
	return verify(a)
}

func decodeHeight(r *wire.Reader) *Answer {
	a := &Answer{Units: r.Blob(MaxAnswer, "the proof of units")}
	a.Parts = make([]Part, r.Count(MaxQuestions, minPart, "parts"))
	for i := range a.Parts {
		p := &a.Parts[i]
		switch p.Kind = Kind(r.U8()); p.Kind {
		case Unchanged, Gone:
		case Absent, Changes:
			p.Proof = r.Blob(MaxAnswer, "a proof")
		case Rows, Blinded:
			p.End, p.Proof = r.Blob(maxKey, "a key"), r.Blob(MaxAnswer, "a proof")
		case Batches:
			p.decodeBatches(r)
		default:
			r.Fail(refusal.Malformed, "a part has the unknown kind %d", p.Kind)
		}
	}
	return a
}

func (p *Part) decodeBatches(r *wire.Reader) {
	p.Last, p.Proof = r.I64(), r.Blob(MaxAnswer, "a proof")
	n := r.U32()
	if uint64(n)*minPayload > uint64(r.Len()) {
		r.Fail(refusal.Malformed, "the encoding ends early")
		return
	}
	p.Payloads = make([][]byte, n)
	for i := range p.Payloads {
		p.Payloads[i] = r.Blob(MaxAnswer, "a payload")
	}
}
