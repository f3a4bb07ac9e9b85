package app

import (
	"errors"
	"fmt"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
)

// pastsKept is how many snapshots of past heights are kept for the next question.
const pastsKept = 4

// ErrOutside is a question about a height that this node has not reached or no longer keeps:
// 22023.
type ErrOutside struct{ Height, Oldest, Newest int64 }

func (e ErrOutside) Error() string {
	return fmt.Sprintf(
		"this node does not have height %d: it has heights %d to %d", e.Height, e.Oldest,
		e.Newest)
}

// SnapshotAt is the state after the block of a height, which must lie in the window that this
// node keeps.
//
// Errors: ErrOutside; those of a damaged store.
func (a *App) SnapshotAt(height int64) (s *replicated.Snapshot, err error) {
	defer replicated.Recover(&err)
	now := a.Snapshot()
	if now == nil {
		return nil, ErrOutside{Height: height}
	}
	if height == now.Height() {
		return now, nil
	}
	if s := a.pasts.find(height); s != nil && !a.ledger().Pruned(uint64(height)) {
		return s, nil
	}
	v, err := a.version(height)
	if err != nil {
		return nil, err
	}
	x, err := replicated.LoadSharing(a.cfg.Domain, v, now.Catalog)
	if err != nil {
		return nil, fmt.Errorf("the state of height %d: %w", height, err)
	}
	s = x.Snapshot(v)
	s.UseExecutor(a.cfg.Executor)
	s.UseCache(a.columns)
	s.Observe(&a.erasures)
	s.UseLastState(a.lastState)
	a.pasts.add(s)
	return s, nil
}

// lastState implements replicated.LastState.
func (a *App) lastState(relation uint32, from int64) (*replicated.Snapshot, error) {
	height, err := a.lastHeight(relation, from)
	if err != nil {
		return nil, err
	}
	return a.SnapshotAt(height)
}

// lastHeightsKept is the number of results of lastHeight that are remembered.
const lastHeightsKept = 1024

// lastHeight finds the last height at which a dropped relation existed, by binary search. Ids are
// never reused, and the state keeps nothing of a dropped relation.
func (a *App) lastHeight(relation uint32, from int64) (_ int64, err error) {
	defer replicated.Recover(&err)
	a.pasts.mu.Lock()
	height, known := a.pasts.last[relation]
	a.pasts.mu.Unlock()
	if known {
		return height, nil
	}
	oldest, err := a.ledger().Oldest()
	if err != nil {
		return 0, err
	}
	// If it was dropped before the oldest height, the result is a height that SnapshotAt refuses.
	height = max(from, int64(oldest)-1)
	for gone := a.Snapshot().Height(); gone-height > 1; {
		middle := (height + gone) / 2
		v, err := a.version(middle)
		if err != nil {
			return 0, err
		}
		leaves := replicated.NewOverlay(v.Reader(CatalogUnit()))
		if leaves.Get(units.CatalogKey(relation, catalog.LeafDefinition)) != nil {
			height = middle
		} else {
			gone = middle
		}
	}
	a.pasts.mu.Lock()
	defer a.pasts.mu.Unlock()
	if len(a.pasts.last)%lastHeightsKept == 0 {
		a.pasts.last = map[uint32]int64{}
	}
	a.pasts.last[relation] = height
	return height, nil
}

func (a *App) version(height int64) (*ledger.Version, error) {
	oldest, err := a.ledger().Oldest()
	if err != nil {
		return nil, err
	}
	outside := ErrOutside{Height: height, Oldest: int64(oldest), Newest: a.Snapshot().Height()}
	if height < max(1, outside.Oldest) || height > outside.Newest {
		return nil, outside
	}
	v, err := a.ledger().At(uint64(height))
	if errors.Is(err, ledger.ErrOutside) {
		return nil, outside
	}
	return v, err
}

// shorter is how many heights are kept of single units: the rows of relations for which the node's
// operator said so, and their indexes.
func (a *App) shorter() map[ledger.Unit]uint64 {
	s := a.Snapshot()
	if s == nil {
		return nil
	}
	out := map[ledger.Unit]uint64{}
	//weir:unordered each fills entries of its own
	for name, window := range a.cfg.Windows {
		def := s.Catalog.Find(name)
		if def == nil || !def.Stored() {
			continue
		}
		out[units.RowsOf(def)] = window
		if def.Blinding() != 0 {
			out[units.Blinded(def)] = window
		}
		for _, x := range s.Catalog.Indexes(def.ID) {
			out[units.Index(x.ID)] = window
		}
	}
	return out
}

// find returns the snapshot of a height, if it is kept.
func (p *pasts) find(height int64) *replicated.Snapshot {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.kept, func(s *replicated.Snapshot) bool { return s.Height() == height })
	if i < 0 {
		return nil
	}
	return p.kept[i]
}

func (p *pasts) add(s *replicated.Snapshot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kept = slices.Insert(p.kept, 0, s)
	p.kept = p.kept[:min(len(p.kept), pastsKept)]
}
