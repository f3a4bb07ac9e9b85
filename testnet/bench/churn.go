package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"weir/app/members"
	"weir/client/api"
	"weir/node/setup"
	"weir/testnet"
)

// The churn benchmark measures a network whose validator set changes under a write load. Over many
// epochs, validators join, leave, replace their keys and are jailed, and the benchmark reports
// block rate, insert latency and pauses for each kind of change.
//
// While it runs, it checks that all nodes compute the same app hash at each height and that the
// chain does not halt. At the end, it checks that every acknowledged row is present.
//
// All validators belong to one organisation, so its vote alone decides. The benchmark must never
// stop node 0, which answers its queries.

const (
	// MinValidators and MaxValidators bound the initial number of validators. A smaller network could
	// not spare both one that is jailed and one that leaves.
	MinValidators, MaxValidators = 5, 7
	// minEpoch and maxEpoch bound the epoch length. With shorter epochs, more nodes would join in ten
	// minutes than a test network can have; longer ones take too long to wait for.
	minEpoch, maxEpoch = 3 * time.Second, 2 * time.Minute
	// churnMaxRate bounds the write rate, in MB/s.
	churnMaxRate = 100
	// jailPeriod is how long a jailed validator must wait before it can return.
	jailPeriod = 10 * time.Minute
)

// ChurnConfig configures Churn.
type ChurnConfig struct {
	Weir       string        // path of the weir executable
	Validators int           // initial number of validators
	Epoch      time.Duration // interval between elections
	Rate       float64       // write rate in MB/s
	// make one change of each kind, and skip the return of the jailed validator
	Short bool
	Out   io.Writer // receives a line for each change
}

// Check validates the configuration.
func (c *ChurnConfig) Check() error {
	switch {
	case c.Validators < MinValidators || c.Validators > MaxValidators:
		return fmt.Errorf("%d validators, but it must be %d to %d", c.Validators, MinValidators,
			MaxValidators)
	case c.Epoch < minEpoch || c.Epoch > maxEpoch:
		return fmt.Errorf("an epoch of %v, but it must be %v to %v", c.Epoch, minEpoch, maxEpoch)
	case !(c.Rate > 0 && c.Rate <= churnMaxRate):
		return fmt.Errorf("%v MB/s, but it must be more than 0 and at most %d", c.Rate, churnMaxRate)
	}
	return nil
}

// churnRun is the state of a running churn benchmark.
type churnRun struct {
	ChurnConfig
	net      *churnNetwork
	watch    *blockMonitor
	follow   context.Context // context of the block monitor
	spans    []span
	arrivals []Arrival
	turn     []int // queue of the validators that may change
	silent   int   // the node that gets jailed
	jailed   time.Time
}

// Churn runs the churn benchmark on a temporary network.
func Churn(ctx context.Context, cfg ChurnConfig) (res *ChurnResult, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	if err := checkMemory(); err != nil {
		return nil, err
	}
	ports, err := testnet.RandomPorts(testnet.MaxNodes)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "weir-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	net, err := startChurn(ctx, filepath.Join(dir, "network"), cfg.Weir, cfg.Validators, ports)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, net.End()) }()
	r := &churnRun{ChurnConfig: cfg, net: net, silent: cfg.Validators - 1}
	for i := 2; i < r.silent; i++ { // the first two never change
		r.turn = append(r.turn, i)
	}
	return measureChurn(ctx, r)
}

// measureChurn changes the validator set under load, and then verifies the written rows.
func measureChurn(ctx context.Context, r *churnRun) (*ChurnResult, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	follow, leave := context.WithCancel(ctx)
	defer leave()
	r.follow, r.watch = follow, newBlockMonitor(fail)
	for i, url := range r.net.URLs() {
		r.watch.follow(follow, url, i == 0)
	}
	r.watch.guard(follow)
	l, err := newChurnLoad(ctx, r.net, r.Rate*1e6, fail)
	if err != nil {
		return nil, err
	}
	l.begin(ctx)
	err = r.changes(ctx)
	l.stop()
	for i := range r.net.Nodes {
		if err == nil && r.net.Running(i) {
			if err = r.net.synced(ctx, i); err == nil {
				err = l.check(ctx, r.net.Nodes[i].HTTP())
			}
		}
	}
	leave()
	r.watch.wg.Wait()
	if cause := context.Cause(ctx); cause != nil { // the root cause of any later error
		return nil, cause
	}
	if err != nil {
		return nil, err
	}
	res := &ChurnResult{
		Phases:   phases(r.spans, r.watch.blocks, l.inserts, l.bulk),
		Arrivals: r.arrivals, Blocks: len(r.watch.blocks),
	}
	for _, n := range l.rows {
		res.Rows += n
	}
	return res, nil
}

// changes applies one membership change after another.
func (r *churnRun) changes(ctx context.Context) error {
	for _, set := range []string{
		fmt.Sprintf("epoch_ms = %d", r.Epoch.Milliseconds()),
		"checkpoint_blocks = 100", // so that joining nodes have few blocks to replay
	} {
		if err := r.net.Decide(ctx, "ALTER SYSTEM SET "+set); err != nil {
			return err
		}
	}
	type step struct {
		name string
		run  func(context.Context) error
	}
	join := step{"one joins", r.join}
	round := []step{{"one leaves", r.leave}, {"one replaces its key", r.replace}}
	steps := append([]step{
		{"nothing changes", r.quiet}, join, {"one is silent and jailed", r.jail},
	}, round...)
	for {
		for _, s := range steps {
			if err := r.during(ctx, s.name, s.run); err != nil {
				return err
			}
		}
		switch {
		case r.Short:
			return nil
		case time.Since(r.jailed) > jailPeriod+5*time.Second:
			return r.during(ctx, "one comes back", r.comeBack)
		}
		steps = append([]step{join}, round...)
	}
}

