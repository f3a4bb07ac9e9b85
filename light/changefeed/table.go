package changefeed

import (
	"bytes"
	"context"
	"slices"

	"weir/app/units"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

// The bounds of the range of all user keys.
var (
	lowest  = []byte{proof.SentinelLow + 1}
	highest = []byte{proof.SentinelHigh}
)

// side is one of two states of a relation that are being compared. Its entries are fetched in
// pieces.
type side struct {
	head   *lightclient.Head
	unit   proof.Unit
	root   proof.Hash
	exists bool          // whether the unit exists
	rows   []proof.Entry // fetched but not yet compared
	end    []byte        // all entries below this key have been fetched
	// visible are the feed's columns. Equal entries are equal rows only if both sides have the same.
	visible []int
}

// emptySide returns the state of a relation that has no rows.
func emptySide() *side { return &side{end: highest} }

func (p *position) side() *side {
	return &side{
		head: p.head, unit: units.RowsOf(p.def), root: p.root, exists: p.hasRoot, end: lowest,
		visible: p.visible,
	}
}

// readRoot fetches the root at p, from which the next difference starts.
func (w *follower) readRoot(ctx context.Context, p *position) error {
	s := p.side()
	err := w.first(ctx, s)
	p.root, p.hasRoot = s.root, s.exists
	return err
}

// first fetches the first entry of a state in order to learn its root.
func (w *follower) first(ctx context.Context, s *side) error {
	return w.request(ctx, s.head,
		treeRequest(ranges.Tree{Unit: s.unit, Lo: lowest, Hi: highest, Most: 1}),
		s.accept)
}

func treeRequest(q ranges.Tree) ranges.Request { return ranges.Request{Trees: []ranges.Tree{q}} }

// table emits the changes of a table or view in key order.
func (w *follower) table(ctx context.Context, next *position, out *changeBuffer) error {
	rows, err := newEntryDecoder(w.at, next, out)
	if err != nil {
		return err
	}
	old, now := emptySide(), next.side()
	req := ranges.Tree{Unit: now.unit, Lo: lowest, Hi: highest}
	if !w.scan {
		if old = w.at.side(); !old.exists {
			old = emptySide()
		} else if old.unit == now.unit {
			req.Known = &ranges.Known{Height: w.at.height(), Root: old.root}
		}
	}
	var changes []proof.Change
	proven := false
	err = w.request(ctx, now.head, treeRequest(req), func(p *part) (err error) {
		proven = req.Known != nil && (p.Kind == ranges.Unchanged || p.Kind == ranges.Changes)
		if !proven {
			return now.accept(p)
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
	next.root, next.hasRoot = now.root, now.exists
	return err
}

// difference verifies and returns the changes from old to this state.
func (s *side) difference(old *side, p *part) ([]proof.Change, error) {
	root, err := p.root(s.unit)
	if err != nil {
		return nil, err
	}
	s.root, s.exists = root, true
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

// compare computes the changes by a merge join of both states. It is used when no difference proof
// is available: the proof would be larger than the rows, one of the states has no unit, or the
// table has moved to new storage, as after TRUNCATE.
func (w *follower) compare(
	ctx context.Context, old, now *side, visit func(*proof.Change) error,
) error {
	for {
		for _, s := range [...]*side{old, now} {
			if len(s.rows) > 0 || bytes.Equal(s.end, highest) {
				continue
			}
			err := w.request(ctx, s.head, treeRequest(ranges.Tree{Unit: s.unit, Lo: s.end, Hi: highest}),
				s.accept)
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

// merge visits and consumes the changes to keys below end.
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
			if bytes.Equal(a.Value, b.Value) && slices.Equal(old.visible, now.visible) {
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

// accept verifies and stores the next piece of entries.
func (s *side) accept(p *part) error {
	switch p.Kind {
	case ranges.Absent:
		if err := p.absent(s.unit); err != nil {
			return err
		}
		s.exists, s.root, s.end = false, proof.Hash{}, highest
		return nil
	case ranges.Gone:
		return errGone
	case ranges.Rows:
	default:
		return refusal.New(refusal.Malformed, "the response does not match the request")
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
		return refusal.New(refusal.Incomplete, "the rows are not those that were requested")
	}
	rows, err := r.Verify(root, s.end, p.End)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	s.root, s.exists, s.rows, s.end = root, true, rows, p.End
	return nil
}
