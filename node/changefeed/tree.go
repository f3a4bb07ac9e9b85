package changefeed

import (
	"context"

	"weir/app/units"
	"weir/ledger"
	"weir/node/subscribe"
	"weir/stream/catalog"
)

// place is where a feed stands.
type place struct {
	height   int64 // all up to this height has been given
	within   bool  // and some of what comes next
	relation uint32
	unit     ledger.Unit
	also     ledger.Unit // of the corrections of a stream; zero: there are none
	life     life
}

// treeRows are the changes of a table, a view or an error relation.
type treeRows struct {
	at     place
	source *Source
	scan   bool   // the rows as of the height are given first
	key    []byte // where the next piece begins
	done   uint64 // copies of its rows that were given
	moved  bool   // rows of the next block have got other keys: see lateKey
	again  bool   // and come now
	after  *life  // as the next block leaves the relation; nil: not read yet
}

func (s *Source) openTree(def *catalog.Relation, r subscribe.Request) (rows, error) {
	v, err := s.ledger().At(uint64(r.After))
	if err != nil {
		return nil, err
	}
	l, err := lifeAt(v, def.ID)
	if err != nil {
		return nil, err
	}
	if err := l.answers(r.After); err != nil {
		return nil, err
	}
	if replaced(l.def, def) {
		return nil, l.goesOn(&life{def: def, state: catalog.Live}, r.After+1)
	}
	if !v.Keeps(units.RowsOf(l.def)) {
		return nil, gone(r.After)
	}
	if err := s.app.Snapshot().KeyErasedAfter(l.def, r.After); err != nil {
		return nil, gone(r.After)
	}
	return &treeRows{
		source: s, scan: r.Snapshot, at: place{
			height: r.After, within: r.Snapshot, relation: def.ID, unit: units.RowsOf(l.def), life: l,
		},
	}, nil
}

func (t *treeRows) place() *place { return &t.at }

func (t *treeRows) next(ctx context.Context, tip int64) (*part, error) {
	if t.scan {
		return t.snapshot(ctx)
	}
	for t.at.height < tip {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if t.after == nil {
			next, err := t.at.life.next(t.source.ledger(), t.at.relation, t.at.height+1)
			if err != nil {
				return nil, err
			}
			if err := t.at.life.goesOn(&next, t.at.height+1); err != nil {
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

// snapshot gives rows as of the height at which the feed begins.
func (t *treeRows) snapshot(ctx context.Context) (*part, error) {
	w, err := t.source.walks.at(ctx, t.at.unit, t.at.height)
	if err != nil {
		return nil, err
	}
	g, err := newGather(t.at.life.def, t.done)
	if err != nil {
		return nil, err
	}
	w.Scan(t.key, func(key, entry []byte) bool { return g.add(key, nil, entry) })
	p := &part{def: t.at.life.def, rows: g.rows.Batch(), height: t.at.height, whole: !g.stop}
	t.key, t.done, t.scan, t.at.within = g.key, g.done, g.stop, g.stop
	return p, nil
}

// changes gives those of the next block, nil if there are none.
func (t *treeRows) changes(ctx context.Context) (*part, error) {
	g, err := newGather(t.after.def, t.done)
	if err != nil {
		return nil, err
	}
	g.again = t.again
	if unit := units.RowsOf(t.after.def); unit != t.at.unit {
		g.other = true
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
		t.moved, t.again = false, t.moved
	}
	p := &part{
		def: t.after.def, rows: g.rows.Batch(), height: t.at.height + 1, whole: !g.stop,
	}
	none := p.rows.Len == 0 && !t.at.within
	t.key, t.done, t.at.within = g.key, g.done, g.stop
	if p.whole {
		t.at.height++
		t.at.life, t.at.unit, t.after = *t.after, units.RowsOf(t.after.def), nil
	}
	if none {
		return nil, nil
	}
	return p, nil
}

// differences gathers how the rows differ that a relation has got in the place of others.
func (t *treeRows) differences(unit ledger.Unit, g *gather) error {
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
