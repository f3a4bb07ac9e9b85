package replica

import (
	"bytes"
	"slices"

	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/state"
)

// lowest and highest are the bounds of all keys of a unit.
var (
	lowest  = []byte{proof.SentinelLow + 1}
	highest = []byte{proof.SentinelHigh}
)

// rows are those of one unit, as proofs have told them.
type rows struct {
	runs   state.Runs
	root   proof.Hash
	height int64  // the last one at which that was known to be the root
	end    []byte // all keys below it are there
}

func (r *rows) whole() bool { return bytes.Equal(r.end, highest) }

// entryBytes is about what an entry takes in memory beside its key and value.
const entryBytes = 32

func (r *rows) size() int64 {
	entries, bytes := r.runs.Size()
	return int64(entries)*entryBytes + int64(bytes)
}

// question asks for the rest of the rows, or for what has changed.
func (r *rows) question(u proof.Unit) ranges.Tree {
	if r.whole() {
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

// take verifies the answer to question under a root, and applies it. After a refusal nothing has
// changed.
func (r *rows) take(p *ranges.Part, root proof.Hash, height int64) error {
	switch p.Kind {
	case ranges.Unchanged:
		if !r.whole() || root != r.root {
			return refusal.New(refusal.Proof, "the rows have changed")
		}
	case ranges.Changes:
		if !r.whole() {
			return refusal.New(refusal.Malformed, "the answer is one to another question")
		}
		if err := r.move(p.Proof, root); err != nil {
			return err
		}
	case ranges.Rows:
		if err := r.more(p, root); err != nil {
			return err
		}
	default:
		return refusal.New(refusal.Malformed, "the answer is one to another question")
	}
	r.root, r.height = root, height
	r.runs.Accept()
	return nil
}

// move applies what has changed.
func (r *rows) move(b []byte, root proof.Hash) error {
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

// more applies the first rows, or those that follow what is there.
func (r *rows) more(p *ranges.Part, root proof.Hash) error {
	lo, first := r.end, r.end == nil || r.whole()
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
		return refusal.New(refusal.Incomplete, "the range goes no further")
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
