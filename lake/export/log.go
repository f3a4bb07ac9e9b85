package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"slices"

	"weir/app/leaf"
	"weir/lake/scan"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/value"
)

// MaxSmallFiles is how many small files can accumulate at the end of a stream's table. The next
// commit merges them.
const MaxSmallFiles = 32

// interval is the leaves of a log with lo <= index < hi.
type interval struct{ lo, hi uint64 }

func (v interval) children() (left, right interval) {
	mid := v.lo + proof.LogSplit(v.hi-v.lo)
	return interval{v.lo, mid}, interval{mid, v.hi}
}

// perfect returns the maximal perfect subtrees in v, known as its compact range. Their hashes do
// not change as the log grows.
func (v interval) perfect() (out []interval) {
	for v.lo < v.hi {
		size := uint64(1) << min(bits.TrailingZeros64(v.lo), bits.Len64(v.hi-v.lo)-1)
		out, v.lo = append(out, interval{v.lo, v.lo + size}), v.lo+size
	}
	return out
}

// logHashes has the hashes of some subtrees of a log.
type logHashes map[interval]proof.Hash

// get returns the hash of a subtree if it is known, or follows from those of its descendants.
func (m logHashes) get(v interval) (proof.Hash, bool) {
	if h, ok := m[v]; ok || v.hi-v.lo == 1 {
		return h, ok
	}
	l, r := v.children()
	left, ok := m.get(l)
	if !ok {
		return left, false
	}
	right, ok := m.get(r)
	return proof.InnerHash(&left, &right), ok
}

// addPath adds the subtrees around a verified run of leaves.
func (m logHashes) addPath(p *proof.Leaves) {
	path, end := p.Path, p.First+uint64(len(p.Run))
	var walk func(v interval)
	walk = func(v interval) {
		if v.hi <= p.First || v.lo >= end {
			m[v], path = path[0], path[1:]
		} else if v.lo < p.First || v.hi > end {
			left, right := v.children()
			walk(left)
			walk(right)
		}
	}
	walk(interval{0, p.Size})
}

// coverLog lists the subtrees whose hashes a proof has: the compact range of each segment, and the
// maximal subtrees between segments.
func (s *Snapshot) coverLog() (cover []interval) {
	rest := s.segments
	var walk func(v interval)
	walk = func(v interval) {
		for len(rest) > 0 && rest[0].leaves.hi <= v.lo {
			rest = rest[1:]
		}
		switch {
		case len(rest) == 0 || v.hi <= rest[0].leaves.lo:
			cover = append(cover, v)
		case rest[0].leaves.lo <= v.lo && v.hi <= rest[0].leaves.hi:
			cover = append(cover, v.perfect()...)
		default:
			left, right := v.children()
			walk(left)
			walk(right)
		}
	}
	if s.Log.Size > 0 {
		walk(interval{0, s.Log.Size})
	}
	return cover
}

// missing returns the offsets within span that are neither in a segment nor erased.
func (s *Snapshot) missing(span scan.Span) []scan.Span {
	covered := slices.Clone(s.Erased)
	for _, seg := range s.segments {
		covered = append(covered, seg.offsets)
	}
	return span.Without(covered)
}

// checkLog checks that the segments belong to the log, and cover all offsets that it retains.
func (s *Snapshot) checkLog() error {
	var before segment
	for _, seg := range s.segments {
		if v := seg.leaves; v.lo < before.leaves.hi || v.hi <= v.lo || v.hi > s.Log.Size ||
			seg.offsets.From < before.offsets.End || seg.offsets.End <= seg.offsets.From {
			return errSegments
		}
		before = seg
	}
	if gaps := s.missing(s.Retained()); len(gaps) > 0 {
		return fmt.Errorf("the rows with offsets %d to %d are missing", gaps[0].From, gaps[0].End-1)
	}
	cover := s.coverLog()
	if len(cover) != len(s.hashes) {
		return errSegments
	}
	s.logHashes = logHashes{}
	for i, v := range cover {
		s.logHashes[v] = s.hashes[i]
	}
	if s.Log.Size > 0 {
		if root, _ := s.logHashes.get(interval{0, s.Log.Size}); root != s.Log.MTH {
			return errSegments
		}
	}
	return nil
}

