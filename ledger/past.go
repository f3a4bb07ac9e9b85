package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"weir/internal/invariant"
	"weir/ledger/layout"
)

// ErrOutside is a question about a height that the ledger has not reached, or no longer keeps.
var ErrOutside = errors.New("ledger: the height is outside the stored history")

// past rebuilds a version between two checkpoints, unit by unit as they are asked for: the unit
// as the checkpoint before has it, or a version in between that was rebuilt already, and the
// changes of the blocks since.
type past struct {
	l      *Ledger
	from   *Version // the checkpoint
	begun  map[Unit]begun
	recent []*layout.Changes
	latest *Version // has the logs

	copied atomic.Int64 // about the size of the pages that only this version has

	mu   sync.Mutex
	done map[Unit]*layout.Content // nil: the unit does not exist
}

// begun is a unit as of a height behind the checkpoint.
type begun struct {
	height  uint64
	content *layout.Content // nil: it did not exist
}

// known are the units from which a later version can go on.
func (p *past) known(height uint64) map[Unit]begun {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := maps.Clone(p.begun)
	if all == nil {
		all = map[Unit]begun{}
	}
	//weir:unordered each has a key of its own
	for u, c := range p.done {
		all[u] = begun{height, c}
	}
	return all
}

// open rebuilds the top tree of a height from that of a lower one, the checkpoint's or later.
func (p *past) open(at *Version, height uint64) (*Version, error) {
	v := &Version{height: height, time: at.time, top: at.top, past: p}
	for h := at.height + 1; h <= height; h++ {
		header, ok, err := p.header(h)
		if err != nil {
			return nil, err
		}
		if !ok {
			return nil, ErrOutside
		}
		appHash, time, set, err := layout.DecodeHeader(header)
		if err != nil {
			return nil, err
		}
		if v.top, err = v.top.Apply(set); err != nil {
			return nil, err
		}
		v.time = time
		if v.AppHash() != appHash {
			return nil, fmt.Errorf("%w: the changes of block %d do not lead to its app hash",
				layout.ErrCorrupt, h)
		}
	}
	return v, nil
}

func (p *past) header(height uint64) ([]byte, bool, error) {
	if c := p.block(height); c != nil {
		return c.Header, true, nil
	}
	return p.l.kv.Get(layout.HeightKey(layout.ClassChanges, height))
}

// block returns the changes of a block that are still in memory, nil if they are stored.
func (p *past) block(height uint64) *layout.Changes {
	i, ok := slices.BinarySearchFunc(p.recent, height, func(c *layout.Changes, h uint64) int {
		switch {
		case c.Height < h:
			return -1
		case c.Height > h:
			return 1
		}
		return 0
	})
	if !ok {
		return nil
	}
	return p.recent[i]
}

// find returns a unit of the version. What the store cannot give is a Fault.
func (p *past) find(v *Version, u Unit) *layout.Content {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.l.floors.Load().Has(u, p.from.height) {
		invariant.Raise(fmt.Errorf("%w: unit %x at height %d", ErrOutside, u[:], v.height))
	}
	if c, ok := p.done[u]; ok {
		return c
	}
	c, err := p.rebuild(v, u)
	if err != nil && v.height < p.l.horizon.Load() {
		err = ErrOutside
	}
	if err != nil {
		invariant.Raise(fmt.Errorf("unit %x at height %d: %w", u[:], v.height, err))
	}
	p.done[u] = c
	return c
}