// during runs a change, and records its time span under name.
func (r *churnRun) during(
	ctx context.Context, name string, change func(context.Context) error,
) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	s := span{name: name, from: time.Now()}
	if err := change(ctx); err != nil {
		return fmt.Errorf("while %s: %w", name, err)
	}
	s.to = time.Now()
	r.spans = append(r.spans, s)
	fmt.Fprintf(r.Out, "%s: %.1f s\n", name, s.to.Sub(s.from).Seconds())
	return nil
}

// quiet waits for three epochs, and for the first checkpoint, from which new nodes can join.
func (r *churnRun) quiet(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(3 * r.Epoch):
	}
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	_, err := r.net.WaitFor(ctx, 0, func(st *api.Status) bool { return st.CheckpointHeight > 0 })
	return err
}

// join adds a validator.
func (r *churnRun) join(ctx context.Context) error {
	i, err := r.net.Join(ctx)
	if err != nil {
		return err
	}
	r.watch.follow(r.follow, r.net.Nodes[i].HTTP(), false)
	r.turn = append(r.turn, i)
	return r.arrive(ctx, "a new one", i, r.net.Nodes[i].Home, nil)
}

// arrive announces the key in home as ready, and waits until it has signed a block and has the same
// power as the others. elected, if not nil, runs after the announcement, to reconfigure the node.
func (r *churnRun) arrive(
	ctx context.Context, kind string, i int, home string, elected func(address string) error,
) error {
	st, err := r.net.Client.Status(ctx)
	if err != nil {
		return err
	}
	began := time.Now()
	address, err := r.net.Ready(ctx, i, home)
	if err != nil {
		return err
	}
	if elected != nil {
		if err := elected(address); err != nil {
			return err
		}
	}
	first, err := r.net.FirstSigned(ctx, address, st.Height)
	if err != nil {
		return err
	}
	r.arrived(kind, first.Sub(began))
	if err := r.net.Until(ctx, "all ready validators have the same power", equalPower); err != nil {
		return err
	}
	return r.reportJailed(ctx)
}

// reportJailed warns of validators that were jailed although they ran. On an overloaded machine, a
// node can lag for an entire epoch, and the figures are then those of a smaller network.
func (r *churnRun) reportJailed(ctx context.Context) error {
	rows, err := r.net.table(ctx, "SELECT node FROM weir_validators WHERE state = 'jailed'")
	for _, row := range rows {
		if row[0] != setup.NodeName(r.silent) {
			fmt.Fprintf(r.Out, "%s fell behind and is jailed: raise --epoch or lower --rate\n", row[0])
		}
	}
	return err
}

func (r *churnRun) arrived(kind string, took time.Duration) {
	for i := range r.arrivals {
		if a := &r.arrivals[i]; a.Name == kind {
			a.Seconds = append(a.Seconds, took.Seconds())
			return
		}
	}
	r.arrivals = append(r.arrivals, Arrival{kind, []float64{took.Seconds()}})
}

// next dequeues the next validator to change.
func (r *churnRun) next() (i int, address string, err error) {
	i, r.turn = r.turn[0], r.turn[1:]
	address, err = validatorAddress(r.net.Nodes[i].Home)
	return i, address, err
}

// leave removes a validator, and its node once it has no power.
func (r *churnRun) leave(ctx context.Context) error {
	i, address, err := r.next()
	if err != nil {
		return err
	}
	if err := r.net.Leave(ctx, address); err != nil {
		return err
	}
	if err := r.gone(ctx, address); err != nil {
		return err
	}
	return r.net.Remove(i)
}

// gone waits until a validator has left and the last blocks that it must sign are committed.
func (r *churnRun) gone(ctx context.Context, address string) error {
	err := r.net.Until(ctx, address+" has left", func(all map[string]validator) bool {
		return all[address].State == members.Gone
	})
	if err != nil {
		return err
	}
	return r.net.Pass(ctx, 3)
}

// replace rotates a node's validator key. The new key is elected in the epoch in which the old one
// leaves.
func (r *churnRun) replace(ctx context.Context) error {
	i, old, err := r.next()
	if err != nil {
		return err
	}
	home, err := r.net.NewKey(i)
	if err != nil {
		return err
	}
	if err := r.net.Leave(ctx, old); err != nil {
		return err
	}
	r.turn = append(r.turn, i)
	return r.arrive(ctx, "a new key", i, home, func(string) error {
		if err := r.gone(ctx, old); err != nil {
			return err
		}
		return r.net.TakeKey(ctx, i, home)
	})
}

// jail stops a validator until the network has jailed it. Another validator must have joined first,
// since the network does not jail one if that would reduce its fault tolerance.
func (r *churnRun) jail(ctx context.Context) error {
	address, err := validatorAddress(r.net.Nodes[r.silent].Home)
	if err != nil {
		return err
	}
	if err := r.net.Kill(r.silent); err != nil {
		return err
	}
	err = r.net.Until(ctx, address+" is jailed", func(all map[string]validator) bool {
		v := all[address]
		return v.State == members.Jailed && v.Power == 0
	})
	if err != nil {
		return err
	}
	r.jailed = time.Now()
	if err := r.net.Start(r.silent, true); err != nil {
		return err
	}
	return r.net.synced(ctx, r.silent)
}

// comeBack reinstates the jailed validator.
func (r *churnRun) comeBack(ctx context.Context) error {
	r.turn = append(r.turn, r.silent)
	return r.arrive(ctx, "one that was jailed", r.silent, r.net.Nodes[r.silent].Home, nil)
}