// verifyRun checks that cols are the rows of a segment of a stream.
func (s *Snapshot) verifyRun(seg *segment, cols []*value.Vec, witness []byte) error {
	var leaves, payloads [][]byte
	r, hashes := wire.NewReader(witness), logHashes{}
	for i := seg.leaves.lo; i < seg.leaves.hi && r.Err() == nil; i++ {
		raw := r.Blob(len(witness), "a leaf")
		leaves, payloads = append(leaves, raw), append(payloads, r.Blob(len(witness), "a payload"))
		hashes[interval{i, i + 1}] = proof.LogLeafHash(raw)
	}
	for _, v := range seg.leaves.perfect() {
		if h, ok := hashes.get(v); !ok || h != s.logHashes[v] || r.Done() != nil {
			return errWitness
		}
	}
	offset, at := seg.offsets.From, 0
	for i, raw := range leaves {
		lf, err := leaf.Decode(raw)
		if err != nil || int64(lf.FirstOffset) != offset {
			return errWitness
		}
		offset += int64(lf.Rows)
		space, err := s.DecodeBatch(lf, payloads[i])
		if err != nil || space != nil && at+space[0].Len() > seg.rows {
			return errWitness
		}
		if space == nil {
			continue
		}
		for c, want := range s.columns.Apply(space) {
			for j := range want.Len() {
				if !cols[c].Identical(at+j, want, j) {
					return s.changed(cols, at+j, c, want.Datum(j))
				}
			}
		}
		at += space[0].Len()
	}
	if offset != seg.offsets.End || at != seg.rows {
		return errWitness
	}
	return nil
}

// logWriter collects consecutive leaves into segments.
type logWriter struct {
	*writer
	known   logHashes
	open    segment
	leaves  logHashes // of the open segment
	space   []*value.Vec
	witness []byte
}

// writeLog writes the retained rows of a stream that are not in the segments of old, if any. The
// rows from the offset firstNew on get files of their own.
func (w *writer) writeLog(ctx context.Context, old *Snapshot, firstNew int64) error {
	l := logWriter{writer: w, known: logHashes{{0, w.Log.Size}: w.Log.MTH}}
	if old != nil {
		if lost := (scan.Span{From: int64(old.Log.Next), End: w.Retained().From}); lost.From < lost.End {
			return fmt.Errorf("the rows with offsets %d to %d expired before they were exported: %s",
				lost.From, lost.End-1, useNewLocation)
		}
		maps.Copy(l.known, old.logHashes)
		if err := l.keep(old.segments); err != nil {
			return err
		}
	}
	all := w.Retained()
	firstNew = max(firstNew, all.From)
	for _, part := range []scan.Span{{From: all.From, End: firstNew}, {From: firstNew, End: all.End}} {
		if err := l.writeMissing(ctx, part); err != nil {
			return err
		}
	}
	slices.SortFunc(w.segments, func(a, b segment) int {
		return cmp.Compare(a.leaves.lo, b.leaves.lo)
	})
	for _, v := range w.coverLog() {
		h, err := l.hash(ctx, v)
		if err != nil {
			return err
		}
		w.hashes = append(w.hashes, h)
	}
	return nil
}

func (l *logWriter) writeMissing(ctx context.Context, within scan.Span) error {
	for _, span := range l.missing(within) {
		for span.From < span.End {
			run, err := l.Batches(ctx, span)
			if err == nil {
				err = l.add(ctx, run)
			}
			if err != nil {
				return err
			}
			span.From = run.End
		}
	}
	return l.flush(ctx)
}

