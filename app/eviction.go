package app

import (
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger"
	"weir/protocol/legacy"
)

// StateUsage reports how much operator state this node holds in memory and on disk.
type StateUsage = residencyUsage

func (a *App) newResident(x *replicated.State, led *ledger.Ledger) *residency {
	limit := max(0, a.cfg.StateBytes)
	if a.cfg.StateBytes == 0 {
		limit = math.MaxInt
	}
	return newResidency(x, led, limit, a.cfg.Now)
}

// Measuring the memory of all states takes time for every view, even an idle one. With many views,
// eviction is therefore postponed for some blocks, as long as they cannot have added more than a
// few megabytes.
const (
	evictRelations = 128
	evictBlocks    = 64
	evictWork      = 100_000
)

// postponeEviction accounts for a committed block, and reports whether evict can wait for a later
// one.
func (a *App) postponeEviction(committed *tx.Committed) bool {
	a.unsettled.blocks++
	a.unsettled.work += committed.Work
	checkpoint := a.state.Work.Height == 0
	if len(a.state.Relations) > evictRelations && !checkpoint &&
		!a.state.Rules.Has(legacy.UnmeteredBytes) && // work must bound the growth of state
		a.unsettled.blocks < evictBlocks && a.unsettled.work < evictWork {
		return true
	}
	a.unsettled.blocks, a.unsettled.work = 0, 0
	return false
}

// evict enforces the memory limit on operator state between two blocks, and warns about views that
// approach their entry limit.
func (a *App) evict() {
	if a.resident == nil {
		return
	}
	u, known := a.resident.Evict(), a.StateUsage().NearLimit
	a.usage.Store(&u)
	for _, view := range u.NearLimit {
		if !slices.Contains(known, view) {
			a.cfg.Log.Warn("a view has reached 80% of its state limit and will be suspended above it: "+
				"give it an allowed_lateness, or raise view_entries or its state_entries", "view", view)
		}
	}
}

// StateUsage returns the usage as of the last block. It does not wait for a block in progress.
func (a *App) StateUsage() (u StateUsage) {
	if p := a.usage.Load(); p != nil {
		u = *p
	}
	return u
}
