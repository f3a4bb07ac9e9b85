package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"weir/consensus"
	"weir/testnet/wan"
)

// Fault is one disturbance. Its times count from the start of the run.
type Fault struct {
	Kind      string        `json:"kind"`
	Nodes     []int         `json:"nodes"`
	Start     time.Duration `json:"start_ns"`
	End       time.Duration `json:"end_ns"`
	Recovered time.Duration `json:"recovered_ns"` // when all nodes had accepted a write again
	// Overlaps is true if the fault began before the previous one had ended.
	Overlaps bool   `json:"overlaps,omitempty"`
	Detail   string `json:"detail,omitempty"` // of a failing disk or of damage

	quality wan.Link     // of delayed links
	disk    *diskFailure // of a failing disk
}

// The kinds of faults.
const (
	kill      = "kill"
	shutdown  = "shutdown"
	pause     = "pause"
	partition = "partition"
	delay     = "delay"
	fullDisk  = "full disk"
	badDisk   = "failing disk"
	damage    = "damage"
)

// diskFailure says which calls of a failing disk return EIO.
type diskFailure struct {
	syncs  bool     // or else writes
	oneIn  int      // the inverse of the probability
	failed []string // the file of each call that has failed
}

func (f *diskFailure) String() string {
	calls := map[bool]string{true: "syncs", false: "writes"}[f.syncs]
	if len(f.failed) == 0 {
		return "no " + calls + " failed"
	}
	return fmt.Sprintf("failed %s: %d, the first in %s", calls, len(f.failed), f.failed[0])
}

// realPath returns the name under which the kernel knows a directory.
func realPath(dir string) string {
	if real, err := filepath.EvalSymlinks(dir); err == nil {
		return real
	}
	return dir
}

// link carries the connections that node a makes to node b.
type link struct {
	a, b     int
	proxy    *wan.Proxy
	listener net.Listener
}

// openLinks makes each node dial the others through proxies.
func (r *run) openLinks() error {
	for _, a := range r.net.Nodes {
		var peers []string
		for _, b := range r.net.Nodes {
			if a == b {
				continue
			}
			id, err := consensus.CheckNodeKey(b.Home)
			if err != nil {
				return err
			}
			l := link{a: a.Index, b: b.Index, proxy: wan.NewProxy(wan.Link{})}
			if l.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
				return err
			}
			go l.proxy.Serve(l.listener, "127.0.0.1:"+strconv.Itoa(b.Ports.P2P))
			r.links, peers = append(r.links, l), append(peers, id+"@"+l.listener.Addr().String())
		}
		if err := consensus.SetPeers(a.Home, peers); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) closeLinks() (err error) {
	for _, l := range r.links {
		l.proxy.Set(wan.Link{}, false)
		err = errors.Join(err, l.listener.Close())
	}
	return err
}

// injectFaults goes through the kinds in random order. A third of the faults begin during the
// previous one. It stops if the network does not recover.
func (r *run) injectFaults(ctx context.Context) (faults []Fault, err error) {
	var next []string
	choose := func() *Fault {
		if len(next) == 0 {
			next = slices.Clone(r.Kinds)
			r.rng.Shuffle(len(next), func(a, b int) { next[a], next[b] = next[b], next[a] })
		}
		f := &Fault{Kind: next[0]}
		victims := []int{1, 1, 2, len(r.net.Nodes)}[r.rng.IntN(4)]
		if next = next[1:]; f.Kind == damage {
			victims = 1 // a node that forgets its votes is Byzantine, and four tolerate one
		}
		f.Nodes = slices.Sorted(slices.Values(r.rng.Perm(len(r.net.Nodes))[:victims]))
		return f
	}
	for err = r.awaitWrites(0); len(faults) < r.Faults && err == nil && ctx.Err() == nil; {
		time.Sleep(r.randomDuration() / 2)
		group := []*Fault{choose()}
		if r.rng.IntN(2) == 0 && len(faults)+2 <= r.Faults && len(next) > 0 { // so the kinds differ
			group = append(group, choose())
			group[1].Overlaps = true
		}
		err = r.inject(group)
		for _, f := range group {
			if faults = append(faults, *f); err == nil {
				r.Progress(*f)
			}
		}
	}
	return faults, err
}

