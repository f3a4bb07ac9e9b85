package replica

import (
	"bytes"
	"slices"

	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/state"
)

// lowest and highest are the bounds of all user keys of a unit.
var (
	lowest  = []byte{proof.SentinelLow + 1}
	highest = []byte{proof.SentinelHigh}
)

// rows holds the proven rows of one unit.
type rows struct {
	runs   state.Runs
	root   proof.Hash
	height int64  // the last height at which root was known to be current
	end    []byte // all keys below this one are loaded
}

func (r *rows) complete() bool { return bytes.Equal(r.end, highest) }

// entryBytes is the approximate memory overhead of an entry.
const entryBytes = 32

func (r *rows) size() int64 {
	entries, bytes := r.runs.Size()
	return int64(entries)*entryBytes + int64(bytes)
}

// request returns the request for the remaining rows or, once they are complete, for their changes.
func (r *rows) request(u proof.Unit) ranges.Tree {
	if r.complete() {
		return ranges.Tree{
			Unit: u, Lo: lowest, Hi: highest, Known: &ranges.Known{Height: r.height, Root: r.root},
		}
	}
	lo := lowest
	if r.end != nil {
		lo = r.end
	}
	return ranges.Tree{Unit: u, Lo: lo, Hi: highest}
}

// accept verifies the response to request against root and applies it. If verification fails,
// nothing changes.
func (r *rows) accept(p *ranges.Part, root proof.Hash, height int64) error {
	switch p.Kind {
	case ranges.Unchanged:
		if !r.complete() || root != r.root {
			return refusal.New(refusal.Proof, "the rows have changed")
		}
	case ranges.Changes:
		if !r.complete() {
			return refusal.New(refusal.Malformed, "the response does not match the request")
		}
		if err := r.applyDifference(p.Proof, root); err != nil {
			return err
		}
	case ranges.Rows:
		if err := r.applyRange(p, root); err != nil {
			return err
		}
	default:
		return refusal.New(refusal.Malformed, "the response does not match the request")
	}
	r.root, r.height = root, height
	r.runs.Accept()
	return nil
}

// applyDifference verifies and applies a difference proof.
func (r *rows) applyDifference(b []byte, root proof.Hash) error {
	d, err := proof.DecodeDifference(b)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	changes, err := d.Verify(r.root, root, lowest, highest)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	net := make([]state.Change, len(changes))
	for i, c := range changes {
		net[i] = state.Change{Key: c.Key, Value: c.New}
	}
	r.runs.Apply(net)
	return nil
}

// applyRange verifies and applies a range proof, which either starts a full load or continues one.
func (r *rows) applyRange(p *ranges.Part, root proof.Hash) error {
	lo, first := r.end, r.end == nil || r.complete()
	if first {
		lo = lowest
	} else if root != r.root {
		return refusal.New(refusal.Proof, "the parts are from two states")
	}
	proven, err := proof.DecodeRange(p.Proof)
	if err != nil {
		return refusal.New(refusal.Proof, "%v", err)
	}
	if bytes.Compare(p.End, lo) <= 0 || bytes.Compare(p.End, highest) > 0 {
		return refusal.New(refusal.Incomplete, "the range does not advance")
	}
	entries, err := proven.Verify(root, lo, p.End)
	if err != nil {
		return refusal.New(refusal.Incomplete, "%v", err)
	}
	if first {
		r.runs = state.Runs{}
	}
	net := make([]state.Change, len(entries))
	for i, e := range entries {
		net[i] = state.Change(e)
	}
	r.runs.Apply(net)
	r.end = slices.Clone(p.End)
	return nil
}
