package abcisim

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"

	"weir/consensus"
	"weir/ledger/store"
)

// tamper may damage or replace the disk of the fragile replica, which is down. A validator that
// forgets its votes counts as faulty, so the others must have a quorum without it. One that has
// just joined is left alone, since damage would excuse a failure to restart.
func (c *cluster) tamper(r *replica) error {
	if r != c.fragile || r.acknowledged == 0 || !c.dispensable(r) {
		return nil
	}
	switch kind := c.rng.IntN(8); kind {
	case 0, 1:
		return c.rejoin(r, !r.damaged && kind == 0)
	case 2:
		return c.corruptFile(r, filepath.Join(r.disk.home, "data", "cs.wal", "wal"))
	case 3:
		// Without both this and the WAL, the operator must recreate it by hand. A candidate that has
		// never voted may not have flushed a record.
		log, _ := os.ReadFile(filepath.Join(r.disk.home, "data", "cs.wal", "wal"))
		if !r.damaged && len(log) > 100 {
			return c.corruptFile(r, filepath.Join(r.disk.home, "data", "priv_validator_state.json"))
		}
	case 4, 5:
		return c.corruptLedger(r)
	case 6:
		c.revertStore(r)
	}
	return nil
}

func (c *cluster) dispensable(r *replica) bool {
	for _, other := range c.replicas {
		if other.running() && other.acknowledged == int64(len(c.chain)) {
			own, total := other.process.machine.Power(c.council.key(r.name))
			return 3*own < total
		}
	}
	return false
}

func (c *cluster) noteDamage(r *replica, what string) {
	r.damaged = true
	c.counts["corruptions"]++
	c.logf("%s has a corrupt %s", r.name, what)
}

func (c *cluster) flipBit(b []byte) []byte {
	b[c.rng.IntN(len(b))] ^= 1 << c.rng.IntN(8)
	return b
}

// corruptFile flips a bit of a file, or truncates it.
func (c *cluster) corruptFile(r *replica, path string) error {
	b, err := os.ReadFile(path)
	if len(b) == 0 || r.forgetful {
		return nil
	}
	if c.noteDamage(r, filepath.Base(path)); c.rng.IntN(3) == 0 {
		b = b[:c.rng.IntN(len(b))]
	} else {
		c.flipBit(b)
	}
	r.forgetful = true
	return errors.Join(err, os.WriteFile(path, b, 0o600))
}

// corruptLedger flips a bit that no checksum of the storage engine catches, as bad memory would.
func (c *cluster) corruptLedger(r *replica) error {
	var key, value []byte
	kv, seen := r.disk.store("ledger"), 0
	err := kv.Scan(nil, nil, func(k, v []byte) error {
		if seen++; len(v) > 0 && c.rng.IntN(seen) == 0 { // reservoir sampling
			key, value = k, bytes.Clone(v)
		}
		return nil
	})
	if err != nil || key == nil {
		return err
	}
	c.noteDamage(r, "record "+string(bytes.ToValidUTF8(key[:1], nil))+" in its ledger")
	var b store.Batch
	b.Set(key, c.flipBit(value))
	return kv.Write(&b, true)
}

// revertStore loses synced writes. A flipped bit in Pebble's log has that effect.
func (c *cluster) revertStore(r *replica) {
	name := []string{"ledger", "blockstore", "state"}[c.rng.IntN(3)]
	if old := r.disk.previous[name]; old != nil {
		c.noteDamage(r, name+" log")
		r.disk.stores[name] = old.Crash(0)
	}
}

// rejoin does to a disk what weir join does. If no peer has a snapshot yet, the replica starts from
// the first block.
func (c *cluster) rejoin(r *replica, keepLedger bool) error {
	home := r.disk.home
	err := consensus.CheckSigning(home)
	if errors.Is(err, consensus.ErrSigning) {
		err = consensus.RepairSigning(home)
	}
	if err != nil {
		return err
	}
	next := &disk{home: home, stores: map[string]*store.Memory{}}
	if peer, _ := c.offeredSnapshot(r); peer != nil {
		head := c.chain[len(c.chain)-1].request
		err = consensus.SetJoin(home,
			&consensus.Join{RPC: []string{peer.name}, Height: head.Height, Hash: head.Hash})
		if keepLedger {
			next.stores["ledger"] = r.disk.store("ledger")
		}
	}
	c.logf("%s rejoins; it keeps its ledger: %t", r.name, len(next.stores) > 0)
	r.disk, r.damaged, r.forgetful, r.acknowledged = next, false, true, 0
	return errors.Join(err, os.RemoveAll(filepath.Join(home, "data", "cs.wal")))
}
