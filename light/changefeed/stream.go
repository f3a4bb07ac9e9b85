package changefeed

import (
	"context"
	"math"
	"net/http"
	"slices"

	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/stream/access"
)

// errGone reports a node's claim that it no longer has the requested rows.
var errGone = &api.Error{
	Status: http.StatusGone, SQLState: "22023", Message: "this node no longer has the rows",
}

// stream emits the rows appended to a stream between two heights, in offset order.
func (w *follower) stream(ctx context.Context, next *position, out *changeBuffer) error {
	s, err := logrows.New(next.base)
	if err != nil {
		return err
	}
	q := next.since(w.at.height())
	if w.scan {
		q.Span.Height.From = 0
	}
	for nextLeaf := uint64(0); ; {
		var batches []logproof.Batch
		last := int64(math.MaxInt64)
		err := w.request(ctx, next.head, logRequest(q), func(p *part) (err error) {
			switch p.Kind {
			case ranges.Absent:
				batches = nil
				return p.absent(units.Log(next.base.ID))
			case ranges.Gone:
				return errGone
			case ranges.Batches:
				last = p.Last
				batches, err = rowsOf(p, s, q)
				return err
			}
			return refusal.New(refusal.Malformed, "the response does not match the request")
		})
		if err != nil {
			return err
		}
		// A response can end within a batch, which the next one then repeats.
		batches = slices.DeleteFunc(batches, func(b logproof.Batch) bool { return b.Leaf < nextLeaf })
		if n := len(batches); n > 0 {
			nextLeaf = batches[n-1].Leaf + 1
		}
		if err := next.addRows(batches, out); err != nil {
			return err
		}
		if last == math.MaxInt64 {
			return nil
		}
		q.Span.Offset.From = last + 1
	}
}

// since returns the query for a stream's rows after the given height, up to p's.
func (p *position) since(height int64) logproof.Question {
	return logproof.Question{Kind: p.def.Shown(), Span: access.Span{
		Relation: p.base.ID, Offset: access.Interval{To: math.MaxInt64},
		Height: access.Interval{From: height + 1, To: p.height()},
		Time:   access.Interval{From: math.MinInt64, To: math.MaxInt64},
	}}
}

func (p *position) addRows(batches []logproof.Batch, out *changeBuffer) error {
	for _, b := range batches {
		for i := range b.Rows.Len {
			if err := out.add(1, 1, texts(b.Rows.Cols, p.visible, i)); err != nil {
				return err
			}
		}
	}
	return nil
}

func logRequest(q logproof.Question) ranges.Request {
	s := &q.Span
	return ranges.Request{Logs: []ranges.Log{{
		Stream: s.Relation, Kind: byte(q.Kind), Bounds: [6]int64{
			s.Offset.From, s.Offset.To, s.Height.From, s.Height.To, s.Time.From, s.Time.To,
		},
	}}}
}

// rowsOf verifies and returns the rows up to the offset at which the response ends.
func rowsOf(p *part, s *logrows.Stream, q logproof.Question) ([]logproof.Batch, error) {
	if p.Last < q.Span.Offset.From {
		return nil, refusal.New(refusal.Incomplete, "the rows are not those that were requested")
	}
	root, err := p.root(units.Log(s.Def.ID))
	if err != nil {
		return nil, err
	}
	q.Span.Offset.To = p.Last
	proven := logproof.Proof{Leaves: p.Proof, Payloads: p.Payloads}
	out, err := proven.Verify(root, s, q)
	if err != nil {
		return nil, refusal.New(refusal.Incomplete, "%v", err)
	}
	return out, nil
}
