package light

import (
	"math"
	"slices"

	"weir/app/entries"
	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/units"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// part is a batch of a stream, as the relation that shows it has its rows.
type part = logproof.Batch

// stream is what a statement needs of the rows of one stream.
type stream struct {
	*logrows.Stream
	kind    catalog.Kind
	span    access.Span
	kept    *keptRows
	offsets []access.Interval // that are within the span and still there, ascending
	end     int64             // the offset behind the log, once a node has proven it
}

// keptRows is what a stream has of its rows, by agreement.
type keptRows struct {
	segments []entries.Segment
	erased   []entries.Erased
}

// from is the first leaf and the first offset that are kept; ok is false if nothing is.
func (k *keptRows) from() (leaf uint64, offset int64, ok bool) {
	if k == nil || len(k.segments) == 0 {
		return 0, 0, false
	}
	return k.segments[0].First, int64(k.segments[0].Offset), true
}

// wantLog asks for the rows of a relation that lie in a log within a span.
func (s *state) wantLog(span access.Span) (*rangeFetch, error) {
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
	l := &stream{Stream: rows, kind: def.Shown(), span: span, kept: s.kept[of.ID], end: math.MaxInt64}
	if _, from, ok := l.kept.from(); ok {
		all := access.Interval{From: max(span.Offset.From, from), To: span.Offset.To}
		for _, e := range l.kept.erased {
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
		id: rangeID{unit: units.Log(of.ID), span: span}, about: of.Name, def: def, log: l,
	}, nil
}

// begin leaves out of a copy what the stream has lost since. Nothing is asked about a stream that
// has no rows.
func (l *stream) begin(w *rangeFetch) {
	first, _, ok := l.kept.from()
	if !ok {
		w.got, w.done = verifiedRange{bytes: 1}, true
		return
	}
	w.got.log = slices.DeleteFunc(slices.Clone(w.got.log), func(p part) bool {
		return p.Leaf < first || entries.ErasedAt(l.kept.erased, p.Leaf) != nil
	})
	if len(l.offsets) == 0 {
		w.done = true
	}
}

// next returns the offsets that are asked for next; more is false if there are none.
func (l *stream) next(w *rangeFetch) (_ access.Interval, more bool) {
	for _, n := range l.offsets {
		if n.From = max(n.From, w.got.next); n.From <= n.To && n.From < l.end {
			return n, true
		}
	}
	return access.Interval{}, false
}

// question asks for the rows that are missing.
func (l *stream) question(w *rangeFetch) ranges.Log {
	n, _ := l.next(w)
	q := ranges.Log{Stream: l.Def.ID, Kind: byte(l.kind), Bounds: [6]int64{
		n.From, n.To, l.span.Height.From, l.span.Height.To, l.span.Time.From, l.span.Time.To,
	}}
	if w.got.bytes > 0 && !w.partial {
		q.Known = &ranges.Known{Height: w.got.at, Root: w.got.root}
	}
	return q
}

// take verifies rows that follow those that are there.
func (l *stream) take(w *rangeFetch, p *ranges.Part, root proof.Hash) error {
	n, _ := l.next(w)
	if p.Kind != ranges.Batches || p.Last > n.To || p.Last < n.From {
		return refusal.New(refusal.Incomplete, "the answer is one to another question")
	}
	q := logproof.Question{Kind: l.kind, Span: l.span}
	q.Span.Offset = access.Interval{From: n.From, To: p.Last}
	shown := logproof.Proof{Leaves: p.Proof, Payloads: p.Payloads}
	batches, err := shown.Verify(root, l.Stream, q)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	leaves, err := proof.DecodeLeaves(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	c := verifiedRange{root: root, bytes: max(w.got.bytes, 1), log: slices.Clip(w.got.log)}
	for _, b := range batches { // one that two questions cut through comes twice
		if k := len(c.log); k == 0 || c.log[k-1].Leaf < b.Leaf {
			c.log = append(c.log, b)
			c.bytes += b.Rows.Size()
		}
	}
	l.end = int64(leaves.Next)
	c.next = l.end
	if p.Last < l.end {
		c.next = p.Last + 1
	}
	w.got = c
	return w.updateDone()
}

// logs are the rows of streams that a statement has fetched, by relation.
type logs struct {
	types func(relation uint32) *catalog.Relation
	by    map[uint32][]part
}

func (l *logs) add(relation uint32, rows []part) {
	all := append(slices.Clip(l.by[relation]), rows...)
	slices.SortStableFunc(all, func(a, b part) int {
		if a.Leaf < b.Leaf {
			return -1
		}
		return int(min(a.Leaf-b.Leaf, 1))
	})
	l.by[relation] = slices.CompactFunc(all, func(a, b part) bool { return a.Leaf == b.Leaf })
}

// Rows implements engine.History: all rows at once, which StatementMax has bounded.
func (l *logs) Rows(relation uint32, _ int64, _ int) (*batch.Batch, int64, bool, error) {
	var parts []*batch.Batch
	for _, p := range l.by[relation] {
		parts = append(parts, p.Rows)
	}
	return batch.Concat(rowTypes(l.types(relation)), parts...), math.MaxInt64, false, nil
}
