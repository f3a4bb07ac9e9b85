package private

import (
	"context"
	"slices"
	"time"

	"weir/app"
	"weir/app/registry"
	"weir/app/units"
)

// An idle database makes no blocks, so its time and its copy of identities fall behind.
const (
	// refreshAfter is the age at which a client's statement causes a block.
	refreshAfter = time.Second
	// staleAfter is the age at which the statement also waits for it.
	staleAfter = 3 * time.Second
	// wakeWait bounds that wait, in case the network has halted.
	wakeWait = 10 * time.Second
)

func registryOf(network *app.Snapshot) registry.Registry {
	return registry.Registry{Overlay: network.Reader(units.KindAuth)}
}

// Wake brings the database up to the time and the identities of the network, for a client.
func (c *Chain) Wake(ctx context.Context) {
	var unreadable error // the statement will meet it too
	defer app.Recover(&unreadable)
	network, state := c.network.Snapshot(), c.app.Snapshot()
	at, _ := c.Position()
	r := registryOf(network)
	db := r.Database(c.db.Name)
	if state == nil || db == nil || db.ID != c.db.ID {
		return
	}
	age := time.Duration(network.TimeMicros-state.TimeMicros) * time.Microsecond
	stale := age > staleAfter || r.Epoch(db.ID, db.Epoch).Height > at.Mirrored ||
		slices.ContainsFunc(append(db.All(), registry.AllNodes), func(org string) bool {
			return len(r.Changes(org, at.Mirrored, network.Height())) > 0
		})
	if !stale {
		if age > refreshAfter {
			c.tick()
		}
		return
	}
	ctx, cancel := context.WithTimeout(ctx, wakeWait)
	defer cancel()
	_ = c.await(ctx, func(at *Position) bool { // without the block, the statement sees an older state
		if at.Mirrored < network.Height() && !at.Waiting() {
			c.tick()
		}
		return at.Mirrored >= network.Height() || c.Stalled() != nil
	})
}

// Lag returns how long the oldest entry that this node has not taken in has been in the network.
func (c *Chain) Lag() (lag time.Duration) {
	var unreadable error // the statement will meet it too
	defer app.Recover(&unreadable)
	at, _ := c.Position()
	network := c.network.Snapshot()
	log := network.Version.Log(units.Log(c.db.Stream))
	if log == nil || log.Size() <= at.Leaves {
		return 0
	}
	if lf, err := (&source{log: log}).leaf(at.Leaves); err == nil {
		lag = time.Duration(network.TimeMicros-lf.TimeMicros) * time.Microsecond
	}
	return lag
}

// Sync waits until the node has executed all that its state of the network has for the database.
func (c *Chain) Sync(ctx context.Context) error {
	log := c.network.Snapshot().Version.Log(units.Log(c.db.Stream))
	if log == nil {
		return ErrDropped
	}
	if err := c.await(ctx, func(at *Position) bool {
		return at.Newest > 0 && at.Leaves >= log.Size() || c.Stalled() != nil
	}); err != nil {
		return err
	}
	return c.Stalled()
}
