package logproof

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/zstd"
	"weir/ledger/proof"
	"weir/stream/batch"
)

// Proof shows the rows of an answer to one question.
type Proof struct {
	Leaves []byte // proof.Leaves: the shortest run that covers the question
	// Payloads are those of the leaves of the run that have rows of the answer, in their order.
	Payloads [][]byte
}

// MaxSize is the greatest Size that is verified. It holds any one batch.
const MaxSize = 2 * zstd.MaxSize

// Size is the number of bytes of a proof with its payloads unpacked, which is what a verifier has
// to hold; it stops counting above MaxSize.
func (p *Proof) Size() int {
	n := len(p.Leaves)
	for _, b := range p.Payloads {
		n = min(n+sizeOf(b), MaxSize+1)
	}
	return n
}

// sizeOf is what a payload counts for.
func sizeOf(payload []byte) int { return max(len(payload), zstd.Length(payload)) }

// Batch are the rows of a relation that one leaf brought, in the relation's row space.
type Batch struct {
	Leaf uint64
	Rows *batch.Batch
	// First and End bound the offsets of the leaf, including rows that are not shown.
	First, End uint64
}

// Verify returns every batch of the log with this unit root that has a row of the answer, whole:
// the plan's own filters leave out what lies beside the span.
func (p *Proof) Verify(root proof.Hash, s *logrows.Stream, q Question) ([]Batch, error) {
	if p.Size() > MaxSize {
		return nil, ErrTooLarge
	}
	raw, err := proof.DecodeLeaves(p.Leaves)
	if err != nil {
		return nil, err
	}
	if err := raw.Verify(root); err != nil {
		return nil, err
	}
	r, err := decode(raw, s.Def.ID)
	if err != nil {
		return nil, err
	}
	switch {
	case !q.covers(r):
		return nil, errors.New("there may be rows outside the batches that are proven")
	case !q.exact(r):
		return nil, errors.New("it has batches that the answer does not need")
	}
	var out []Batch
	payloads := p.Payloads
	for i, lf := range r.leaves {
		if !q.needs(lf) {
			continue
		}
		at := r.first + uint64(i)
		if len(payloads) == 0 {
			return nil, fmt.Errorf("the payload of batch %d is missing", at)
		}
		rows, err := read(payloads[0], s, lf, &q)
		if err != nil {
			return nil, fmt.Errorf("the payload of batch %d: %w", at, err)
		}
		out, payloads = append(out, Batch{at, rows, lf.FirstOffset, uint64(end(lf))}), payloads[1:]
	}
	if len(payloads) > 0 {
		return nil, errors.New("it has payloads that the answer does not need")
	}
	return out, nil
}

// decode reads the leaves of a run. What it refuses no honest log has.
func decode(p *proof.Leaves, relation uint32) (r run, err error) {
	r = run{first: p.First, size: p.Size, next: p.Next, leaves: make([]*leaf.Leaf, len(p.Run))}
	for i, b := range p.Run {
		lf, err := leaf.Decode(b)
		if err != nil {
			return r, err
		}
		if lf.Relation != relation {
			return r, fmt.Errorf("batch %d belongs to relation %d", r.first+uint64(i), lf.Relation)
		}
		if i > 0 {
			before := r.leaves[i-1]
			if int64(lf.FirstOffset) != end(before) || lf.Height < before.Height ||
				lf.TimeMicros < before.TimeMicros {
				return r, fmt.Errorf("batch %d does not follow the one before", r.first+uint64(i))
			}
		}
		r.leaves[i] = lf
	}
	n := len(r.leaves)
	if n > 0 && r.first+uint64(n) == r.size && end(r.leaves[n-1]) != int64(r.next) {
		return r, errors.New("the end of the log does not match its last batch")
	}
	return r, nil
}

// read decodes the rows that a batch brought to a relation.
func read(payload []byte, s *logrows.Stream, lf *leaf.Leaf, q *Question) (*batch.Batch, error) {
	if sha256.Sum256(payload) != lf.PayloadHash {
		return nil, errors.New("it does not match its hash")
	}
	cols, n, err := s.Decode(lf.Schema, payload, int(lf.Rows))
	if err != nil {
		return nil, err
	}
	if n != int(lf.Rows) {
		return nil, fmt.Errorf("it has %d rows, expected %d", n, lf.Rows)
	}
	return s.Rows(cols, lf, q.Kind, logrows.Select(lf, q.Kind, -1, n)), nil
}
