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

// logRows are the rows of a stream, or those beside it that were late or rejected. The leaves of a
// log have the heights at which they came, so rows are there for as long as the stream keeps them,
// however little the ledger keeps of its past.
type logRows struct {
	at     place
	source *Source
	scan   bool   // the rows up to the height are given first, as of that
	leaf   uint64 // the next one
	offset uint64 // of the next row
	open   int64  // the height of which some has been given, 0: none
	def    *catalog.Relation
	end    *end // of a stream that was dropped
}

// end is the block that dropped a stream, and the state before it.
type end struct {
	height int64
	last   *app.Snapshot
}

func (s *Source) openLog(def *catalog.Relation, r subscribe.Request) (*logRows, error) {
	now, of := s.app.Snapshot(), def.ID
	if def.Of != 0 {
		of = def.Of
	}
	t := &logRows{source: s, scan: r.Snapshot, at: place{
		height: r.After, within: r.Snapshot, relation: def.ID, unit: units.Log(of),
		life: life{def: def},
	}}
	if now.Catalog.ByID(def.ID) == nil {
		if err := t.findEnd(now.Height()); err != nil {
			return nil, err
		}
		now = t.end.last
	}
	var err error
	if t.at.life, err = lifeAt(now.Version, def.ID); err != nil {
		return nil, err
	}
	if err := t.at.life.answers(now.Height()); err != nil {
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

// log is what rows are read from. As of a height it is the log as it was then: whoever has to begin
// again in the middle of a snapshot finds each row at its place, though the stream has forgotten
// some since.
func (t *logRows) log(now *app.Snapshot) *eventlog.Log {
	if t.scan && t.end == nil {
		if then, err := t.source.ledger().At(uint64(t.at.height)); err == nil {
			return then.Log(t.at.unit)
		}
	}
	return now.Version.Log(t.at.unit)
}

// seek goes to the first leaf above the height at which the feed begins.
func (t *logRows) seek(log *eventlog.Log) error {
	lo, hi := t.leaf, log.Size()
	for lo < hi {
		mid := lo + (hi-lo)/2
		a, err := t.source.pages.leaf(log, mid)
		switch {
		case err != nil:
			return err
		case a.Height > t.at.height:
			hi = mid
		default:
			lo = mid + 1
		}
	}
	if lo == log.Kept().From && lo > 0 { // what came before it may have been above too
		return gone(t.at.height)
	}
	if t.leaf, t.offset = lo, log.Next(); lo < log.Size() {
		first, _, err := log.Offsets(lo)
		t.offset = first
		return err
	}
	return nil
}

func (t *logRows) place() *place { return &t.at }

func (t *logRows) next(ctx context.Context, tip int64) (*part, error) {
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
			return nil, dropped(t.at.life.def, t.end.height)
		}
	}
	if def := now.Catalog.ByID(t.at.relation); def != t.def { // it may have got columns
		l, err := lifeAt(now.Version, t.at.relation)
		if err != nil {
			return nil, err
		}
		t.def, t.at.life = def, l
	}
	return t.read(now, tip)
}

// noteEnd looks for the end of a stream that a state no longer has.
func (t *logRows) noteEnd(now *app.Snapshot) error {
	if t.end != nil || now.Catalog.ByID(t.at.relation) != nil {
		return nil
	}
	return t.findEnd(now.Height())
}

// findEnd finds the block that dropped the stream.
func (t *logRows) findEnd(newest int64) error {
	l := t.at.life
	for height := t.at.height + 1; height <= newest; height++ {
		next, err := l.next(t.source.ledger(), t.at.relation, height)
		if err != nil {
			break
		}
		if next.def != nil {
			l = next
			continue
		}
		last, err := t.source.app.SnapshotAt(height - 1)
		if err != nil {
			return dropped(l.def, height)
		}
		t.end = &end{height, last}
		return nil
	}
	return dropped(t.at.life.def, newest)
}

// read reads rows of one height, up to tip.
func (t *logRows) read(now *app.Snapshot, tip int64) (*part, error) {
	p := &part{def: t.def, height: t.open, whole: true}
	log := t.log(now)
	if log != nil && log.Kept().Offset > t.offset {
		return nil, gone(t.at.height)
	}
	g := picked{kind: t.def.Shown()}
	for ; log != nil && t.leaf < log.Size(); t.leaf++ {
		a, err := t.source.pages.leaf(log, t.leaf)
		if err != nil {
			return nil, t.forgotten(err)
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
			p.whole = false
			break
		}
		behind := a.FirstOffset + uint64(a.Rows)
		if now.ErasedLeaf(a.Relation, t.leaf) != nil {
			t.offset = behind
			continue
		}
		b, err := t.source.pages.rows(now, log, t.at.unit, t.leaf)
		if errors.Is(err, eventlog.ErrErased) {
			t.offset = behind
			continue
		}
		if err != nil {
			return nil, t.forgotten(err)
		}
		if t.offset = g.pick(b, t.offset); t.offset < behind {
			p.whole = false
			break
		}
	}
	p.rows = batch.Concat(typesOf(t.def), g.parts...)
	return t.pass(p, tip), nil
}

// pass moves the place behind a part; one without rows at the end is nothing.
func (t *logRows) pass(p *part, tip int64) *part {
	switch {
	case t.scan:
		p.height, t.scan, t.at.within = t.at.height, !p.whole, !p.whole
	case p.height == 0:
		t.at.height = max(t.at.height, tip)
		return nil
	case p.whole:
		t.at.height, t.open, t.at.within = p.height, 0, false
	default:
		t.open, t.at.within = p.height, true
	}
	return p
}

// forgotten is a record that went while it was read.
func (t *logRows) forgotten(err error) error {
	if errors.Is(err, eventlog.ErrForgotten) {
		return gone(t.at.height)
	}
	return fmt.Errorf("rows of relation %d: %w", t.at.relation, err)
}

// picked are the rows of a piece.
type picked struct {
	kind  catalog.Kind
	parts []*batch.Batch
	bytes int64
	rows  int
}

func (g *picked) full() bool { return g.rows >= PieceRows || g.bytes >= PieceBytes }

// pick takes rows from an offset on while there is room, and returns the offset behind them.
func (g *picked) pick(a *appended, from uint64) uint64 {
	room := min(PieceRows-g.rows, int((PieceBytes-g.bytes)/a.size)+1)
	sel := logrows.Select(a.Leaf, g.kind, int64(from)-1, room)
	if len(sel) > 0 {
		rows := a.stream.Rows(a.cols, a.Leaf, g.kind, sel)
		rows.Ord = nil
		g.parts, g.rows = append(g.parts, rows), g.rows+len(sel)
		g.bytes += a.size * int64(len(sel))
	}
	if len(sel) < room {
		return a.FirstOffset + uint64(a.Rows)
	}
	return a.FirstOffset + uint64(sel[len(sel)-1]) + 1
}
