package chaos

import (
	"context"
	"errors"
	"net"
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
}

// The kinds of faults.
const (
	kill      = "kill"
	shutdown  = "shutdown"
	pause     = "pause"
	partition = "partition"
	delay     = "delay"
	fullDisk  = "full disk"
)

// link carries the traffic between two nodes.
type link struct {
	a, b     int
	proxy    *wan.Proxy
	listener net.Listener
}

// openLinks makes each node dial the later ones through proxies.
func (r *run) openLinks() error {
	for _, a := range r.net.Nodes {
		var peers []string
		for _, b := range r.net.Nodes[a.Index+1:] {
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

// injectFaults goes through the kinds in random order. It stops if the network does not recover.
func (r *run) injectFaults(ctx context.Context) (faults []Fault, err error) {
	kinds := append([]string{kill, partition, delay}, platformFaults...)
	err = r.awaitWrites(0, nil)
	for i := 0; i < r.Faults && err == nil && ctx.Err() == nil; i++ {
		if i%len(kinds) == 0 {
			r.rng.Shuffle(len(kinds), func(a, b int) { kinds[a], kinds[b] = kinds[b], kinds[a] })
		}
		time.Sleep(r.randomDuration() / 2)
		victims := []int{1, 1, 2, len(r.net.Nodes)}[r.rng.IntN(4)]
		f := Fault{Kind: kinds[i%len(kinds)], Nodes: r.rng.Perm(len(r.net.Nodes))[:victims]}
		slices.Sort(f.Nodes)
		err = r.inject(&f)
		if faults = append(faults, f); err == nil {
			r.Progress(f)
		}
	}
	return faults, err
}

func (r *run) randomDuration() time.Duration {
	return time.Duration((0.1 + 0.9*r.rng.Float64()) * float64(r.Longest))
}

func (r *run) inject(f *Fault) (err error) {
	f.Start = r.now()
	r.disturbLinks(f)
	mayExit := map[int]bool{}
	for _, i := range f.Nodes {
		switch mayExit[i] = f.Kind == kill || f.Kind == shutdown || f.Kind == fullDisk; f.Kind {
		case kill:
			err = errors.Join(err, r.net.Kill(i))
		case shutdown:
			err = errors.Join(err, r.net.Stop(i))
		case pause:
			err = errors.Join(err, r.net.Pause(i))
		case fullDisk: // at some limits, only the larger files cannot grow
			err = errors.Join(err, limitFiles(r.net.Nodes[i].PID, 1<<r.rng.IntN(21)))
		}
	}
	time.Sleep(r.randomDuration())
	r.disturbLinks(&Fault{})
	for _, i := range f.Nodes {
		if f.Kind == pause {
			err = errors.Join(err, r.net.Resume(i))
		} else if f.Kind == fullDisk && r.net.Running(i) {
			_ = limitFiles(r.net.Nodes[i].PID, noLimit) // it may just be exiting
		}
	}
	if f.End = r.now(); err == nil {
		err = r.awaitWrites(f.End, mayExit)
	}
	f.Recovered = r.now()
	return err
}

const noLimit = 1<<64 - 1

// disturbLinks applies a fault to the links between its nodes and the others, or to all links if it
// has all nodes. It repairs the rest.
func (r *run) disturbLinks(f *Fault) {
	for _, l := range r.links {
		affected := slices.Contains(f.Nodes, l.a) != slices.Contains(f.Nodes, l.b) ||
			len(f.Nodes) == len(r.net.Nodes)
		var quality wan.Link
		if affected && f.Kind == delay {
			quality = wan.Link{RoundTrip: time.Duration(50+r.rng.IntN(750)) * time.Millisecond, Loss: 5}
		}
		l.proxy.Set(quality, affected && f.Kind == partition)
	}
}
