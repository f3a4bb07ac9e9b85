package changefeed

import (
	"context"
	"math"
	"net/http"

	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/stream/access"
)

// errGone is the word of a node that it no longer has what was asked for.
var errGone = &api.Error{
	Status: http.StatusGone, SQLState: "22023", Message: "this node no longer has the rows",
}

// stream gives the rows that a stream has got, in the order of their offsets: the leaves of its log
// between two heights.
func (w *follower) stream(ctx context.Context, next *point, out *lines) error {
	s, err := logrows.New(next.of)
	if err != nil {
		return err
	}
	q := next.since(w.at.height())
	if w.scan {
		q.Span.Height.From = 0
	}
	for {
		var batches []logproof.Batch
		last := int64(math.MaxInt64)
		err := w.ask(ctx, next.head, question(q), func(p *part) (err error) {
			switch p.Kind {
			case ranges.Absent:
				batches = nil
				return p.absent(units.Log(next.of.ID))
			case ranges.Gone:
				return errGone
			case ranges.Batches:
				last = p.Last
				batches, err = rowsOf(p, s, q)
				return err
			}
			return refusal.New(refusal.Malformed, "the answer is one to another question")
		})
		if err != nil {
			return err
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

// since asks for the rows of a stream that are newer than a height.
func (p *point) since(height int64) logproof.Question {
	return logproof.Question{Kind: p.def.Shown(), Span: access.Span{
		Relation: p.of.ID, Offset: access.Interval{To: math.MaxInt64},
		Height: access.Interval{From: height + 1, To: p.height()},
		Time:   access.Interval{From: math.MinInt64, To: math.MaxInt64},
	}}
}

func (p *point) addRows(batches []logproof.Batch, out *lines) error {
	for _, b := range batches {
		for i := range b.Rows.Len {
			if err := out.add(1, 1, texts(b.Rows.Cols, p.shown, i)); err != nil {
				return err
			}
		}
	}
	return nil
}

func question(q logproof.Question) ranges.Request {
	s := &q.Span
	return ranges.Request{Logs: []ranges.Log{{
		Stream: s.Relation, Kind: byte(q.Kind), Bounds: [6]int64{
			s.Offset.From, s.Offset.To, s.Height.From, s.Height.To, s.Time.From, s.Time.To,
		},
	}}}
}

// rowsOf verifies the rows up to the offset at which the answer ends.
func rowsOf(p *part, s *logrows.Stream, q logproof.Question) ([]logproof.Batch, error) {
	if p.Last < q.Span.Offset.From {
		return nil, refusal.New(refusal.Incomplete, "the rows are not those that were asked for")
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
