package abcisim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing/synctest"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/ledger/store"
)

// offeredSnapshot returns the newest snapshot of a peer that also has the two headers after it.
func (c *cluster) offeredSnapshot(to *replica) (peer *replica, newest *abci.Snapshot) {
	for _, r := range c.replicas {
		if r == to || !r.running() || r.side != to.side || r.mute {
			continue
		}
		list, _ := r.app.ListSnapshots(context.Background(), &abci.RequestListSnapshots{})
		for _, s := range list.GetSnapshots() {
			if int64(s.Height)+2 <= r.acknowledged && (peer == nil || s.Height > newest.Height) {
				peer, newest = r, s
			}
		}
	}
	return peer, newest
}

// fetchSnapshot lets a joining replica try to restore a snapshot. Some chunks are forged, and the
// transfer or the power may fail at any point.
func (c *cluster) fetchSnapshot(r *replica) error {
	peer, snap := c.offeredSnapshot(r)
	if peer == nil && time.Since(r.restart) > snapshotWait {
		return c.joinByBlocks(r)
	}
	if peer == nil || c.rng.IntN(8) > 0 {
		return nil
	}
	if r == c.fragile && c.rng.IntN(4) == 0 {
		r.process.stepsLeft = 1 + c.rng.IntN(12)
	}
	done, err := c.fetch(&r.node, &peer.node, true, &abci.RequestOfferSnapshot{
		Snapshot: snap, AppHash: c.chain[snap.Height-1].response.AppHash,
	}, &joins{pieces: true})
	if err == nil && done {
		c.counts["joins by snapshot"]++
		c.logf("%s restores height %d from %s", r.name, snap.Height, peer.name)
		err = r.process.machine.Join(peer.process.machine.Detached, int64(snap.Height))
		if synctest.Wait(); r == c.fragile && c.rng.IntN(3) > 0 { // before a block syncs the stores
			r.process.losePower()
		}
	}
	if err != nil {
		return fmt.Errorf("%s joins at height %d: %w", r.name, snap.Height, err)
	}
	return nil
}

// snapshotWait is how long a joining node waits for an offer.
const snapshotWait = 15 * time.Second

// joinByBlocks stands in for the fallback on block sync: the replica starts from the first block.
func (c *cluster) joinByBlocks(r *replica) error {
	c.logf("%s finds no snapshot", r.name)
	r.disk = &disk{home: r.disk.home, stores: map[string]*store.Memory{}}
	path := filepath.Join(r.disk.home, "config", "config.toml")
	config, err := os.ReadFile(path)
	config = bytes.Replace(config, []byte("\nenable = true"), []byte("\nenable = false"), 1)
	return errors.Join(err, c.shutDown(r), os.WriteFile(path, config, 0o600),
		os.RemoveAll(filepath.Join(r.disk.home, "data", "cs.wal")))
}
