package logproof

import (
	"errors"
	"fmt"

	"weir/app/leaf"
	"weir/internal/invariant"
	"weir/ledger/eventlog"
)

// minLeaf is less than any leaf takes.
const minLeaf = 190

// ErrTooLarge is a proof that would be larger than it may be: ask for fewer rows.
var ErrTooLarge = errors.New("the proof is too large")

// Forgotten is the refusal to prove rows that retention has taken, or that nothing was there.
type Forgotten struct{ Kept uint64 } // the first offset that is kept

func (e *Forgotten) Error() string {
	return fmt.Sprintf("rows below offset %d are no longer stored", e.Kept)
}

// Erased is the refusal to prove rows that were erased.
type Erased struct{ First, Last uint64 } // offsets

func (e *Erased) Error() string {
	return fmt.Sprintf("offsets %d to %d are erased", e.First, e.Last)
}

// Log is a stream's log as it is read at some height.
type Log struct {
	*eventlog.Log
	// Erased says which offsets an erasure that covers a leaf has taken, nil for none.
	Erased func(leaf uint64) *Erased
}

// Prove makes the proof of an answer, with a Size of at most limit.
//
// Errors: *Forgotten, *Erased, ErrTooLarge, and those of eventlog.Log.
func (l Log) Prove(q Question, limit int) (*Proof, error) {
	first, end, err := l.find(&q)
	if err != nil {
		return nil, err
	}
	if end-first > uint64(limit/minLeaf) {
		return nil, ErrTooLarge
	}
	leaves, err := l.ProveLeaves(first, end-first)
	if err != nil {
		return nil, err
	}
	p := &Proof{}
	if p.Leaves, err = leaves.AppendBinary(nil); err != nil {
		return nil, err
	}
	size := p.Size()
	for i, raw := range leaves.Run {
		at := first + uint64(i)
		lf := decoded(at, raw)
		if size > limit || !q.needs(lf) {
			continue
		}
		payload, err := l.payload(at, lf)
		if err != nil {
			return nil, err
		}
		p.Payloads = append(p.Payloads, payload)
		size += sizeOf(payload)
	}
	if size > limit {
		return nil, ErrTooLarge
	}
	return p, nil
}

// payload reads the payload of a leaf unless it was erased, at this height or since.
func (l Log) payload(at uint64, lf *leaf.Leaf) ([]byte, error) {
	if e := l.Erased(at); e != nil {
		return nil, e
	}
	b, err := l.Payload(at)
	if errors.Is(err, eventlog.ErrErased) {
		return nil, &Erased{lf.FirstOffset, uint64(end(lf)) - 1}
	}
	return b, err
}

// find returns the shortest run of leaves that covers a question.
func (l Log) find(q *Question) (first, last uint64, err error) {
	size, kept := l.Size(), l.Kept()
	if size == 0 || int64(l.Next()) <= q.Span.Offset.From {
		return size, size, nil
	}
	within, err := l.search(func(lf *leaf.Leaf) bool { return !q.below(lf) })
	if err != nil {
		return 0, 0, err
	}
	behind, err := l.search(q.above)
	if err != nil {
		return 0, 0, err
	}
	if behind < within { // the bounds contradict each other: this leaf lies on both sides
		return behind, behind + 1, nil
	}
	offset := l.Next()
	if within < size {
		if offset, _, err = l.Offsets(within); err != nil {
			return 0, 0, err
		}
	}
	first, last = within, behind
	if first > 0 && int64(offset) > q.Span.Offset.From {
		if first == kept.From {
			return 0, 0, &Forgotten{kept.Offset}
		}
		first--
	}
	if last < size {
		past := int64(-1)
		if last > first {
			_, next, err := l.Offsets(last - 1)
			if err != nil {
				return 0, 0, err
			}
			past = int64(next)
		}
		if last == first || past <= q.Span.Offset.To {
			last++
		}
	}
	return first, last, nil
}

// search returns the first leaf that is kept and passes, the size of the log if none does. Those
// behind one that passes must pass too.
func (l Log) search(passes func(lf *leaf.Leaf) bool) (uint64, error) {
	lo, hi := l.Kept().From, l.Size()
	for lo < hi {
		mid := lo + (hi-lo)/2
		raw, err := l.Leaf(mid)
		if err != nil {
			return 0, err
		}
		if passes(decoded(mid, raw)) {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return lo, nil
}

// decoded reads a leaf whose place in the log was followed up to the root.
func decoded(at uint64, raw []byte) *leaf.Leaf {
	lf, err := leaf.Decode(raw)
	invariant.Check(err == nil, "batch %d is damaged", at)
	return lf
}
