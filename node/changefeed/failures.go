package changefeed

import (
	"fmt"

	"weir/app/entries"
	"weir/ledger"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/catalog"
)

// reloadAfter is from how many blocks on it is cheaper to read the catalog again than their
// changes.
const reloadAfter = 16

// failures follows the error counts of a view and of the views below it, so that each piece of a
// feed is checked as of its own height.
type failures struct {
	view    uint32
	schemas *catalog.Catalog // for their names
	height  int64
	lives   map[uint32]life // as of height, of the relations that the last check has passed
	warner  subscribe.Warner
}

// check gives a piece its warnings, or refuses it under on_error = 'fail'.
func (f *failures) check(led *ledger.Ledger, p *subscribe.Piece) error {
	if f.lives != nil && p.Height == f.height {
		return nil
	}
	list, err := f.at(led, p.Height)
	if err != nil {
		f.lives = nil
		return err
	}
	if rej := entries.Incomplete(list, f.schemas); rej != nil {
		return &pgwire.Error{
			SQLState: rej.SQLState, Message: fmt.Sprintf("%s at height %d", rej.Message, p.Height),
			Hint: rej.Hint + " Begin again with a snapshot when the rows are corrected.",
		}
	}
	var now []*pgwire.Error
	for _, n := range entries.Warnings(list, f.schemas) {
		now = append(now, &pgwire.Error{
			Severity: n.Severity(), SQLState: n.SQLState, Message: n.Message, Hint: n.Hint,
		})
	}
	p.Warnings = f.warner.Changed(now)
	return nil
}

// at moves on to a height, and returns the failures there.
func (f *failures) at(led *ledger.Ledger, height int64) (list []catalog.Failure, err error) {
	before, from := f.lives, f.height
	if height-from > reloadAfter {
		before = nil
	}
	f.lives, f.height = map[uint32]life{}, height
	list = catalog.Failures([]uint32{f.view}, func(id uint32) (*catalog.Relation, uint64) {
		l, known := f.lives[id]
		if known || err != nil {
			return l.def, l.errors
		}
		if l, known = before[id]; !known {
			var v *ledger.Version
			if v, err = led.At(uint64(height)); err == nil {
				l, err = lifeAt(v, id)
			}
		}
		for h := from + 1; known && err == nil && h <= height && l.isView(); h++ {
			l, err = l.next(led, id, h)
		}
		f.lives[id] = l
		return l.def, l.errors
	})
	return list, err
}

func (l *life) isView() bool { return l.def != nil && l.def.Kind == catalog.View }
