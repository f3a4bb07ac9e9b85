package changefeed

import (
	"fmt"
	"slices"

	"weir/app"
	"weir/app/sysunits"
	"weir/ledger"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// reloadAfter is the number of blocks beyond which rereading the catalog is cheaper than applying
// each block's changes to it.
const reloadAfter = 16

// failures tracks the error counts of a view and of the views that it reads, so that each chunk of
// a changefeed is checked as of its own height.
type failures struct {
	view    uint32
	query   plan.Node
	schemas *catalog.Catalog // resolves the names of schemas
	height  int64
	states  map[uint32]relationState // the relations that the last check visited, as of height
	warner  subscribe.Warner
}

// check attaches warnings to a chunk, or returns an error if the view cannot be read.
func (f *failures) check(a *app.App, p *subscribe.Chunk) error {
	if f.states != nil && p.Height == f.height {
		return nil
	}
	list, err := f.at(a.Ledger(), p.Height)
	if err != nil {
		f.states = nil
		return err
	}
	if rej := sysunits.Incomplete(list, f.states[f.view].unreadable(), f.schemas); rej != nil {
		if at, err := a.SnapshotAt(p.Height); err != nil || at.Readable(f.query) != nil {
			return &pgwire.Error{
				SQLState: rej.SQLState, Message: fmt.Sprintf("%s at height %d", rej.Message, p.Height),
				Hint: rej.Hint + " Then resume after the last complete height.",
			}
		}
		// The query excludes the groups of the rows that are not skipped.
		list = slices.DeleteFunc(list, func(x catalog.Failure) bool { return !x.View.SkipsFailedRows() })
	}
	p.Warnings = f.warner.Changed(session.Notices(sysunits.Warnings(list, f.schemas)))
	return nil
}

// at advances to height and returns the failures as of that height.
func (f *failures) at(led *ledger.Ledger, height int64) (list []catalog.Failure, err error) {
	before, from := f.states, f.height
	if height-from > reloadAfter {
		before = nil
	}
	f.states, f.height = map[uint32]relationState{}, height
	list = catalog.Failures([]uint32{f.view}, func(id uint32) (*catalog.Relation, uint64) {
		l, known := f.states[id]
		if known || err != nil {
			return l.def, l.failed.FailedRowsFor(l.def, f.states[f.view].unreadable())
		}
		if l, known = before[id]; !known {
			var v *ledger.Version
			if v, err = led.At(uint64(height)); err == nil {
				l, err = relationStateAt(v, id)
			}
		}
		for h := from + 1; known && err == nil && h <= height && l.isView(); h++ {
			l, err = l.next(led, id, h)
		}
		f.states[id] = l
		return l.def, l.failed.FailedRowsFor(l.def, f.states[f.view].unreadable())
	})
	return list, err
}

func (l *relationState) isView() bool { return l.def != nil && l.def.Kind == catalog.View }

// lacksRows reports whether failed rows keep a query of a view from being answered at a height.
func (s *Source) lacksRows(query plan.Node, view relationState, height int64) bool {
	if !view.unreadable() {
		return false
	}
	at, err := s.app.SnapshotAt(height)
	return err != nil || at.Readable(query) != nil
}

// checkCorrected returns an error unless a query can be answered in the newest state.
func (s *Source) checkCorrected(query plan.Node) error {
	return session.ClientError(s.app.Snapshot().Readable(query))
}
