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
	if rej := sysunits.Incomplete(list, f.states[f.view].unreadable, f.schemas); rej != nil {
		if at, err := a.SnapshotAt(p.Height); err != nil || at.Readable(f.query) != nil {
			return &pgwire.Error{
				SQLState: rej.SQLState, Message: fmt.Sprintf("%s at height %d", rej.Message, p.Height),
				Hint: rej.Hint + " Restart with a snapshot after the rows are corrected.",
			}
		}
		// The query excludes the groups of the rows that are not skipped.
		list = slices.DeleteFunc(list, func(x catalog.Failure) bool { return !x.View.SkipsFailedRows() })
	}
	now := session.Notices(sysunits.Warnings(list, f.schemas))
	if l := f.states[f.view]; l.def != nil && len(l.imports.Problems) > 0 {
		now = append(now, &pgwire.Error{
			Severity: "WARNING", SQLState: catalog.StateLinkProblem, Message: l.imports.Warning(l.def.Name),
		})
	}
	p.Warnings = f.warner.Changed(now)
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
			return l.def, l.errors
		}
		if l, known = before[id]; !known {
			var v *ledger.Version
			if v, err = led.At(uint64(height)); err == nil {
				l, err = relationStateAt(v, id)
			}
		}
		for h := from + 1; known && err == nil && h <= height && l.canWarn(); h++ {
			l, err = l.next(led, id, h)
		}
		f.states[id] = l
		return l.def, l.errors
	})
	return list, err
}

func (l *relationState) canWarn() bool {
	return l.def != nil && (l.def.Kind == catalog.View || l.def.Linked())
}
