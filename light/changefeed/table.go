package changefeed

import (
	"bytes"
	"context"

	"weir/app/units"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

// The bounds of all keys.
var (
	lowest  = []byte{proof.SentinelLow + 1}
	highest = []byte{proof.SentinelHigh}
)

// side is one of two states of a relation that are compared: its entries, piece by piece.
type side struct {
	head  *lightclient.Head
	unit  proof.Unit
	root  proof.Hash
	there bool          // there is such a unit
	rows  []proof.Entry // not compared yet
	end   []byte        // everything below it has come
}

// none is the state before a relation has any row.
func none() *side { return &side{end: highest} }

func (p *position) side() *side {
	return &side{head: p.head, unit: units.RowsOf(p.def), root: p.root, there: p.hasRoot, end: lowest}
}

// readRoot gets the root that changes lead from.
func (w *follower) readRoot(ctx context.Context, p *position) error {
	s := p.side()
	err := w.first(ctx, s)
	p.root, p.hasRoot = s.root, s.there
	return err
}

// first gets the first entry of a state, for its root.
func (w *follower) first(ctx context.Context, s *side) error {
	return w.request(ctx, s.head, one(ranges.Tree{Unit: s.unit, Lo: lowest, Hi: highest, Most: 1}),
		s.take)
}

func one(q ranges.Tree) ranges.Request { return ranges.Request{Trees: []ranges.Tree{q}} }

// table gives the changes of a table or a view, in the order of keys.
func (w *follower) table(ctx context.Context, next *position, out *changeBuffer) error {
	rows, err := newEntryDecoder(w.at, next, out)
	if err != nil {
		return err
	}
	old, now := none(), next.side()
	question := ranges.Tree{Unit: now.unit, Lo: lowest, Hi: highest}
	if !w.scan {
		if old = w.at.side(); !old.there {
			old = none()
		} else if old.unit == now.unit {
			question.Known = &ranges.Known{Height: w.at.height(), Root: old.root}
		}
	}
	var changes []proof.Change
	proven := false
	err = w.request(ctx, now.head, one(question), func(p *part) (err error) {
		proven = question.Known != nil && (p.Kind == ranges.Unchanged || p.Kind == ranges.Changes)
		if !proven {
			return now.take(p)
		}
		changes, err = now.difference(old, p)
		return err
	})
	if err != nil {
		return err
	}
	for i := range changes {
		if err := rows.add(&changes[i]); err != nil {
			return err
		}
	}
	if !proven {
		err = w.compare(ctx, old, now, rows.add)
	}
	next.root, next.hasRoot = now.root, now.there
	return err
}

// difference verifies what leads from an old state to this one.
func (s *side) difference(old *side, p *part) ([]proof.Change, error) {
	root, err := p.root(s.unit)
	if err != nil {
		return nil, err
	}
	s.root, s.there = root, true
	if p.Kind == ranges.Unchanged {
		if root != old.root {
			return nil, refusal.New(refusal.Proof, "there are changes")
		}
		return nil, nil
	}
	d, err := proof.DecodeDifference(p.Proof)
	if err != nil {
		return nil, refusal.New(refusal.Proof, "%v", err)
	}
	changes, err := d.Verify(old.root, root, lowest, highest)
	if err != nil {
		return nil, refusal.New(refusal.Incomplete, "%v", err)
	}
	return changes, nil
}

// compare finds the changes where no node has a difference to give: it is longer than the rows,
// one of the states never had any, or the table has got new storage, as by TRUNCATE.
func (w *follower) compare(
	ctx context.Context, old, now *side, visit func(*proof.Change) error,
) error {
	for {
		for _, s := range [...]*side{old, now} {
			if len(s.rows) > 0 || bytes.Equal(s.end, highest) {
				continue
			}
			err := w.request(ctx, s.head, one(ranges.Tree{Unit: s.unit, Lo: s.end, Hi: highest}), s.take)
			if err != nil {
				return err
			}
		}
		end := old.end
		if bytes.Compare(now.end, end) < 0 {
			end = now.end
		}
		if err := merge(old, now, end, visit); err != nil {
			return err
		}
		if bytes.Equal(end, highest) {
			return nil
		}
	}
}

// merge visits the changes of keys below end, and passes over them.
func merge(old, now *side, end []byte, visit func(*proof.Change) error) error {
	for {
		a, b := old.first(end), now.first(end)
		var c proof.Change
		switch {
		case a == nil && b == nil:
			return nil
		case b == nil || a != nil && bytes.Compare(a.Key, b.Key) < 0:
			c, old.rows = proof.Change{Key: a.Key, Old: a.Value}, old.rows[1:]
		case a == nil || bytes.Compare(b.Key, a.Key) < 0:
			c, now.rows = proof.Change{Key: b.Key, New: b.Value}, now.rows[1:]
		default:
			c = proof.Change{Key: a.Key, Old: a.Value, New: b.Value}
			old.rows, now.rows = old.rows[1:], now.rows[1:]
			if bytes.Equal(a.Value, b.Value) {
				continue
			}
		}
		if err := visit(&c); err != nil {
			return err
		}
	}
}

func (s *side) first(end []byte) *proof.Entry {
	if len(s.rows) == 0 || bytes.Compare(s.rows[0].Key, end) >= 0 {
		return nil
	}
	return &s.rows[0]
}

// take verifies the entries that come next.
func (s *side) take(p *part) error {
	switch p.Kind {
	case ranges.Absent:
		if err := p.absent(s.unit); err != nil {
			return err
		}
		s.there, s.root, s.end = false, proof.Hash{}, highest
		return nil
	case ranges.Gone:
		return errGone
	case ranges.Rows:
	default:
		return refusal.New(refusal.Malformed, "the answer is one to another question")
	}
	root, err := p.root(s.unit)
	if err != nil {
		return err
	}
	r, err := proof.DecodeRange(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	if bytes.Compare(p.End, highest) > 0 || bytes.Compare(p.End, s.end) <= 0 {
		return refusal.New(refusal.Incomplete, "the rows are not those that were asked for")
	}
	rows, err := r.Verify(root, s.end, p.End)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	s.root, s.there, s.rows, s.end = root, true, rows, p.End
	return nil
}
