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
	"weir/testnet"
)

// FORMER PACKAGE churn measures a network whose validators change while rows are written.
//
//	Network  processes on this machine, whose validators join, leave and get new keys
//	Run      epoch after epoch of that: blocks, inserts and pauses, by what changes meanwhile
//
// While it runs it checks that all nodes have one app hash for each height and that blocks go on,
// and at the end that every acknowledged row is there.
//
// All validators belong to one organisation, whose vote decides alone. What it must never do: stop
// node 0, which answers its questions.

const (
	// MinValidators and MaxValidators bound how many found the network. With fewer, one that is jailed
	// and one that leaves would be missed.
	MinValidators, MaxValidators = 5, 7
	// minEpoch and maxEpoch bound epochs: with shorter ones more nodes would join in ten minutes than
	// a network can have, and nobody waits for longer ones.
	minEpoch, maxEpoch = 3 * time.Second, 2 * time.Minute
	// churnMaxRate bounds what is written, in MB a second.
	churnMaxRate = 100
	// jail is how long a validator that was jailed cannot come back.
	jail = 10 * time.Minute
)

// ChurnConfig says how to measure.
type ChurnConfig struct {
	Weir       string        // the program that nodes run
	Validators int           // that found the network
	Epoch      time.Duration // after each the network elects its validators
	Rate       float64       // MB a second that are written
	Short      bool          // one change of each kind, without the way back of who was jailed
	Out        io.Writer     // takes a line for each change
}

// Check refuses what cannot be measured.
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

// churnRun is a measurement under way.
type churnRun struct {
	ChurnConfig
	net      *churnNetwork
	watch    *watch
	follow   context.Context // of the watch
	spans    []span
	arrivals []Arrival
	turn     []int // the validators that can change, whose turn it is first
	silent   int   // the node that is jailed
	jailed   time.Time
}

// RunChurn measures a network of its own, which is gone afterwards.
func RunChurn(ctx context.Context, cfg ChurnConfig) (res *ChurnResult, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	if err := checkMemory(); err != nil {
		return nil, err
	}
	ports, err := testnet.FreePorts(testnet.MaxNodes)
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
	for i := 2; i < r.silent; i++ { // the first two stay
		r.turn = append(r.turn, i)
	}
	return measure(ctx, r)
}

// measure lets the validators change while rows are written, and checks what has become of them.
func measure(ctx context.Context, r *churnRun) (*ChurnResult, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	follow, leave := context.WithCancel(ctx)
	defer leave()
	r.follow, r.watch = follow, newWatch(fail)
	for i, url := range r.net.URLs() {
		r.watch.follow(follow, url, i == 0)
	}
	r.watch.guard(follow)
	l, err := newLoad(ctx, r.net, r.Rate*1e6, fail)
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
	if cause := context.Cause(ctx); cause != nil { // it explains what failed after it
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

// changes lets one validator after the other come, go and change.
func (r *churnRun) changes(ctx context.Context) error {
	for _, set := range []string{
		fmt.Sprintf("epoch_ms = %d", r.Epoch.Milliseconds()),
		"checkpoint_blocks = 100", // so that who joins has few blocks to catch up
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
		case time.Since(r.jailed) > jail+5*time.Second:
			return r.during(ctx, "one comes back", r.comeBack)
		}
		steps = append([]step{join}, round...)
	}
}

// during measures what happens while something changes.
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

// quiet lets three epochs pass, and the first checkpoint, from which others can join.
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

// arrive says that the key in a home is ready, and waits until it has signed and has the power of
// the others. Between the election and that, the node may have to be changed.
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
	count := len(r.turn) + 2
	if r.jailed.IsZero() {
		count++ // the one that is to be silent
	}
	return r.net.Until(ctx, fmt.Sprint(count, " validators have the same power"), equal(count))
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

// next takes the validator whose turn it is to change.
func (r *churnRun) next() (i int, address string, err error) {
	i, r.turn = r.turn[0], r.turn[1:]
	address, err = Address(r.net.Nodes[i].Home)
	return i, address, err
}

// leave takes a validator out, and its node once it has no power.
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

// gone waits until a validator has left, and the blocks that it still has to sign are there.
func (r *churnRun) gone(ctx context.Context, address string) error {
	err := r.net.Until(ctx, address+" has left", func(all map[string]validator) bool {
		return all[address].State == members.Gone
	})
	if err != nil {
		return err
	}
	return r.net.Pass(ctx, 3)
}

// replace gives a node another validator key: the new one is elected with the epoch in which the
// old one goes.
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

// jail stops a validator until the others have jailed it. They would not with the first validators
// alone: the network could bear fewer failures without it.
func (r *churnRun) jail(ctx context.Context) error {
	address, err := Address(r.net.Nodes[r.silent].Home)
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

// comeBack lets the validator that was jailed validate again.
func (r *churnRun) comeBack(ctx context.Context) error {
	r.turn = append(r.turn, r.silent)
	return r.arrive(ctx, "one that was jailed", r.silent, r.net.Nodes[r.silent].Home, nil)
}
