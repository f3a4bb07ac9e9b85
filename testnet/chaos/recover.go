package chaos

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// maxRepairs is how often a damaged node may exit and be repaired.
const maxRepairs = 3

// damagedNode is a node whose files have been damaged, and not yet been checked.
type damagedNode struct {
	index   int
	fault   *Fault
	signed  []int64 // before the damage
	repairs int
}

// damageNode kills a node or shuts it down, and damages one of its files.
func (r *run) damageNode(f *Fault) error {
	i := f.Nodes[0]
	if r.rng.IntN(2) == 0 {
		_ = r.net.Kill(i) // an overlapping fault may have stopped it
	}
	if err := r.net.Stop(i); err != nil {
		return err
	}
	r.damaged = &damagedNode{index: i, fault: f, signed: r.signed(i)}
	// Its own generator, because the files differ from run to run.
	d, err := damageFile(r.dataDir(i), rand.New(rand.NewPCG(r.rng.Uint64(), 0)))
	f.Detail = d.String()
	return err
}

// repairNode repairs the damaged node, which is stopped, as its operator would.
func (r *run) repairNode() (remedy string, err error) {
	d := r.damaged
	if d.repairs++; d.repairs > maxRepairs {
		return "", fmt.Errorf("node %d still exits after %d repairs of %s: see %s", d.index, maxRepairs,
			d.fault.Detail, r.net.Nodes[d.index].Log())
	}
	other := r.net.Nodes[(d.index+1)%len(r.net.Nodes)]
	if remedy, err = r.repair(d.index, "join", "--rpc", other.HTTP()); err != nil {
		return "", fmt.Errorf("repair %s at node %d: %w", d.fault.Detail, d.index, err)
	}
	now := r.signed(d.index)
	r.signing.expect(slices.Compare(now, d.signed) >= 0,
		"after the repair of %s, the signing state of node %d went from %v to %v", d.fault.Detail,
		d.index, d.signed, now)
	return remedy, nil
}

// scrub repairs damage that the node has not noticed, before the next node is damaged.
func (r *run) scrub() error {
	defer func() { r.damaged = nil }()
	i := r.damaged.index
	if r.damaged.repairs > 0 {
		return nil
	}
	if err := r.net.Stop(i); err != nil {
		return err
	}
	if _, err := r.repairNode(); err != nil {
		return err
	}
	if err := r.startNode(i, true); err != nil {
		return err
	}
	return r.awaitWrites(r.now())
}

// restart starts a node that has exited by itself, if a fault explains that.
func (r *run) restart(i int) error {
	node := r.net.Nodes[i]
	switch {
	case r.damaged != nil && r.damaged.index == i:
		remedy, err := r.repairNode()
		if err != nil {
			return err
		}
		r.damaged.fault.Detail += "; the node exited and needed " + remedy
	case !r.mayExit[node.PID]:
		return fmt.Errorf("node %d has exited: see %s", i, node.Log())
	}
	return r.startNode(i, true)
}

// awaitWrites waits until each node has acknowledged a write that started after a given time.
func (r *run) awaitWrites(since time.Duration) error {
	for {
		waiting := -1
		for i := range r.net.Nodes {
			if !r.net.Running(i) {
				if err := r.restart(i); err != nil {
					return err
				}
			}
			if !r.hasWritten(i, since) {
				waiting = i
			}
		}
		if waiting < 0 {
			return nil
		}
		if r.now() > since+RecoveryLimit {
			return fmt.Errorf("node %d has accepted no write within the recovery limit of %v: see %s",
				waiting, RecoveryLimit, r.net.Nodes[waiting].Log())
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (r *run) hasWritten(node int, since time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, op := range slices.Backward(r.history) {
		if op.End < since {
			break
		}
		if op.Node == node && op.Kind == Append && op.Outcome == OK && op.Start >= since {
			return true
		}
	}
	return false
}
