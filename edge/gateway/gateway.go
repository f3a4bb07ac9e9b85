package gateway

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"weir/client"
	"weir/client/keys"
	"weir/edge/ingest"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/source"
	"weir/edge/spool"
)

// Config holds the settings and dependencies of a Gateway.
type Config struct {
	Settings *settings.Settings
	Home     string // contains the directories keys, spool and aside
	Sources  map[string]source.Open
	Sinks    map[string]sink.Open
	Connect  func(settings.Network) (*client.Client, error)
	// FullBinary names a program that supports more kinds of sources and sinks, for use in error
	// messages. It is empty if there is none.
	FullBinary string
	// LoadKey loads a key for a network that does not specify a key directory.
	LoadKey func(name string) (*client.Key, error)
	// Retry makes the gateway retry after the network rejects a request, since an administrator may
	// fix the cause. If it is false, the first rejection stops the gateway.
	Retry bool
	Log   func(format string, args ...any)
}

// Gateway runs sources and sinks.
type Gateway struct {
	Config
	clock      *spool.Clock
	clockReady chan struct{} // closed once rows no longer have to wait for a correct clock
	capacity   *spool.Capacity
	clients    map[string]*client.Client
	keys       keys.Cache // by directory and name
	inputs     []*input
	outputs    []*output
	began      time.Time
	opened     chan struct{} // closed once each source is open or marked as broken
}

// segmentsPerSpool is the number of segment files that each spool should have space for. Space can
// be freed only a segment at a time.
const segmentsPerSpool = 8

// minSegmentSize is the lower bound for the size limit of a spool segment.
const minSegmentSize = 256 << 10

// New validates the configuration as far as possible without opening anything, and returns a
// Gateway for it.
func New(cfg Config) (*Gateway, error) {
	g := &Gateway{
		Config: cfg, clockReady: make(chan struct{}), opened: make(chan struct{}),
		clients:  map[string]*client.Client{},
		capacity: &spool.Capacity{Max: int64(cfg.Settings.Spool.Max), Segment: spool.DefaultSegment},
	}
	each := g.capacity.Max / int64(segmentsPerSpool*max(1, len(cfg.Settings.Source)))
	g.capacity.Segment = max(minSegmentSize, min(spool.DefaultSegment, each))
	if least := 2 * minSegmentSize * int64(len(cfg.Settings.Source)); g.capacity.Max < least {
		return nil, fmt.Errorf("spool max = %q is too small for %d sources: they need %s",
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

// lookupKind parses an address, and returns the function that opens addresses of its kind.
func lookupKind[T any](
	kinds map[string]T, fullBinary, text string,
) (open T, at settings.Address, err error) {
	at, err = settings.Parse(text)
	if err != nil {
		return open, at, err
	}
	open, ok := kinds[at.Kind]
	if ok {
		return open, at, nil
	}
	available := "none is available"
	if len(kinds) > 0 {
		available = "the available kinds are " + strings.Join(slices.Sorted(maps.Keys(kinds)), ", ")
	}
	if fullBinary != "" {
		available += "; the program " + fullBinary + " supports more"
	}
	return open, at, fmt.Errorf("unknown kind of address %q: %s", at.Kind, available)
}

// client returns the client for a network, creating it on first use.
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

// Run runs until all sources have ended and all their records are committed, or until ctx is done.
// It returns the errors of the sources, flows and sinks that had to stop, and an error for each
// flow whose relation lacks records that it has read.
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
		if err != nil && (!g.Retry || !isPermanent(err)) {
			return fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
		in.broken = err // the other sources still run
	}
	close(g.opened)
	if err := g.check(ctx); err != nil {
		return err
	}
	stopStatus, err := g.serveStatus()
	if err != nil {
		return err
	}
	defer stopStatus()
	var clocks, running sync.WaitGroup
	clocks.Go(func() { g.watchClock(ctx) })
	var failed errorList
	for _, in := range g.inputs {
		running.Go(func() {
			err := in.run(ctx)
			if err != nil && !g.Retry {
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
	return g.outcome(failed.err)
}

// outcome completes the error with which the gateway ends.
func (g *Gateway) outcome(err error) error {
	for _, in := range g.inputs {
		if hint := in.backlogHint(); hint != "" && err != nil && !g.Retry {
			err = fmt.Errorf("%w. %s", err, hint)
		}
		for _, f := range in.flows {
			problems := f.rowsElsewhere()
			if in.deadLetters.Size() > 0 { // also those of a run that was killed
				problems = append(problems, in.deadLetterProblem())
			}
			if state := f.currentState(); errors.Is(state, ingest.ErrStopped) && !errors.Is(err, state) {
				problems = append(problems, state.Error())
			}
			if problems != nil {
				err = errors.Join(err, fmt.Errorf("source %q, relation %s: %s", in.settings.Name, f.to,
					strings.Join(problems, "; ")))
			}
		}
	}
	return err
}

// check verifies the target relations before any input is received. Otherwise piped input would be
// spooled for a misspelt relation, and could later be submitted along with the repeated input. The
// check is skipped with Retry, because the relations may still be created.
func (g *Gateway) check(ctx context.Context) error {
	if g.Retry {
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

// logFailure logs the error that stopped one component while the others continue. Without Retry it
// does nothing, because Run returns the error.
func (g *Gateway) logFailure(err error) {
	if g.Retry {
		g.Log("%v", err)
	}
}
