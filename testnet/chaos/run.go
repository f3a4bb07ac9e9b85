package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"weir/client/api"
	"weir/testnet"
)

// Options describe a run.
type Options struct {
	Seed     uint64
	Faults   int
	Longest  time.Duration // duration of a fault
	Progress func(Fault)   // called after each
}

// Report is the result of a run.
type Report struct {
	Seed    uint64      `json:"seed"`
	Passed  bool        `json:"passed"`
	Checks  []Check     `json:"checks"`
	Faults  []Fault     `json:"faults"`
	History []Operation `json:"-"`
}

// RecoveryLimit is how long all nodes may take to accept writes after a fault has ended.
const RecoveryLimit = 2 * time.Minute

type run struct {
	Options
	net   *testnet.Network
	links []link
	rng   *rand.Rand
	began time.Time

	mu      sync.Mutex
	history []Operation
	serials map[Kind]int64
}

func (r *run) now() time.Duration { return time.Since(r.began) }

// Run starts a new network, tests it, and stops it. When ctx ends, it injects no further fault, and
// checks the history so far. An error means that the test could not be run.
func Run(ctx context.Context, net *testnet.Network, o Options) (_ *Report, err error) {
	r := &run{Options: o, net: net, rng: rand.New(rand.NewPCG(o.Seed, 0)), serials: map[Kind]int64{}}
	defer func() { err = errors.Join(err, net.Down(), r.closeLinks()) }()
	if err := r.start(ctx); err != nil {
		return nil, err
	}
	load, stop := context.WithCancel(context.Background())
	var clients sync.WaitGroup
	for i := range len(workloads) * len(net.Nodes) {
		c := r.newClient(i % len(net.Nodes))
		clients.Go(func() { c.loop(load, workloads[i/len(net.Nodes)]) })
	}
	report := &Report{Seed: o.Seed}
	report.Faults, err = r.injectFaults(ctx)
	stop()
	clients.Wait()
	var stored [][]int64
	if err == nil {
		stored, err = r.storedEvents()
	}
	progress := Check{Name: "every node accepts writes after each fault", Cases: len(report.Faults)}
	if err != nil {
		progress.Violation = err.Error()
	}
	report.History, report.Checks = r.history, append(check(r.history, stored), progress)
	report.Passed = !slices.ContainsFunc(report.Checks, func(c Check) bool { return !c.Passed() })
	return report, nil
}

func (r *run) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, RecoveryLimit)
	defer cancel()
	if err := r.openLinks(); err != nil {
		return err
	}
	for i := range r.net.Nodes {
		if err := r.net.Start(i, true); err != nil {
			return err
		}
	}
	if _, err := r.net.WaitFor(ctx, 0, func(s *api.Status) bool { return s.Height > 0 }); err != nil {
		return err
	}
	c := r.newClient(0)
	defer c.disconnect()
	if err := c.connect(ctx); err != nil {
		return err
	}
	if _, err := c.conn.Exec(ctx, schema); err != nil {
		return fmt.Errorf("create the tables: %w", err)
	}
	r.began = time.Now()
	return nil
}

// awaitWrites waits until each node has acknowledged a write that started after a given time. A
// node in mayExit is restarted once if it has exited.
func (r *run) awaitWrites(since time.Duration, mayExit map[int]bool) error {
	for {
		waiting := -1
		for i, node := range r.net.Nodes {
			if !r.net.Running(i) {
				if !mayExit[i] {
					return fmt.Errorf("node %d has exited: see %s", i, node.Log())
				}
				if err := r.net.Restart(i, true); err != nil {
					return err
				}
				delete(mayExit, i)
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
