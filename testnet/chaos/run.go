package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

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

func newRun(net *testnet.Network, seed uint64) *run {
	return &run{net: net, rng: rand.New(rand.NewPCG(seed, 0)), serials: map[Kind]int64{}}
}

func (r *run) now() time.Duration { return time.Since(r.began) }

// Run starts a new network, tests it, and stops it. When ctx ends, it injects no further fault, and
// checks the history so far. An error means that the test could not be run.
func Run(ctx context.Context, net *testnet.Network, o Options) (_ *Report, err error) {
	r := newRun(net, o.Seed)
	r.Options = o
	defer func() { err = errors.Join(err, net.Down(), r.closeLinks()) }()
	if err := r.openLinks(); err != nil {
		return nil, err
	}
	if err := r.start(ctx, true, schema); err != nil {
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
	report.Passed = allPassed(report.Checks)
	return report, nil
}

// start starts all nodes, and creates a schema unless an earlier run has. Attached nodes end with
// this process.
func (r *run) start(ctx context.Context, attached bool, schema string) error {
	ctx, cancel := context.WithTimeout(ctx, RecoveryLimit)
	defer cancel()
	for i := range r.net.Nodes {
		if err := r.net.Start(i, attached); err != nil {
			return err
		}
	}
	for i := range r.net.Nodes {
		_, err := r.net.WaitFor(ctx, i, func(s *api.Status) bool { return s.Height > 0 && !s.CatchingUp })
		if err != nil {
			return err
		}
	}
	err := r.exec(ctx, 0, schema)
	if e, ok := errors.AsType[*pgconn.PgError](err); err != nil && (!ok || e.Code != "42P07") {
		return fmt.Errorf("create the tables: %w", err)
	}
	for i := range r.net.Nodes { // each node must have the tables before its clients start
		if err := r.exec(ctx, i, "SET weir.linearizable = on; SELECT count(*) FROM events"); err != nil {
			return err
		}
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
