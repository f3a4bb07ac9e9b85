package changefeed

import (
	"bytes"
	"cmp"
	"context"
	"iter"

	"weir/app/units"
	"weir/ledger"
	"weir/node/subscribe"
	"weir/stream/catalog"
)

// position records how far a changefeed has read.
type position struct {
	height      int64 // all changes up to this height have been returned
	within      bool  // part of the snapshot or of the next block has been returned too
	relation    uint32
	unit        ledger.Unit
	corrections ledger.Unit // unit of a stream's corrections; zero if it has none
	state       relationState
	columns     *subscribe.Columns // as of state
	// ahead is the last height at which a view is known to be unreadable since height, or 0.
	ahead int64
}

// treeRows reads the changes of a table, a view or an error relation.
type treeRows struct {
	at         position
	source     *Source
	request    subscribe.Request
	scan       bool      // the initial snapshot, the rows as of at.height, is being returned
	key        []byte    // key at which the next chunk begins
	done       uint64    // copies of that key's rows already returned
	moved      bool      // the next block changes the keys of rows; see addedKey
	secondPass bool      // the new versions of those rows are being returned
	after      *position // the position after the next step; nil until its block has been read
}

func (s *Source) openTree(def *catalog.Relation, r subscribe.Request) (changeReader, error) {
	v, l, err := s.start(def.ID, r)
	if err != nil {
		return nil, err
	}
	r.After = int64(v.Height())
	columns := subscribe.ColumnsOf(def, r.Query)
	// Logical replication binds to a later definition, under which a table's rows can be read too.
	if def.Kind == catalog.View || l.def.Version >= def.Version {
		if columns, err = continued(columns, l.def, r.After+1); err != nil {
			return nil, err
		}
	}
	if !v.Keeps(units.RowsOf(l.def)) {
		return nil, prunedError(r.After)
	}
	if err := s.app.CheckNotErased(l.def, v); err != nil {
		return nil, prunedError(r.After)
	}
	return &treeRows{
		source: s, request: r, scan: r.Snapshot, at: position{
			height: r.After, within: r.Snapshot, relation: def.ID, unit: units.RowsOf(l.def), state: l,
			columns: columns,
		},
	}, nil
}

// start returns the version from which a changefeed starts. A subscriber that was interrupted in
// the step over a view's unreadable heights resumes from one of them, so that step is repeated.
func (s *Source) start(id uint32, r subscribe.Request) (*ledger.Version, relationState, error) {
	var unreadable error
	for height := r.After; ; height-- {
		v, err := s.ledger().At(uint64(height))
		if err != nil {
			return nil, relationState{}, cmp.Or(unreadable, err)
		}
		l, err := relationStateAt(v, id)
		if err != nil {
			return nil, l, err
		}
		if !r.Snapshot && s.lacksRows(r.Query, l, height) {
			if err := s.checkCorrected(r.Query); err != nil {
				return nil, l, err
			}
			continue
		}
		if err = l.checkReadable(height); err == nil {
			return v, l, nil
		}
		if unreadable = cmp.Or(unreadable, err); r.Snapshot || !l.refilling() {
			return nil, l, unreadable
		}
	}
}

func (t *treeRows) position() *position { return &t.at }

func (t *treeRows) next(ctx context.Context, tip int64) (*rawChunk, error) {
	if t.scan {
		return t.snapshot(ctx)
	}
	for max(t.at.height, t.at.ahead) < tip {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if t.after == nil || t.after.height == t.at.ahead {
			if err := t.readBlock(); err != nil {
				return nil, err
			}
			if t.after.height == t.at.ahead {
				continue
			}
		}
		p, err := t.changes(ctx)
		if p != nil || err != nil {
			return p, err
		}
	}
	return nil, nil
}

// readBlock advances t.after by one block. While a view hands over to a new query or is rebuilt, it
// cannot be read. The step then extends to the block in which the view is live again. It does the
// same over failed rows that have been corrected since.
func (t *treeRows) readBlock() (err error) {
	next := *cmp.Or(t.after, &t.at)
	next.height, next.within, next.ahead = next.height+1, false, 0
	was := next.state.def
	if next.state, err = next.state.next(t.source.ledger(), next.relation, next.height); err != nil {
		return err
	}
	def := next.state.def
	if def != was {
		if next.columns, err = continued(next.columns, def, next.height); err != nil {
			return err
		}
		if err := checkDecodable(was, def, next.height); err != nil {
			return err
		}
	}
	if next.state.refilling() || t.passesFailedRows(&next) {
		t.at.ahead = next.height
	} else if err := next.state.checkReadable(next.height); err != nil {
		return err
	}
	next.unit = units.RowsOf(def)
	t.after = &next
	return nil
}

