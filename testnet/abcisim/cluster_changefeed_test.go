package abcisim

import (
	"fmt"
	"slices"
)

// followFeeds subscribes to a random relation, or lets a subscriber read. Subscribers resume after
// their node has lost power, or at another node, and compare their sums with the reference node.
func (c *cluster) followFeeds() error {
	f, r := &c.feeds, c.replicas[c.rng.IntN(len(c.replicas))]
	if !r.running() || r.app.Snapshot() == nil || r.app.Snapshot().Height() == 0 {
		return nil
	}
	err := r.guarded(func() error {
		if len(f.open) < 6 && c.rng.IntN(8) == 0 {
			return f.begin(&r.node)
		}
		i := c.rng.IntN(8)
		if i >= len(f.open) || f.open[i].height >= r.app.Snapshot().Height() {
			return nil
		}
		subscriber := f.open[i]
		if subscriber.on != &r.node && c.rng.IntN(8) > 0 {
			return nil
		}
		subscriber.on, f.open = &r.node, slices.Delete(f.open, i, i+1)
		open, err := f.follow(subscriber)
		if open {
			f.open = append(f.open, subscriber)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("a changefeed at %s: %w", r.name, err)
	}
	return nil
}
