package gateway

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"weir/client"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/source"
	"weir/edge/spool"
)

// Config is what a gateway runs, and with what.
type Config struct {
	Settings *settings.Settings
	Home     string // has the folders keys, spool and aside
	Sources  map[string]source.Open
	Sinks    map[string]sink.Open
	Connect  func(settings.Network) (*client.Client, error)
	// Larger names a program that has more kinds, empty if none has.
	Larger string
	// LoadKey finds the keys of networks that name no folder for them.
	LoadKey func(name string) (*client.Key, error)
	// Patient goes on after the network has refused something, since its owner may mend that. Else
	// the first refusal ends the gateway.
	Patient bool
	Log     func(format string, args ...any)
}

// Gateway runs sources and sinks.
type Gateway struct {
	Config
	clock   *spool.Clock
	ready   chan struct{} // closed when rows need not wait for the clock any longer
	room    *spool.Room
	clients map[string]*client.Client
	inputs  []*input
	outputs []*output
	began   time.Time
	opened  chan struct{} // closed when the sources are open, or why not is known
}

// segments is how many files each spool should have room for: one can only be deleted whole.
const segments = 8

// leastSegment is how small a file of a spool may be.
const leastSegment = 256 << 10

// New checks what is to be run, as far as that can be done without opening anything.
func New(cfg Config) (*Gateway, error) {
	g := &Gateway{
		Config: cfg, ready: make(chan struct{}), opened: make(chan struct{}),
		clients: map[string]*client.Client{},
		room:    &spool.Room{Max: int64(cfg.Settings.Spool.Max), Segment: spool.DefaultSegment},
	}
	each := g.room.Max / int64(segments*max(1, len(cfg.Settings.Source)))
	g.room.Segment = max(leastSegment, min(spool.DefaultSegment, each))
	if least := 2 * leastSegment * int64(len(cfg.Settings.Source)); g.room.Max < least {
		return nil, fmt.Errorf("spool max = %q is too little for %d sources: they need %s",
			cfg.Settings.Spool.Max, len(cfg.Settings.Source), settings.Size(least))
	}
	for i := range cfg.Settings.Source {
		in, err := g.newInput(&cfg.Settings.Source[i])
		if err != nil {
			return nil, fmt.Errorf("source %q: %w", cfg.Settings.Source[i].Name, err)
		}
		g.inputs = append(g.inputs, in)
	}
	for i := range cfg.Settings.Sink {
		out, err := g.newOutput(&cfg.Settings.Sink[i])
		if err != nil {
			return nil, fmt.Errorf("sink %q: %w", cfg.Settings.Sink[i].Name, err)
		}
		g.outputs = append(g.outputs, out)
	}
	return g, nil
}

// kind finds what opens an address.
func kind[T any](
	kinds map[string]T, larger, text string,
) (open T, at settings.Address, err error) {
	at, err = settings.Parse(text)
	if err != nil {
		return open, at, err
	}
	open, ok := kinds[at.Kind]
	if ok {
		return open, at, nil
	}
	there := "there are none"
	if len(kinds) > 0 {
		there = "there are " + strings.Join(slices.Sorted(maps.Keys(kinds)), ", ")
	}
	if larger != "" {
		there += "; the program " + larger + " has more"
	}
	return open, at, fmt.Errorf("%q is no kind of address here: %s", at.Kind, there)
}

// client returns that of a network.
func (g *Gateway) client(network string) (*client.Client, error) {
	if c := g.clients[network]; c != nil {
		return c, nil
	}
	c, err := g.Connect(g.Settings.Network[network])
	if err != nil {
		return nil, fmt.Errorf("network %q: %w", network, err)
	}
	g.clients[network] = c
	return c, nil
}

// Run runs until all sources have ended and all that they gave is in the networks, or ctx ends. Its
// error is that of what had to stop.
func (g *Gateway) Run(ctx context.Context) (err error) {
	g.began = time.Now()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if g.clock, err = spool.OpenClock(filepath.Join(g.Home, "clock.json")); err != nil {
		return err
	}
	for network := range g.Settings.Network {
		if _, err := g.client(network); err != nil {
			return err
		}
	}
	defer func() {
		for _, c := range g.clients {
			c.Close()
		}
	}()
	for _, in := range g.inputs {
		defer in.close()
		err := in.open(ctx)
		if err != nil && (!g.Patient || !final(err)) {
			return fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
		in.broken = err // others go on
	}
	close(g.opened)
	if err := g.check(ctx); err != nil {
		return err
	}
	told, err := g.serveStatus()
	if err != nil {
		return err
	}
	defer told()
	var clocks, running sync.WaitGroup
	clocks.Go(func() { g.keepTime(ctx) })
	var failed failures
	for _, in := range g.inputs {
		running.Go(func() {
			err := in.run(ctx)
			if err != nil && !g.Patient {
				cancel()
			}
			failed.add(err)
		})
	}
	for _, out := range g.outputs {
		running.Go(func() { failed.add(out.run(ctx)) })
	}
	running.Wait()
	cancel()
	clocks.Wait()
	if failed.err != nil && !g.Patient {
		for _, in := range g.inputs {
			if waits := in.waits(); waits != "" {
				return fmt.Errorf("%w. %s", failed.err, waits)
			}
		}
	}
	return failed.err
}

// check looks for the relations before anything is received, unless somebody may still make them.
// Else a pipe would stand in the spool for a relation with a typing error, and be sent to the right
// one together with its repetition.
func (g *Gateway) check(ctx context.Context) error {
	if g.Patient {
		return nil
	}
	for _, in := range g.inputs {
		for _, f := range in.flows {
			if err := f.check(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// tell logs why something has ended while others go on. The error of an impatient gateway is that
// of Run.
func (g *Gateway) tell(err error) {
	if g.Patient {
		g.Log("%v", err)
	}
}