func (p *past) rebuild(v *Version, u Unit) (*layout.Content, error) {
	root, ok := v.top.Get(u)
	if !ok {
		return nil, nil
	}
	c := &layout.Content{Unit: u}
	at, ok := p.begun[u]
	if !ok {
		at = begun{p.from.height, p.from.find(u)}
	}
	if at.content != nil {
		*c = *at.content
	}
	var state []byte // of the log
	for h := at.height + 1; h <= v.height; h++ {
		body, err := p.body(h, u)
		if err != nil {
			return nil, err
		}
		switch {
		case body == nil:
		case u.IsTree():
			if c.Tree, err = layout.Replay(c.Tree, body); err != nil {
				return nil, err
			}
		default:
			state = body
		}
	}
	if state != nil {
		now := p.latest.find(u)
		if now == nil {
			return nil, fmt.Errorf("%w: the log was dropped", ErrOutside)
		}
		s, err := layout.DecodeLogState(state)
		if err != nil {
			return nil, err
		}
		if c.Log, err = now.Log.Prefix(s); err != nil {
			return nil, err
		}
	}
	if c.Tree == nil && c.Log == nil || c.Root() != root {
		return nil, fmt.Errorf("%w: the stored changes do not lead to the root hash", layout.ErrCorrupt)
	}
	if at.content != nil && at.content.Tree != nil {
		p.copied.Add(c.Tree.Superseded() - at.content.Tree.Superseded())
	}
	return c, nil
}

// body returns what a block did to a unit.
func (p *past) body(height uint64, u Unit) ([]byte, error) {
	if c := p.block(height); c != nil {
		return c.Unit(u), nil
	}
	b, ok, err := p.l.kv.Get(layout.ChangesKey(height, u))
	if err != nil || !ok {
		return nil, err
	}
	return b, nil
}

// before opens the newest checkpoint at or below a height. Below the first one it is the empty
// state: a young ledger has the changes of all blocks since.
func (l *Ledger) before(height uint64) (*Version, error) {
	from, err := l.checkpointOf(height)
	if err != nil {
		return nil, err
	}
	if from == 0 {
		return newVersion(), nil
	}
	r, err := l.record(from)
	if err != nil {
		return nil, err
	}
	return l.version(r)
}

// checkpointOf is the newest checkpoint at or below a height, 0 for the empty state.
func (l *Ledger) checkpointOf(height uint64) (uint64, error) {
	heights, err := layout.Checkpoints(l.kv)
	if err != nil {
		return 0, err
	}
	i, ok := slices.BinarySearch(heights, height)
	switch {
	case ok:
		return heights[i], nil
	case i > 0:
		return heights[i-1], nil
	case height == 0:
		return 0, ErrOutside
	}
	return 0, nil
}

// Oldest is the lowest height from which on At gives every one. A snapshot that was restored over
// an earlier checkpoint leaves heights between the two that this ledger never saw; the earlier one
// stays only to fall back to.
func (l *Ledger) Oldest() (uint64, error) {
	heights, err := layout.Checkpoints(l.kv)
	if err != nil {
		return 0, err
	}
	recent := *l.recent.Load()
	versions := *l.versions.Load()
	oldest := versions[0].height
	p := past{l: l, recent: recent}
	kept := func(height uint64) bool { // the changes of its block
		if err != nil {
			return false
		}
		var ok bool
		_, ok, err = p.header(height)
		return ok
	}
	from := len(heights) - 1
	for from >= 0 && kept(heights[from]) { // one that a block has made, no snapshot
		from--
	}
	switch {
	case from < 0 && kept(1):
		oldest = min(oldest, 1)
	case len(heights) > 0:
		oldest = min(oldest, heights[max(from, 0)])
	}
	return oldest, err
}

// OldestCheckpoint is the height of the oldest checkpoint that is kept, whole or not, 0 for none.
func (l *Ledger) OldestCheckpoint() (uint64, error) {
	heights, err := layout.Checkpoints(l.kv)
	if err != nil || len(heights) == 0 {
		return 0, err
	}
	return heights[0], nil
}

// OldestBlock is the lowest height whose block is of use beside this ledger: what follows the
// oldest checkpoint may be executed again, and a height that At gives has a header to prove it by.
// 0 is all of them.
func (l *Ledger) OldestBlock() (uint64, error) {
	heights, err := layout.Checkpoints(l.kv)
	if err != nil || len(heights) == 0 {
		return 0, err
	}
	if all, err := l.sinceFirst(heights); err != nil || all {
		return 0, err
	}
	return heights[0], nil
}
