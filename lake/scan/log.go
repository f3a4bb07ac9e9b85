package scan

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"math"
	"slices"

	"weir/app/leaf"
	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/units"
	"weir/client/ranges"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/value"
)

// Span is the offsets with From <= offset < End.
type Span struct{ From, End int64 }

// Overlaps reports whether two spans have an offset in common.
func (s Span) Overlaps(t Span) bool { return max(s.From, t.From) < min(s.End, t.End) }

// Without returns the parts of s that are in none of the holes.
func (s Span) Without(holes []Span) (parts []Span) {
	byStart := func(a, b Span) int { return cmp.Compare(a.From, b.From) }
	for _, h := range slices.SortedFunc(slices.Values(holes), byStart) {
		if !s.Overlaps(h) {
			continue
		}
		if s.From < h.From {
			parts = append(parts, Span{s.From, h.From})
		}
		s.From = h.End
	}
	if s.From < s.End {
		parts = append(parts, s)
	}
	return parts
}

// Retained returns the offsets of a stream that have not expired.
func (r *Relation) Retained() Span { return Span{int64(r.firstRetained), int64(r.Log.Next)} }

// Run is the verified start of a span.
type Run struct {
	Leaves   *proof.Leaves
	Batches  []logproof.Batch // whole, even if they extend beyond the span
	Payloads [][]byte         // of the Batches
	End      int64            // the offset at which the next run begins
}

// Batches returns the first run of a span. For an empty span it proves one leaf, without rows.
func (r *Relation) Batches(ctx context.Context, s Span) (*Run, error) {
	id, all := r.Def.ID, access.Interval{From: math.MinInt64, To: math.MaxInt64}
	part, root, err := r.request(ctx, ranges.Request{Logs: []ranges.Log{{
		Stream: id, Kind: byte(r.Def.Shown()),
		Bounds: [6]int64{s.From, s.End - 1, all.From, all.To, all.From, all.To},
	}}}, units.Log(id))
	if err != nil {
		return nil, err
	}
	if part.Kind != ranges.Batches || part.Last >= s.End || part.Last < min(s.From, s.End-1) {
		return nil, invalid(errors.New("it does not match the request"))
	}
	run := &Run{Payloads: part.Payloads, End: part.Last + 1}
	p := logproof.Proof{Leaves: part.Proof, Payloads: part.Payloads}
	run.Batches, err = p.Verify(root, r.stream, logproof.Question{
		Kind: r.Def.Shown(), Span: access.Span{
			Relation: id, Offset: access.Interval{From: s.From, To: part.Last}, Height: all, Time: all,
		},
	})
	if err != nil {
		return nil, invalid(err)
	}
	run.Leaves, err = proof.DecodeLeaves(part.Proof)
	return run, err
}

// DecodeBatch returns the rows of a proven leaf, in the stream's row space. A leaf of which the
// stream shows no row has no payload here, and the result is nil.
func (r *Relation) DecodeBatch(lf *leaf.Leaf, payload []byte) ([]*value.Vec, error) {
	shown := logrows.Select(lf, r.Def.Shown(), -1, int(lf.Rows))
	if len(shown) == 0 && len(payload) == 0 {
		return nil, nil
	}
	if len(shown) == 0 || sha256.Sum256(payload) != lf.PayloadHash {
		return nil, errors.New("the payload does not match its hash")
	}
	cols, _, err := r.stream.Decode(lf.Schema, payload, int(lf.Rows))
	if err != nil {
		return nil, err
	}
	return r.stream.Rows(cols, lf, r.Def.Shown(), shown).Cols, nil
}