func (t *treeRows) passesFailedRows(at *position) bool {
	s, r := t.source, &t.request
	return at.height != r.UpTo && s.lacksRows(r.Query, at.state, at.height) &&
		s.checkCorrected(r.Query) == nil
}

// checkDecodable ends the changefeed of a table at a block that retypes any column, also one that
// the feed's own definition lacks. Entries from both sides of a block are decoded as those of now.
func checkDecodable(was, now *catalog.Relation, height int64) error {
	if !now.Grows() {
		return nil
	}
	_, err := continued(subscribe.NewColumns(was, nil), now, height)
	return err
}

// snapshot returns the next chunk of the rows as of the starting height.
func (t *treeRows) snapshot(ctx context.Context) (*rawChunk, error) {
	w, err := t.source.walks.at(ctx, t.at.unit, t.at.height)
	if err != nil {
		return nil, err
	}
	g, err := newCollector(&t.at, &t.at, t.done)
	if err != nil {
		return nil, err
	}
	w.Scan(t.key, func(key, entry []byte) bool { return g.add(key, nil, entry) })
	p := &rawChunk{def: g.def, rows: g.rows.Batch(), height: t.at.height, complete: !g.stop}
	t.key, t.done, t.scan, t.at.within = g.key, g.done, g.stop, g.stop
	return p, nil
}

// changes returns the next chunk of the next block's changes, or nil if the block has none.
func (t *treeRows) changes(ctx context.Context) (*rawChunk, error) {
	g, err := newCollector(&t.at, t.after, t.done)
	if err != nil {
		return nil, err
	}
	g.secondPass = t.secondPass
	if g.newStorage = t.after.unit != t.at.unit; g.newStorage || t.at.ahead != 0 {
		err = t.differences(g)
	} else {
		var w *ledger.Walk
		if w, err = t.source.walks.at(ctx, t.at.unit, t.at.height); err == nil {
			err = w.Changes(t.key, g.add)
		}
	}
	if err != nil {
		return nil, err
	}
	if t.moved = t.moved || g.moved; !g.stop {
		g.stop, g.key, g.done = t.moved, nil, 0
		t.moved, t.secondPass = false, t.moved
	}
	p := &rawChunk{def: g.def, rows: g.rows.Batch(), height: t.after.height, complete: !g.stop}
	if g.newStorage && g.def.Kind == catalog.View && len(g.def.Key) == 0 {
		p.rows.Ord = nil // equal rows of a view without a key can be under different storage keys
	}
	none := p.rows.Len == 0 && !t.at.within
	t.key, t.done, t.at.within = g.key, g.done, g.stop
	if p.complete {
		t.at, t.after = *t.after, nil
	}
	if none {
		return nil, nil
	}
	return p, nil
}

// differences collects the differences between the rows before and after the next step.
func (t *treeRows) differences(g *collector) error {
	old, err := t.source.ledger().At(uint64(t.at.height))
	if err != nil {
		return err
	}
	now, err := t.source.ledger().At(uint64(t.after.height))
	switch {
	case err != nil:
	case g.reordered: // Differences would skip the entries whose bytes are equal
		mergeAll(old.Reader(t.at.unit), now.Reader(t.after.unit), t.key, g.add)
	default:
		ledger.Differences(old, t.at.unit, now, t.after.unit, t.key, g.add)
	}
	return err
}

// mergeAll visits each key from lo on that either tree has, until visit returns false.
func mergeAll(old, now ledger.Reader, lo []byte, visit func(key, old, now []byte) bool) {
	next, stop := iter.Pull2(func(yield func(key, entry []byte) bool) { old.Scan(lo, nil, yield) })
	defer stop()
	oldKey, oldEntry, more := next()
	going := true
	now.Scan(lo, nil, func(key, entry []byte) bool {
		for ; going && more && bytes.Compare(oldKey, key) < 0; oldKey, oldEntry, more = next() {
			going = visit(oldKey, oldEntry, nil)
		}
		if going && more && bytes.Equal(oldKey, key) {
			going = visit(key, oldEntry, entry)
			oldKey, oldEntry, more = next()
		} else if going {
			going = visit(key, nil, entry)
		}
		return going
	})
	for ; going && more; oldKey, oldEntry, more = next() {
		going = visit(oldKey, oldEntry, nil)
	}
}
