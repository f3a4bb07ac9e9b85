package changefeed

import (
	"context"
	"errors"
	"fmt"

	"weir/app"
	"weir/app/logrows"
	"weir/app/units"
	"weir/ledger/eventlog"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// logRows reads the rows of a stream, or its late or rejected rows. Log leaves record the height at
// which they were appended, so rows can be read for as long as the stream retains them, regardless
// of how many past versions the ledger retains.
type logRows struct {
	at     position
	source *Source
	scan   bool   // the initial snapshot, all rows up to at.height, is being returned
	leaf   uint64 // index of the next leaf
	offset uint64 // offset of the next row
	open   int64  // height that has been partly returned, or 0
	def    *catalog.Relation
	end    *streamEnd // set if the changefeed cannot reach the newest block
}

// streamEnd holds the height at which a stream was dropped or changed incompatibly, and the state
// before that block.
type streamEnd struct {
	height int64
	last   *app.Snapshot
	err    error
}

func (s *Source) openLog(def *catalog.Relation, r subscribe.Request) (*logRows, error) {
	now, of := s.app.Snapshot(), def.ID
	if def.Of != 0 {
		of = def.Of
	}
	t := &logRows{source: s, scan: r.Snapshot, at: position{
		height: r.After, within: r.Snapshot, relation: def.ID, unit: units.Log(of),
		state: relationState{def: def}, columns: subscribe.ColumnsOf(def, r.Query),
	}}
	if err := t.noteEnd(now); err != nil {
		return nil, err
	}
	if t.end != nil {
		now = t.end.last
	}
	var err error
	if t.at.state, err = relationStateAt(now.Version, def.ID); err != nil {
		return nil, err
	}
	if err := t.at.state.checkReadable(now.Height()); err != nil {
		return nil, err
	}
	log := t.log(now)
	if log == nil {
		return t, nil
	}
	t.leaf, t.offset = log.Kept().From, log.Kept().Offset
	if r.Snapshot || log.Size() == t.leaf {
		return t, nil
	}
	return t, t.seek(log)
}

// log returns the log to read from. The initial snapshot reads the log as it was at the snapshot's
// height, so that a subscriber that restarts in the middle of it finds every row at the same
// position, even if retention has removed some since.
func (t *logRows) log(now *app.Snapshot) *eventlog.Log {
	if t.scan && t.end == nil {
		if then, err := t.source.ledger().At(uint64(t.at.height)); err == nil {
			return then.Log(t.at.unit)
		}
	}
	return now.Version.Log(t.at.unit)
}

// seek finds, by binary search, the first leaf above the changefeed's starting height.
func (t *logRows) seek(log *eventlog.Log) error {
	lo, hi := t.leaf, log.Size()
	for lo < hi {
		mid := lo + (hi-lo)/2
		a, err := t.source.batches.leaf(log, mid)
		switch {
		case err != nil:
			return err
		case a.Height > t.at.height:
			hi = mid
		default:
			lo = mid + 1
		}
	}
	if lo == log.Kept().From && lo > 0 { // leaves removed by retention may be above it too
		return prunedError(t.at.height)
	}
	if t.leaf, t.offset = lo, log.Next(); lo < log.Size() {
		first, _, err := log.Offsets(lo)
		t.offset = first
		return err
	}
	return nil
}

func (t *logRows) position() *position { return &t.at }

func (t *logRows) next(ctx context.Context, tip int64) (*rawChunk, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	now := t.source.app.Snapshot()
	if err := t.noteEnd(now); err != nil {
		return nil, err
	}
	if t.end != nil {
		now, tip = t.end.last, min(tip, t.end.height-1)
		if !t.scan && t.at.height >= tip && t.at.height == t.end.height-1 {
			return nil, t.end.err
		}
	}
	if def := now.Catalog.ByID(t.at.relation); def != t.def { // columns may have been added
		l, err := relationStateAt(now.Version, t.at.relation)
		if err != nil {
			return nil, err
		}
		t.def, t.at.state = def, l
	}
	return t.read(now, tip)
}

// noteEnd sets t.end if the changefeed cannot continue under the stream's definition in now.
func (t *logRows) noteEnd(now *app.Snapshot) error {
	def := now.Catalog.ByID(t.at.relation)
	if t.end != nil || def == t.at.columns.Now {
		return nil
	}
	columns, err := continued(t.at.columns, def, now.Height())
	if err == nil {
		t.at.columns = columns
		return nil
	}
	return t.findEnd(now.Height(), err)
}

// findEnd finds the first block that the changefeed cannot pass. If that has been pruned, it
// returns why, the error as of the newest block.
func (t *logRows) findEnd(newest int64, why error) error {
	l := t.at.state
	for height := t.at.height + 1; height <= newest; height++ {
		next, err := l.next(t.source.ledger(), t.at.relation, height)
		if err != nil {
			break
		}
		if l = next; l.def != nil && l.def.Version < t.at.columns.Bound.Version {
			continue // logical replication binds to a later definition
		}
		if _, err = continued(t.at.columns, l.def, height); err == nil {
			continue
		}
		last, failed := t.source.app.SnapshotAt(height - 1)
		if failed != nil {
			return err
		}
		t.end = &streamEnd{height, last, err}
		return nil
	}
	return why
}

// read returns rows of a single height, which is at most tip.
func (t *logRows) read(now *app.Snapshot, tip int64) (*rawChunk, error) {
	p := &rawChunk{def: t.def, height: t.open, complete: true}
	log := t.log(now)
	if log != nil && log.Kept().Offset > t.offset {
		return nil, prunedError(t.at.height)
	}
	g := logChunk{kind: t.def.Shown()}
	for ; log != nil && t.leaf < log.Size(); t.leaf++ {
		a, err := t.source.batches.leaf(log, t.leaf)
		if err != nil {
			return nil, t.readError(err)
		}
		height := a.Height
		if t.scan && height <= t.at.height {
			height = t.at.height
		}
		last := tip
		if t.scan {
			last = t.at.height
		}
		if height > last || p.height != 0 && height != p.height {
			break
		}
		p.height = height
		if g.full() {
			p.complete = false
			break
		}
		endOffset := a.FirstOffset + uint64(a.Rows)
		if now.ErasedLeaf(a.Relation, t.leaf) != nil {
			t.offset = endOffset
			continue
		}
		b, err := t.source.batches.rows(now, log, t.at.unit, t.leaf)
		if errors.Is(err, eventlog.ErrErased) {
			t.offset = endOffset
			continue
		}
		if err != nil {
			return nil, t.readError(err)
		}
		if t.offset = g.pick(b, t.offset); t.offset < endOffset {
			p.complete = false
			break
		}
	}
	p.rows = batch.Concat(typesOf(t.def), g.parts...)
	return t.advance(p, tip), nil
}

// advance moves the position past p. It returns nil if p is empty because the tip was reached.
func (t *logRows) advance(p *rawChunk, tip int64) *rawChunk {
	switch {
	case t.scan:
		p.height, t.scan, t.at.within = t.at.height, !p.complete, !p.complete
	case p.height == 0:
		t.at.height = max(t.at.height, tip)
		return nil
	case p.complete:
		t.at.height, t.open, t.at.within = p.height, 0, false
	default:
		t.open, t.at.within = p.height, true
	}
	return p
}

// readError converts an error from reading the log, where retention may have removed the record in
// the meantime.
func (t *logRows) readError(err error) error {
	if errors.Is(err, eventlog.ErrForgotten) {
		return prunedError(t.at.height)
	}
	return fmt.Errorf("rows of relation %d: %w", t.at.relation, err)
}

// logChunk accumulates the rows of a chunk.
type logChunk struct {
	kind  catalog.Kind
	parts []*batch.Batch
	bytes int64
	rows  int
}

func (g *logChunk) full() bool { return g.rows >= ChunkRows || g.bytes >= ChunkBytes }

// pick adds rows of a batch, starting at offset from, until the chunk is full. It returns the
// offset at which to resume.
func (g *logChunk) pick(a *decodedBatch, from uint64) uint64 {
	capacity := min(ChunkRows-g.rows, int((ChunkBytes-g.bytes)/a.size)+1)
	sel := logrows.Select(a.Leaf, g.kind, int64(from)-1, capacity)
	if len(sel) > 0 {
		rows := a.stream.Rows(a.cols, a.Leaf, g.kind, sel)
		rows.Ord = nil
		g.parts, g.rows = append(g.parts, rows), g.rows+len(sel)
		g.bytes += a.size * int64(len(sel))
	}
	if len(sel) < capacity {
		return a.FirstOffset + uint64(a.Rows)
	}
	return a.FirstOffset + uint64(sel[len(sel)-1]) + 1
}
