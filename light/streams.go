package light

import (
	"cmp"
	"context"
	"math"
	"slices"

	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// logBatch holds the rows of one log leaf, as they appear in the relation being read.
type logBatch = logproof.Batch

// streamFetch describes the rows of one stream that a statement needs.
type streamFetch struct {
	*logrows.Stream
	kind     catalog.Kind
	span     access.Span
	retained retention
	offsets  []access.Interval // the retained, unerased offsets within span, ascending
	end      int64             // the next offset of the log, once a node has proven it
}

// retention lists a stream's retained segments and its erasures, from the replicated state.
type retention struct {
	segments []sysunits.Segment
	erased   []sysunits.Erased
}

// retentionAt fetches the retention of a stream. Only its readers may, since it tells the stream's
// size.
func (l *Light) retentionAt(
	ctx context.Context, at *lightclient.Head, stream uint32,
) (k retention, err error) {
	w := &rangeFetch{about: "stream retention", id: rangeID{
		unit: units.System(units.KindRetention),
		lo:   string(units.RelationPrefix(stream)), hi: string(units.RelationPrefix(stream + 1)),
	}}
	if err := l.fetch(ctx, at, []*rangeFetch{w}); err != nil {
		return k, err
	}
	err = sysunits.ReadRetention(sortedEntries(w.got.rows),
		func(_ uint32, s *sysunits.Segment, e *sysunits.Erased) error {
			if e != nil {
				k.erased = append(k.erased, *e)
			} else {
				k.segments = append(k.segments, *s)
			}
			return nil
		})
	return k, err
}

// from returns the first retained leaf and offset. ok is false if nothing is retained.
func (k retention) from() (leaf uint64, offset int64, ok bool) {
	if len(k.segments) == 0 {
		return 0, 0, false
	}
	return k.segments[0].First, int64(k.segments[0].Offset), true
}

// newLogFetch returns a fetch of the rows within a span of a relation that is stored in a log.
func (s *state) newLogFetch(ctx context.Context, span access.Span) (*rangeFetch, error) {
	k, err := s.l.retentionAt(ctx, s.at, s.catalog.Source(span.Relation).ID)
	if err != nil {
		return nil, err
	}
	return s.newRetainedFetch(span, k)
}

// newRetainedFetch is newLogFetch for a known retention.
func (s *state) newRetainedFetch(span access.Span, retained retention) (*rangeFetch, error) {
	def := s.catalog.ByID(span.Relation)
	of := def
	if def.Of != 0 {
		of = s.catalog.ByID(def.Of)
	}
	if as := s.stored[of.ID]; as != nil {
		of = as
	}
	rows, err := logrows.New(of)
	if err != nil {
		return nil, err
	}
	l := &streamFetch{
		Stream: rows, kind: def.Shown(), span: span, retained: retained, end: math.MaxInt64,
	}
	if _, from, ok := l.retained.from(); ok {
		all := access.Interval{From: max(span.Offset.From, from), To: span.Offset.To}
		for _, e := range l.retained.erased {
			if to := min(all.To, int64(e.Offset)-1); all.From <= to {
				l.offsets = append(l.offsets, access.Interval{From: all.From, To: to})
			}
			all.From = max(all.From, int64(e.Last))
		}
		if all.From <= all.To {
			l.offsets = append(l.offsets, all)
		}
	}
	return &rangeFetch{
		id:    rangeID{unit: units.Log(of.ID), span: span, schema: of.Version},
		about: of.Name, def: def, log: l,
	}, nil
}

// beyondAllRows returns an empty span, whose proof shows where the log of a relation ends.
func beyondAllRows(relation uint32) access.Span {
	all := access.Interval{From: math.MinInt64, To: math.MaxInt64}
	return access.Span{
		Relation: relation, Height: all, Time: all,
		Offset: access.Interval{From: math.MaxInt64 - 1, To: math.MaxInt64},
	}
}

// newEndFetch returns a fetch of the next offset of a relation's log, even if it retains no rows.
func (s *state) newEndFetch(relation uint32) (*rangeFetch, error) {
	// Without a retained segment, the fetch would send no request.
	return s.newRetainedFetch(beyondAllRows(relation),
		retention{segments: make([]sysunits.Segment, 1)})
}

// logEnd returns the next offset of the log of a relation.
func (s *state) logEnd(ctx context.Context, relation uint32) (int64, error) {
	w, err := s.newEndFetch(relation)
	if err != nil {
		return 0, err
	}
	err = s.l.fetch(ctx, s.at, []*rangeFetch{w})
	return w.got.next, err
}

// begin removes from a cached range the batches that have since expired or been erased. It marks
// the fetch as done if there are no rows to request.
func (l *streamFetch) begin(w *rangeFetch) {
	first, _, ok := l.retained.from()
	if !ok {
		w.got, w.done = verifiedRange{bytes: 1}, true
		return
	}
	w.got.log = slices.DeleteFunc(slices.Clone(w.got.log), func(p logBatch) bool {
		return p.Leaf < first || sysunits.ErasedAt(l.retained.erased, p.Leaf) != nil
	})
	if _, more := l.next(w); !more {
		w.done = true
	}
}

// next returns the next interval of offsets to request. more is false if there is none.
func (l *streamFetch) next(w *rangeFetch) (_ access.Interval, more bool) {
	for _, n := range l.offsets {
		if n.From = max(n.From, w.got.next); n.From <= n.To && n.From < l.end {
			return n, true
		}
	}
	return access.Interval{}, false
}

// request returns the request for the next missing rows.
func (l *streamFetch) request(w *rangeFetch) ranges.Log {
	n, _ := l.next(w)
	q := ranges.Log{Stream: l.Def.ID, Kind: byte(l.kind), Bounds: [6]int64{
		n.From, n.To, l.span.Height.From, l.span.Height.To, l.span.Time.From, l.span.Time.To,
	}}
	if w.got.bytes > 0 && !w.partial {
		q.Known = &ranges.Known{Height: w.got.at, Root: w.got.root}
	}
	return q
}

// accept verifies the next batches and appends them to those already fetched.
func (l *streamFetch) accept(w *rangeFetch, p *ranges.Part, root proof.Hash) error {
	n, _ := l.next(w)
	if p.Kind != ranges.Batches || p.Last > n.To || p.Last < n.From {
		return refusal.New(refusal.Incomplete, "the response does not match the request")
	}
	q := logproof.Question{Kind: l.kind, Span: l.span}
	q.Span.Offset = access.Interval{From: n.From, To: p.Last}
	logProof := logproof.Proof{Leaves: p.Proof, Payloads: p.Payloads}
	batches, err := logProof.Verify(root, l.Stream, q)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	leaves, err := proof.DecodeLeaves(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	c := verifiedRange{root: root, bytes: max(w.got.bytes, 1), log: slices.Clip(w.got.log)}
	for _, b := range batches { // a batch that spans two requests arrives twice
		if k := len(c.log); k == 0 || c.log[k-1].Leaf < b.Leaf {
			c.log = append(c.log, b)
			c.bytes += b.Rows.Size()
		}
	}
	l = new(*l) // another part of the response may yet be invalid
	w.log, l.end = l, int64(leaves.Next)
	c.next = l.end
	if p.Last < l.end {
		c.next = p.Last + 1
	}
	w.got = c
	return w.updateDone()
}

// streamRows holds the stream rows that a statement has fetched, by relation.
type streamRows struct {
	types func(relation uint32) *catalog.Relation
	by    map[uint32][]logBatch
}

func (l *streamRows) add(relation uint32, rows []logBatch) {
	all := append(slices.Clip(l.by[relation]), rows...)
	slices.SortStableFunc(all, func(a, b logBatch) int { return cmp.Compare(a.Leaf, b.Leaf) })
	l.by[relation] = slices.CompactFunc(all, func(a, b logBatch) bool { return a.Leaf == b.Leaf })
}

// Rows implements engine.History. It returns all rows at once, since StatementMax bounds their
// size.
func (l *streamRows) Rows(relation uint32, _ int64, _ int) (*batch.Batch, int64, bool, error) {
	var parts []*batch.Batch
	for _, p := range l.by[relation] {
		parts = append(parts, p.Rows)
	}
	return batch.Concat(rowTypes(l.types(relation)), parts...), math.MaxInt64, false, nil
}
