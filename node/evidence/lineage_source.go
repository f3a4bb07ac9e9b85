package evidence

import (
	"cmp"
	"context"
	"fmt"

	"weir/app"
	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/replicated"
	"weir/client/api"
	"weir/client/verify"
	"weir/ledger/eventlog"
	"weir/node/memory"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/lineage"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// stateSource is the lineage.Source over committed state. It records where it has found rows, which
// is what a proof must contain.
type stateSource struct {
	ctx      context.Context
	snap     *app.Snapshot
	mayRead  func(relation uint32) error
	complete bool // record everything that was searched, not only what was found
	memory   *memory.Account

	ranges map[uint32][]lineage.Range // by stored relation
	leaves map[uint32]map[uint64]bool // by stream
}

// Relation implements lineage.Source.
func (s *stateSource) Relation(id uint32) (*catalog.Relation, error) {
	def := s.snap.Catalog.ByID(id)
	if def == nil {
		return nil, &api.Error{
			SQLState: "55000", Message: "only relations that have been committed have a lineage",
		}
	}
	if err := s.mayRead(id); err != nil {
		return nil, err
	}
	return def, s.snap.Readable(&plan.Scan{Relation: id, Stored: def.Stored()})
}

// Interrupted implements lineage.Source.
func (s *stateSource) Interrupted() error { return context.Cause(s.ctx) }

// Hold implements lineage.Accountant. It reserves as much again for the text of the answer.
func (s *stateSource) Hold(bytes int64) error { return s.memory.Set(s.ctx, 2*bytes) }

// Read implements lineage.Source. It searches the columns of the conditions in the column cache,
// and decodes entire rows only where they match.
func (s *stateSource) Read(r *lineage.Read, visit func([]value.Datum, int64) error) error {
	if r.Def.Log() {
		return s.readLog(r, visit)
	}
	decode, err := verify.EntryDecoder(r.Def)
	if err != nil {
		return err
	}
	ranges, narrowed := r.Ranges()
	if s.complete {
		s.ranges[r.Def.ID] = append(s.ranges[r.Def.ID], ranges...)
	}
	if !narrowed {
		ranges = s.searchStored(r, ranges[0])
	}
	s.ranges[r.Def.ID] = append(s.ranges[r.Def.ID], ranges...)
	rows := s.snap.Version.Reader(app.RowsUnitOf(r.Def))
	for _, x := range ranges {
		rows.Scan(x.Lo, x.Hi, func(_, entry []byte) bool {
			var weight uint64
			var vals []value.Datum
			if weight, vals, err = decode(entry); err == nil && r.Matches(vals) {
				err = visit(vals, int64(weight))
			}
			return err == nil && s.ctx.Err() == nil
		})
		if err != nil {
			return err
		}
	}
	return context.Cause(s.ctx)
}

// searchStored returns the key ranges of the matching rows of an entire relation. If most rows
// match, or too many, it returns the relation's range, whose proof is smaller.
func (s *stateSource) searchStored(r *lineage.Read, all lineage.Range) (found []lineage.Range) {
	need, total, failed := r.Columns(), 0, false
	vals := make([]value.Datum, len(r.Def.Columns))
	s.snap.Env().Pieces.Stored(r.Def.ID, all.Lo, all.Hi, func(c zonemap.Chunk) bool {
		rows, sel, err := selectRows(r, c)
		if failed = err != nil; failed {
			return false
		}
		for _, i := range sel {
			for _, c := range need {
				vals[c] = rows.Cols[c].Datum(int(i))
			}
			own, _ := lineage.ReadKey(r.Def, vals).Ranges()
			found = append(found, own...)
		}
		total += rows.Len
		return len(found) <= lineage.MaxRead && s.ctx.Err() == nil
	})
	if failed || len(found) > lineage.MaxRead || 2*len(found) >= total {
		return []lineage.Range{all}
	}
	return lineage.Union(found)
}

// selectRows loads a chunk into the row space, and returns the positions of the requested rows.
func selectRows(r *lineage.Read, c zonemap.Chunk) (*batch.Batch, []int32, error) {
	need := r.Columns()
	rows, err := c.Load(need)
	if err != nil {
		return nil, nil, err
	}
	rows = zonemap.Spread(rows, need)
	zones := make([]access.Interval, len(rows.Cols))
	for _, column := range need {
		in, ok := c.Range(column)
		if !ok {
			in, _ = zonemap.RangeOf(rows.Cols[column])
		}
		zones[column] = in
	}
	return rows, r.Select(rows, zones), nil
}

// streamOf returns the stream in whose log the rows of a relation lie.
func (s *stateSource) streamOf(def *catalog.Relation) *catalog.Relation {
	if def.Kind == catalog.Stream {
		return def
	}
	return s.snap.Catalog.ByID(def.Of)
}

func (s *stateSource) readLog(r *lineage.Read, visit func([]value.Datum, int64) error) error {
	def := s.streamOf(r.Def)
	log := s.snap.Log(app.LogUnit(def.ID))
	if s.leaves[def.ID] == nil {
		s.leaves[def.ID] = map[uint64]bool{}
	}
	if s.complete {
		if err := s.recordAll(r, def, log); err != nil {
			return err
		}
	}
	var offsets []int64
	column := lineage.OffsetColumn(r.Def)
	var loadErr error
	err := s.snap.Env().Pieces.Logged(r.Def.ID, r.Offsets(), func(c zonemap.Chunk) bool {
		rows, sel, err := selectRows(r, c)
		if loadErr = err; err != nil {
			return false
		}
		for _, i := range sel {
			offsets = append(offsets, rows.Cols[column].Ints[i])
		}
		// With more rows than that, visit fails.
		return len(offsets) <= lineage.MaxRead && s.ctx.Err() == nil
	})
	if err = cmp.Or(err, loadErr); err != nil {
		return err
	}
	stream, err := logrows.New(def)
	for err == nil && len(offsets) > 0 && s.ctx.Err() == nil {
		offsets, err = s.readBatch(log, stream, r.Def.Shown(), offsets, visit)
	}
	if err != nil {
		return err
	}
	return context.Cause(s.ctx)
}

// readBatch visits the rows at the leading offsets that are in one batch, and returns the others.
func (s *stateSource) readBatch(
	log *eventlog.Log, stream *logrows.Stream, kind catalog.Kind, offsets []int64,
	visit func([]value.Datum, int64) error,
) (rest []int64, err error) {
	at, lf, err := leafAt(log, offsets[0])
	if err != nil {
		return nil, err
	}
	payload, err := s.payload(log, stream.Def, at)
	if err != nil {
		return nil, err
	}
	cols, n, err := stream.Decode(lf.Schema, payload, int(lf.Rows))
	if err != nil {
		return nil, fmt.Errorf("batch %d of stream %d: %w", at, stream.Def.ID, err)
	}
	s.leaves[stream.Def.ID][at] = true
	var sel []int32
	for first := int64(lf.FirstOffset); len(offsets) > 0 && offsets[0] < first+int64(n); {
		sel, offsets = append(sel, int32(offsets[0]-first)), offsets[1:]
	}
	rows := stream.Rows(cols, lf, kind, sel)
	for i := range rows.Len {
		if err := visit(rows.Row(i), 1); err != nil {
			return nil, err
		}
	}
	return offsets, nil
}

// leafAt returns the leaf that holds an offset, which must be stored.
func leafAt(log *eventlog.Log, offset int64) (at uint64, lf *leaf.Leaf, err error) {
	if at, _, err = log.Find(uint64(offset)); err != nil {
		return 0, nil, err
	}
	lf, err = readLeaf(log, at)
	return at, lf, err
}

func readLeaf(log *eventlog.Log, at uint64) (*leaf.Leaf, error) {
	raw, err := log.Leaf(at)
	if err != nil {
		return nil, err
	}
	return leaf.Decode(raw)
}

func (s *stateSource) payload(log *eventlog.Log, def *catalog.Relation, at uint64) ([]byte, error) {
	if e := s.snap.ErasedLeaf(def.ID, at); e != nil {
		return nil, &api.Error{SQLState: "55000", Message: fmt.Sprintf(
			"the lineage needs rows of %q that were erased: offsets %d to %d", def.Name, e.First, e.Last)}
	}
	lf, err := readLeaf(log, at)
	if err != nil {
		return nil, err
	}
	return replicated.VerifiedPayload(log, at, lf)
}

// recordAll records every batch of a stream that could hold requested rows.
func (s *stateSource) recordAll(r *lineage.Read, def *catalog.Relation, log *eventlog.Log) error {
	span := r.Offsets()
	if kept := log.Kept().Offset; span.From < int64(kept) {
		return &api.Error{
			SQLState: "55000", Hint: "Ask for a proof that is not complete.",
			Message: fmt.Sprintf("a complete proof needs rows below offset %d, which %q no longer has",
				kept, def.Name),
		}
	}
	at, ok, err := log.Find(uint64(span.From))
	for ; ok && err == nil && at < log.Size() && s.ctx.Err() == nil; at++ {
		var first, end uint64
		if first, end, err = log.Offsets(at); int64(first) > span.To {
			break
		}
		if end > first {
			s.leaves[def.ID][at] = true
		}
		if len(s.leaves[def.ID]) > verify.MaxFile/minBatchProof {
			return app.ErrProofTooLarge
		}
	}
	return err
}

// minBatchProof is less than the size of the proof of any batch.
const minBatchProof = 200
