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
	Kinds    []string      // of faults; empty selects all of FaultKinds that work on this system
	Longest  time.Duration // duration of a fault
	Progress func(Fault)   // called after each
}

// Report is the result of a run.
type Report struct {
	Seed    uint64      `json:"seed"`
	Passed  bool        `json:"passed"`
	Checks  []Check     `json:"checks"`
	Skipped string      `json:"skipped,omitempty"` // a kind of fault that does not work here, and why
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

	procedures bool // the protocol version has them

	disks   *disks // nil if none will fail
	active  []*Fault
	mayExit map[int]bool // the processes whose disk has been full or has failed
	damaged *damagedNode
	signing Check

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
	r.Options, r.mayExit, r.signing = o, map[int]bool{}, Check{Name: "no validator signs twice"}
	report := &Report{Seed: o.Seed}
	if report.Skipped, err = r.chooseKinds(); err != nil {
		return nil, err
	}
	if r.disks != nil {
		defer r.disks.close()
	}
	defer func() { err = errors.Join(err, net.Down(), r.closeLinks()) }()
	if err := r.openLinks(); err != nil {
		return nil, err
	}
	if err := r.start(ctx, true, schema+tallySchema); err != nil {
		return nil, err
	}
	err = r.exec(ctx, 0, addEvent)
	if e, ok := errors.AsType[*pgconn.PgError](err); err != nil && (!ok || e.Code != "0A000") {
		return nil, fmt.Errorf("create the procedure: %w", err)
	}
	r.procedures = err == nil
	load, stop := context.WithCancel(context.Background())
	var clients sync.WaitGroup
	for i := range len(workloads) * len(net.Nodes) {
		c := r.newClient(i % len(net.Nodes))
		clients.Go(func() { c.loop(load, workloads[i/len(net.Nodes)]) })
	}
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
	if err == nil || r.signing.Violation != "" {
		report.Checks = append(report.Checks, r.checkSigning())
	}
	report.Passed = allPassed(report.Checks)
	return report, nil
}

// FaultKinds returns the kinds of faults that this operating system has.
func FaultKinds() []string {
	return append([]string{kill, partition, delay, damage, badDisk}, platformFaults...)
}

// chooseKinds prepares the faults. If disks cannot fail here, that is an error only if the options
// ask for it by name.
func (r *run) chooseKinds() (skipped string, err error) {
	named := len(r.Kinds) > 0
	if !named {
		r.Kinds = FaultKinds()
	}
	if !slices.Contains(r.Kinds, badDisk) {
		return "", nil
	}
	if r.disks, err = newDisks(); err == nil {
		return "", nil
	}
	if err = fmt.Errorf("the fault %q is unavailable: %w", badDisk, err); named {
		return "", err
	}
	r.Kinds = slices.DeleteFunc(r.Kinds, func(kind string) bool { return kind == badDisk })
	return err.Error(), nil
}

// start starts all nodes, and creates a schema unless an earlier run has. Attached nodes end with
// this process.
func (r *run) start(ctx context.Context, attached bool, schema string) error {
	ctx, cancel := context.WithTimeout(ctx, RecoveryLimit)
	defer cancel()
	for i := range r.net.Nodes {
		if err := r.startNode(i, attached); err != nil {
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

// startNode starts a node, on a disk that can fail if the run has such faults.
func (r *run) startNode(i int, attached bool) error {
	if r.disks == nil {
		return r.net.Start(i, attached)
	}
	return r.disks.launch(func() error { return r.net.Start(i, attached) })
}

// checkSigning adds the network's own evidence of double signing to the checks of repairs.
func (r *run) checkSigning() Check {
	ctx, cancel := context.WithTimeout(context.Background(), RecoveryLimit)
	defer cancel()
	n, err := r.newClient(0).readNumbers(ctx,
		"SELECT count(*) FROM weir_validators WHERE state = 'ousted'")
	r.signing.expect(err == nil, "%v", err)
	r.signing.expect(err != nil || n[0] == 0, "a block has evidence against a validator")
	return r.signing
}