func (r *run) randomDuration() time.Duration {
	return time.Duration((0.1 + 0.9*r.rng.Float64()) * float64(r.Longest))
}

// inject begins the faults of a group one after another, ends them in random order, and waits for
// the network to recover.
func (r *run) inject(group []*Fault) (err error) {
	wait := func() { time.Sleep(r.randomDuration() / time.Duration(len(group))) }
	for _, f := range group {
		f.Start, r.active = r.now(), append(r.active, f)
		err = errors.Join(err, r.begin(f))
		r.disturbLinks()
		wait()
	}
	for len(r.active) > 0 {
		i := r.rng.IntN(len(r.active))
		f := r.active[i]
		r.active = slices.Delete(r.active, i, i+1)
		r.disturbLinks()
		if err, f.End = errors.Join(err, r.end(f)), r.now(); len(r.active) > 0 {
			wait()
		}
	}
	if err == nil {
		err = r.awaitWrites(r.now())
	}
	for _, f := range group {
		f.Recovered = r.now()
	}
	if err == nil && r.damaged != nil {
		err = r.scrub()
	}
	return err
}

// begin starts a fault. It skips nodes that an overlapping fault has stopped.
func (r *run) begin(f *Fault) (err error) {
	switch f.Kind {
	case delay:
		f.quality = wan.Link{RoundTrip: time.Duration(50+r.rng.IntN(750)) * time.Millisecond, Loss: 5}
	case badDisk: // rare failures reach other files than the first that a node writes
		f.disk = &diskFailure{syncs: r.rng.IntN(2) == 0, oneIn: []int{1, 10, 40}[r.rng.IntN(3)]}
	case damage:
		return r.damageNode(f)
	}
	for _, i := range f.Nodes {
		limit := uint64(1) << r.rng.IntN(21) // at some limits, only the larger files cannot grow
		var failed error
		switch f.Kind {
		case kill:
			failed = r.net.Kill(i)
		case shutdown:
			failed = r.net.Stop(i)
		case pause:
			failed = r.net.Pause(i)
		case fullDisk:
			if r.net.Running(i) {
				_ = limitFiles(r.net.Nodes[i].PID, limit) // it may just be exiting
			}
		case badDisk:
			r.disks.set(realPath(r.dataDir(i)), f.disk)
		}
		if failed != nil && r.net.Running(i) {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// end ends a fault. A node that it has stopped starts at once, into any other fault.
func (r *run) end(f *Fault) (err error) {
	for _, i := range f.Nodes {
		switch running := r.net.Running(i); {
		case f.Kind == badDisk:
			r.disks.set(realPath(r.dataDir(i)), nil)
		case f.Kind == pause && running:
			_ = r.net.Resume(i) // it may just be exiting
		case f.Kind == fullDisk && running:
			_ = limitFiles(r.net.Nodes[i].PID, noLimit) // likewise
		case (f.Kind == kill || f.Kind == shutdown || f.Kind == damage) && !running:
			err = errors.Join(err, r.startNode(i, true))
		}
		if f.Kind == fullDisk || f.Kind == badDisk {
			r.mayExit[r.net.Nodes[i].PID] = true
		}
	}
	if f.disk != nil {
		f.Detail = f.disk.String()
	}
	return err
}

const noLimit = 1<<64 - 1

// disturbLinks applies each active fault to the links between its nodes and the others, or to all
// links if it has all nodes. It repairs the rest.
func (r *run) disturbLinks() {
	for _, l := range r.links {
		quality, cut := wan.Link{}, false
		for _, f := range r.active {
			if slices.Contains(f.Nodes, l.a) != slices.Contains(f.Nodes, l.b) ||
				len(f.Nodes) == len(r.net.Nodes) {
				quality, cut = cmp.Or(f.quality, quality), cut || f.Kind == partition
			}
		}
		l.proxy.Set(quality, cut)
	}
}
