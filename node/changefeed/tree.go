package changefeed

import (
	"context"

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
}

// treeRows reads the changes of a table, a view or an error relation.
type treeRows struct {
	at         position
	source     *Source
	scan       bool           // the initial snapshot, the rows as of at.height, is being returned
	key        []byte         // key at which the next chunk begins
	done       uint64         // copies of that key's rows already returned
	moved      bool           // the next block changes the keys of rows; see addedKey
	secondPass bool           // the new versions of those rows are being returned
	after      *relationState // state after the next block; nil until it has been read
}

func (s *Source) openTree(def *catalog.Relation, r subscribe.Request) (changeReader, error) {
	v, err := s.ledger().At(uint64(r.After))
	if err != nil {
		return nil, err
	}
	l, err := relationStateAt(v, def.ID)
	if err != nil {
		return nil, err
	}
	if err := l.checkReadable(r.After); err != nil {
		return nil, err
	}
	if replaced(l.def, def) {
		return nil, l.checkContinues(&relationState{def: def, state: catalog.Live}, r.After+1)
	}
	if !v.Keeps(units.RowsOf(l.def)) {
		return nil, prunedError(r.After)
	}
	if err := s.app.Snapshot().KeyErasedAfter(l.def, r.After); err != nil {
		return nil, prunedError(r.After)
	}
	return &treeRows{
		source: s, scan: r.Snapshot, at: position{
			height: r.After, within: r.Snapshot, relation: def.ID, unit: units.RowsOf(l.def), state: l,
		},
	}, nil
}

func (t *treeRows) position() *position { return &t.at }

func (t *treeRows) next(ctx context.Context, tip int64) (*rawChunk, error) {
	if t.scan {
		return t.snapshot(ctx)
	}
	for t.at.height < tip {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if t.after == nil {
			next, err := t.at.state.next(t.source.ledger(), t.at.relation, t.at.height+1)
			if err != nil {
				return nil, err
			}
			if err := t.at.state.checkContinues(&next, t.at.height+1); err != nil {
				return nil, err
			}
			t.after = &next
		}
		p, err := t.changes(ctx)
		if p != nil || err != nil {
			return p, err
		}
	}
	return nil, nil
}

// snapshot returns the next chunk of the rows as of the starting height.
func (t *treeRows) snapshot(ctx context.Context) (*rawChunk, error) {
	w, err := t.source.walks.at(ctx, t.at.unit, t.at.height)
	if err != nil {
		return nil, err
	}
	g, err := newCollector(t.at.state.def, t.done)
	if err != nil {
		return nil, err
	}
	w.Scan(t.key, func(key, entry []byte) bool { return g.add(key, nil, entry) })
	p := &rawChunk{def: t.at.state.def, rows: g.rows.Batch(), height: t.at.height, complete: !g.stop}
	t.key, t.done, t.scan, t.at.within = g.key, g.done, g.stop, g.stop
	return p, nil
}

// changes returns the next chunk of the next block's changes, or nil if the block has none.
func (t *treeRows) changes(ctx context.Context) (*rawChunk, error) {
	g, err := newCollector(t.after.def, t.done)
	if err != nil {
		return nil, err
	}
	g.secondPass = t.secondPass
	if unit := units.RowsOf(t.after.def); unit != t.at.unit {
		g.newStorage = true
		err = t.differences(unit, g)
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
	p := &rawChunk{
		def: t.after.def, rows: g.rows.Batch(), height: t.at.height + 1, complete: !g.stop,
	}
	none := p.rows.Len == 0 && !t.at.within
	t.key, t.done, t.at.within = g.key, g.done, g.stop
	if p.complete {
		t.at.height++
		t.at.state, t.at.unit, t.after = *t.after, units.RowsOf(t.after.def), nil
	}
	if none {
		return nil, nil
	}
	return p, nil
}

// differences collects the differences between the relation's old storage and its new storage,
// unit.
func (t *treeRows) differences(unit ledger.Unit, g *collector) error {
	old, err := t.source.ledger().At(uint64(t.at.height))
	if err != nil {
		return err
	}
	now, err := t.source.ledger().At(uint64(t.at.height + 1))
	if err == nil {
		ledger.Differences(old, t.at.unit, now, unit, t.key, g.add)
	}
	return err
}
