package demo

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/node/setup"
	"weir/testnet"
)

const (
	validators = 4
	producers  = 5
	batchRows  = 100
	// victim is the validator that is killed. One of four is less than a third.
	victim = 3
	// producerRole is the role of all producers.
	producerRole = "airports"

	readyWait   = 30 * time.Second
	catchUpWait = 60 * time.Second
)

// Proven is what a verifier found in an evidence file.
type Proven = verdict.Verdict

// Options say how to run the demo.
type Options struct {
	Out   io.Writer
	Keep  bool // leave the network up; Run also leaves `weir demo send` running
	Homes testnet.HomesFunc
	// BasePort is the first port of the first node, or 0 for any free ports.
	BasePort int
	// Verify checks evidence against the bytes of a trusted genesis file, offline.
	Verify func(evidence, genesis []byte) (*Proven, error)
}

// Run tells the whole story and returns at the first thing that is not as it should be.
func Run(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "weir-demo-")
	if err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	d := &story{Options: o, dir: filepath.Join(dir, "network"), began: time.Now()}
	defer func() {
		if err == nil && o.Keep {
			d.sayConnect(setup.OwnerRole, worstAirports, salesView)
			return
		}
		err = errors.Join(err, d.cleanUp(dir))
	}()
	steps := []step{
		{"Four organisations start a validator each", d.startNetwork},
		{"Create a stream and three views, and admit five producers", d.declare},
		{"Five producers load 20,000 signed flight records, and a validator crashes", d.loadFlights},
		{"The crashed validator catches up", d.catchUp},
		{"All validators have the same app hash", d.compareHashes},
		{"Query the views", d.readViews},
		{"Prove an answer, and verify it without a server", d.prove},
	}
	if o.Keep {
		steps = append(steps, step{"Go on sending events", d.keepSending})
	}
	return d.tell(ctx, steps)
}

// story is one run of the demo.
type story struct {
	Options
	dir    string
	began  time.Time
	net    *testnet.Network
	keys   []*client.Key // of the producers
	client *client.Client
}

func (d *story) say(format string, args ...any) { fmt.Fprintf(d.Out, format, args...) }

type step struct {
	title string
	do    func(context.Context) error
}

// tell runs each step under its heading and tells how long it took.
func (d *story) tell(ctx context.Context, steps []step) error {
	for i, s := range steps {
		d.say("\n%d. %s\n", i+1, s.title)
		start := time.Now()
		if err := s.do(ctx); err != nil {
			return fmt.Errorf("step %d (%s): %w", i+1, s.title, err)
		}
		d.say("   (%.1f s)\n", time.Since(start).Seconds())
	}
	d.say("\nDone in %.1f s.\n", time.Since(d.began).Seconds())
	return nil
}

// writer names producer p.
func writer(p int) string { return fmt.Sprintf("p%d", p) }

// startNetwork makes the network and starts its processes.
func (d *story) startNetwork(ctx context.Context) error {
	var members []setup.Member
	for p := range producers {
		k, err := client.GenerateKey(writer(p))
		if err != nil {
			return err
		}
		d.keys = append(d.keys, k)
		members = append(members, setup.Member{
			Role: producerRole, Key: k, Writers: []string{writer(p)},
		})
	}
	o := testnet.Options{ChainID: "weir-demo", Members: members, Homes: d.flightHomes}
	return d.startValidators(ctx, o, func(i int) string { return ", run by the " + organisations[i] })
}

// startValidators creates a network of four, starts it, and prints each validator with its remark.
func (d *story) startValidators(
	ctx context.Context, o testnet.Options, remark func(validator int) string,
) (err error) {
	o.Dir, o.Nodes = d.dir, validators
	if o.Ports, err = testnet.ChoosePorts(d.BasePort, validators); err != nil {
		return err
	}
	if d.net, err = testnet.Create(o); err != nil {
		return err
	}
	if d.client, err = client.New(d.net.URLs()...); err != nil {
		return err
	}
	for i := range d.net.Nodes {
		if err := d.net.Start(i, !d.Keep); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readyWait)
	defer cancel()
	for i, n := range d.net.Nodes {
		st, err := d.net.WaitFor(ctx, i, func(st *api.Status) bool {
			return !st.CatchingUp && st.Height > 0
		})
		if err != nil {
			return err
		}
		d.say("   validator %d: process %d, block %d, key %.16s%s\n", i, n.PID, st.Height,
			st.Validator, remark(i))
	}
	return nil
}

// reach waits until all validators have committed a block.
func (d *story) reach(ctx context.Context, height int64) error {
	for i := range d.net.Nodes {
		_, err := d.net.WaitFor(ctx, i, func(st *api.Status) bool { return st.Height >= height })
		if err != nil {
			return err
		}
	}
	return nil
}

// cleanUp stops what was started and removes what was written.
func (d *story) cleanUp(dir string) error {
	var err error
	if d.client != nil {
		d.client.Close()
	}
	if d.net != nil {
		err = d.net.Down()
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// sayConnect tells how to go on with a network that was kept. The address of the wall includes
// the genesis hash, so that the page can verify the view without trusting the node.
func (d *story) sayConnect(role, question, view string) {
	n := d.net.Nodes[0]
	wall := n.HTTP() + "/#/wall/" + view
	if genesis, err := os.ReadFile(d.net.Genesis()); err == nil { // otherwise the page asks for it
		wall += fmt.Sprintf("?trust=%x", sha256.Sum256(genesis))
	}
	d.say("\nThe network is running. See it in a browser:\n  %s\n"+
		"Watch the wall:\n  %s\nThe keys with which you can write and vote there:\n  %s\nOr try:\n"+
		"  psql -h 127.0.0.1 -p %d -U %s weir\n"+
		"  weir sql --home %s --node %s -c \"%s\"\n"+
		"  weir testnet status --dir %s\n"+
		"  weir testnet down --dir %s --remove\n",
		n.HTTP(), wall, filepath.Join(d.dir, "keys"), n.Ports.PG,
		role, d.dir, n.HTTP(), question, d.dir, d.dir)
}