// keep reuses the old segments, except for small ones at the end and those with erased rows. A
// segment with expired rows cannot be written again, so it stays unless it has erased ones too.
func (l *logWriter) keep(old []segment) error {
	expired := func(seg segment) bool { return seg.offsets.From < l.Retained().From }
	n := len(old)
	for n > 0 && old[n-1].size < l.fileBytes/4 && !expired(old[n-1]) {
		n--
	}
	if len(old)-n >= MaxSmallFiles {
		old = old[:n]
	}
	for _, seg := range old {
		if !slices.ContainsFunc(l.Erased, seg.offsets.Overlaps) {
			l.reuse(seg)
		} else if expired(seg) {
			return fmt.Errorf("%s has erased rows, and expired ones that cannot be written again: "+
				"export to a new location, and delete this table once you have copied its other rows",
				dataFile(seg.stem))
		}
	}
	return nil
}

// hash returns the hash of a subtree of coverLog. One that lies between two segments is on the path
// of the last leaf before it or of the first after it.
func (l *logWriter) hash(ctx context.Context, v interval) (proof.Hash, error) {
	if h, ok := l.known.get(v); ok {
		return h, nil
	}
	i, _ := slices.BinarySearchFunc(l.segments, v.lo, func(seg segment, lo uint64) int {
		return cmp.Compare(seg.leaves.lo, lo)
	})
	for _, seg := range l.segments[max(i-1, 0):min(i+1, len(l.segments))] {
		offset := seg.offsets.From
		if seg.leaves.lo < v.lo {
			offset = seg.offsets.End - 1
		}
		if offset >= l.Retained().From {
			run, err := l.Batches(ctx, scan.Span{From: offset, End: offset})
			if err != nil {
				return proof.Hash{}, err
			}
			l.known.addPath(run.Leaves)
		}
	}
	if h, ok := l.known.get(v); ok {
		return h, nil
	}
	return proof.Hash{}, errors.New("the leaves that link the export to the log have expired: " +
		useNewLocation)
}

// add takes a run, which begins and ends with a leaf that has rows. So does every segment.
func (l *logWriter) add(ctx context.Context, run *scan.Run) error {
	l.known.addPath(run.Leaves)
	batches, payloads := run.Batches, run.Payloads
	for i, raw := range run.Leaves.Run {
		index := run.Leaves.First + uint64(i)
		lf, err := leaf.Decode(raw)
		if err == nil && index != l.open.leaves.hi {
			err = l.flush(ctx)
		}
		if err != nil {
			return err
		}
		switch {
		case l.disclose || len(batches) == 0 || batches[0].Leaf != index: // it has no payload
		case lf.Rejected.Count() > 0:
			return l.discloses("rejected rows")
		case l.Def.BatchKeepsDropped(lf.Schema):
			return l.discloses("values of dropped columns")
		}
		if l.witness == nil && lf.Rows == 0 {
			l.known[interval{index, index + 1}] = proof.LogLeafHash(raw)
			continue
		}
		if l.witness == nil {
			l.open, l.space, l.leaves = segment{}, l.NewColumns(0), logHashes{}
			l.open.leaves.lo, l.open.offsets.From = index, int64(lf.FirstOffset)
		}
		var payload []byte
		if len(batches) > 0 && batches[0].Leaf == index {
			for c, col := range batches[0].Rows.Cols {
				l.space[c].AppendVec(col)
				l.open.size += valueOverhead*col.Len() + len(col.Bytes)
			}
			payload, batches, payloads = payloads[0], batches[1:], payloads[1:]
		}
		l.witness = wire.AppendBlob(wire.AppendBlob(l.witness, raw), payload)
		l.leaves[interval{index, index + 1}] = proof.LogLeafHash(raw)
		l.open.leaves.hi, l.open.offsets.End = index+1, int64(lf.FirstOffset)+int64(lf.Rows)
		if l.open.size += len(raw) + len(payload); l.open.size >= l.fileBytes && lf.Rows > 0 {
			if err := l.flush(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// flush writes the open segment, if there is one.
func (l *logWriter) flush(ctx context.Context) error {
	witness := l.witness
	if l.witness = nil; witness == nil {
		return nil
	}
	for _, v := range l.open.leaves.perfect() {
		l.known[v], _ = l.leaves.get(v)
	}
	return l.write(ctx, l.open, l.columns.Apply(l.space), witness)
}
