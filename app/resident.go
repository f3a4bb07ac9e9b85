package app

import (
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger"
)

// StateUsage is where the state of all views is on this node.
type StateUsage = usage

func (a *App) newResident(x *replicated.State, led *ledger.Ledger) *states {
	limit := max(0, a.cfg.StateBytes)
	if a.cfg.StateBytes == 0 {
		limit = math.MaxInt
	}
	return newResidency(x, led, limit, a.cfg.Now)
}

// Counting the memory of all states takes time for each view, idle or not. So with many views it is
// put off for some blocks, as long as these cannot have added more than a few megabytes.
const (
	settleRelations = 128
	settleBlocks    = 64
	settleWork      = 100_000
)

// skipsSettling reports whether settle can wait for a later block.
func (a *App) skipsSettling(did *tx.Committed) bool {
	a.unsettled.blocks++
	a.unsettled.work += did.Work
	checkpoint := a.state.Work.Height == 0
	if a.state.Rules.MeteredExecution && len(a.state.Relations) > settleRelations && !checkpoint &&
		a.unsettled.blocks < settleBlocks && a.unsettled.work < settleWork {
		return true
	}
	a.unsettled.blocks, a.unsettled.work = 0, 0
	return false
}

// settle keeps the states of views within their memory, between two blocks.
func (a *App) settle() {
	if a.resident == nil {
		return
	}
	u, known := a.resident.Settle(), a.StateUsage().NearLimit
	a.usage.Store(&u)
	for _, view := range u.NearLimit {
		if !slices.Contains(known, view) {
			a.cfg.Log.Warn("a view keeps 80 % of the state that it may, and is suspended beyond: "+
				"give it an allowed_lateness, or raise view_entries or its state_entries", "view", view)
		}
	}
}

// StateUsage tells where the state of views is after the last block. It waits for none.
func (a *App) StateUsage() (u StateUsage) {
	if p := a.usage.Load(); p != nil {
		u = *p
	}
	return u
}
