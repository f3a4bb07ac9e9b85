package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"weir/client"
	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/spool"
	"weir/internal/atomicfile"
	"weir/internal/backoff"
)

// input is a configured source with its spools and flows.
type input struct {
	g           *Gateway
	settings    *settings.Source
	rule        frame.Rule
	extractID   func(body []byte) []byte // nil if the source has no id setting
	source      *source.Instance
	replays     []*replay    // only for replayable sources
	spool       *spool.Spool // nil for replayable sources
	record      *spool.Spool // traffic of a serial line; nil unless it is recorded
	deadLetters *deadLetterFile
	broken      error // why the source cannot run
	replicates  bool  // the source replicates tables; set by openDryRun

	mu    sync.Mutex
	flows []*flow
	gaps  map[gapsKey]*gapWriter
}

// replay is an instance of a replayable source. Each target relation has its own, so that they
// advance independently.
type replay struct {
	to     string
	source *source.Instance
	// These are guarded by input.mu.
	found  bool
	failed error // why the partitions could not be found
}

// problem returns why the source cannot read at the moment, or "".
func (r *replay) problem() string {
	if r.source.Problem == nil {
		return ""
	}
	return r.source.Problem()
}

// newInput validates the settings of a source.
func (g *Gateway) newInput(s *settings.Source) (*input, error) {
	in := &input{
		g: g, settings: s, gaps: map[gapsKey]*gapWriter{},
		deadLetters: newDeadLetterFile(filepath.Join(g.Home, "aside"), s.Name),
	}
	if _, _, err := lookupKind(g.Sources, g.FullBinary, s.From); err != nil {
		return nil, err
	}
	if s.Route != nil {
		if err := in.routing().Check(); err != nil {
			return nil, fmt.Errorf("route: %w (the parts are the networks in to)", err)
		}
	}
	var err error
	if in.rule, err = frame.Parse(s.Frame); err == nil && s.ID != "" {
		in.extractID, err = idExtractor(s, in.rule)
	}
	return in, err
}

func (in *input) log(format string, args ...any) {
	in.g.Log("%s: %s", in.settings.Name, fmt.Sprintf(format, args...))
}

// spoolDir returns the directory of a spool. For a source given on the command line, the name
// includes the targets and their database, so that a later command with others does not pick up its
// records.
func (in *input) spoolDir(name string) string {
	dir := cmp.Or(in.g.Settings.Spool.Dir, filepath.Join(in.g.Home, settings.DefaultSpool))
	if !in.g.Retry && len(in.settings.To) > 0 {
		name += "." + url.PathEscape(strings.Join(in.settings.To, ","))
	}
	if databases := strings.Join(in.g.Settings.Databases(), ""); !in.g.Retry && databases != "" {
		name += "@" + databases
	}
	return filepath.Join(dir, name)
}

// databasesFile lists the databases for which a spool has its records, unless those are all shared.
const databasesFile = "databases"

// claimSpool refuses a spool that a configuration for other databases has left, since its records
// would be disclosed to the members of these.
func (in *input) claimSpool(dir string) error {
	name, now := filepath.Join(dir, databasesFile), in.g.Settings.Databases()
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) && strings.Join(now, "") == "" {
		return nil
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	before := strings.Split(string(text), ",")
	kept := func(database string) bool { return slices.Contains(now, database) }
	if left, _ := os.ReadDir(dir); len(left) > 0 && !slices.ContainsFunc(before, kept) {
		return fmt.Errorf("the spool %s belongs to %s: give the source another name, or delete the "+
			"directory with the records that wait there", dir, client.DescribeDatabase(before[0]))
	}
	if err := os.MkdirAll(dir, 0o700); err != nil || slices.Equal(before, now) {
		return err
	}
	return atomicfile.Write(name, []byte(strings.Join(now, ",")))
}

// backlogHint describes the records that a failed command leaves in the spool. A user who is
// unaware of them would send the input twice. It returns "" if there are none.
func (in *input) backlogHint() string {
	if in.spool == nil {
		return ""
	}
	most := int64(0)
	for _, f := range in.flows {
		most = max(most, f.spooled.Backlog())
	}
	if most == 0 {
		return ""
	}
	return fmt.Sprintf("%s in %s: once the cause is fixed, the same command submits the spooled "+
		"records first, so do not give it the same input again. To discard them, delete the directory",
		records(most, "waits", "wait"), in.spoolDir(in.settings.Name))
}

// wait returns how long rows are collected into a batch. It returns 1 ns for a setting of zero,
// because its callers pass it to code that treats zero as the default.
func (in *input) wait() time.Duration { return max(1, time.Duration(*in.settings.Wait)) }

// newSpool opens a spool for input that cannot be replayed. If recordDowntime is set, the spool
// records a gap for the time during which the gateway was not running.
func (in *input) newSpool(name string, redelivers, recordDowntime bool) (*spool.Spool, error) {
	o := spool.Options{
		Dir: in.spoolDir(name), Clock: in.g.clock, Capacity: in.g.capacity, Redelivers: redelivers,
		RecordDowntime: recordDowntime, Log: in.log, Wait: in.wait(),
	}
	if name == in.settings.Name { // recorded traffic has no IDs
		o.ID = in.extractID
	}
	if err := in.claimSpool(o.Dir); err != nil {
		return nil, err
	}
	return spool.Open(o)
}

// open opens the source and its spools, and prepares the flows to its relations.
func (in *input) open(ctx context.Context) (err error) {
	s := in.settings
	env := source.Env{Log: in.log, Dir: in.spoolDir(s.Name + ".kept")}
	if s.Record != "" {
		if in.record, err = in.newSpool(s.Name+".record", false, len(s.To) == 0); err != nil {
			return err
		}
		env.Record = in.record
		if err := in.addSpoolFlow(s.Record, "", in.record, trafficDecoder(s.Name)); err != nil {
			return err
		}
	}
	open, at, err := lookupKind(in.g.Sources, in.g.FullBinary, s.From)
	if err != nil {
		return err
	}
	if in.source, err = open(ctx, s, at, env); err != nil {
		return err
	}
	if err := checkReplicationSettings(s, in.source.Replicate != nil); err != nil {
		return err
	}
	if needs := in.needs(in.source); needs != nil {
		return fmt.Errorf("it needs %s", strings.Join(needs, "; and "))
	}
	if in.source.Replicate != nil {
		return in.addReplicationFlow()
	}
	if in.source.Receive != nil && len(s.To) > 0 {
		if in.spool, err = in.newSpool(s.Name, in.source.Redelivers, !in.source.Redelivers); err != nil {
			return err
		}
	}
	for i, to := range s.To {
		if in.spool != nil {
			if err := in.addSpoolFlow(to, "", in.spool, in.decoderFor("")); err != nil {
				return err
			}
			continue
		}
		r := &replay{to: to, source: in.source}
		if i > 0 {
			if r.source, err = open(ctx, s, at, env); err != nil {
				return err
			}
		}
		in.replays = append(in.replays, r)
	}
	return nil
}

// find discovers the partitions of a replayable source, and adds a flow for each.
func (in *input) find(ctx context.Context, r *replay) (flows []*flow, err error) {
	defer func() {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.flows, r.found, r.failed = append(in.flows, flows...), err == nil, err
	}()
	parts, err := findPartitions(ctx, r.source)
	if err != nil {
		return nil, err
	}
	origins := &ingest.KeyOrigins{Accept: r.source.Lossy}
	for _, p := range parts {
		f, err := in.newFlow(r.to, p.Name, p.Reader, in.decoderFor(p.Name))
		if err != nil {
			return nil, err
		}
		if len(parts) > 1 {
			f.origins = origins
		}
		flows = append(flows, f)
	}
	return flows, nil
}

// decoderFor returns the decoder factory for the records of a partition.
func (in *input) decoderFor(part string) decoderFactory {
	return func(schema *client.Schema) (ingest.Decoder, error) {
		d, err := decode.New(in.rule, in.settings, part, schema)
		if err != nil {
			return nil, err
		}
		return d, in.checkRouteColumn(schema)
	}
}

// run runs the source's receiver and flows until all of them have ended.
func (in *input) run(ctx context.Context) error {
	if in.broken != nil {
		return in.fail(in.broken)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var running sync.WaitGroup
	var failed errorList
	var received atomic.Bool
	runFlow := func(f *flow) {
		err := f.run(ctx)
		switch failed.add(err); {
		case err == nil || in.g.Retry:
		case f.spooled == nil:
			cancel()
		case !received.Load(): // ending now would lose the rest of a pipe
			in.log("%v. Further input only goes to the spool", f.currentState())
		}
	}
	for _, f := range in.flows {
		running.Go(func() { runFlow(f) })
	}
	for _, r := range in.replays {
		running.Go(func() {
			flows, err := in.find(ctx, r)
			if err != nil && ctx.Err() == nil {
				failed.add(in.fail(err))
			}
			for _, f := range flows {
				running.Go(func() { runFlow(f) })
			}
		})
	}
	if in.source.Receive != nil {
		failed.add(in.receive(ctx))
		received.Store(true)
	}
	running.Wait()
	return failed.err
}

// errorList joins the errors of several goroutines.
type errorList struct {
	mu  sync.Mutex
	err error
}

func (f *errorList) add(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err = errors.Join(f.err, err)
}

// fail adds the source's name to the error that stopped it, logs the result and returns it.
func (in *input) fail(err error) error {
	err = fmt.Errorf("source %q: %w", in.settings.Name, err)
	in.g.logFailure(err)
	return err
}

// receive fills the spool until the source ends.
func (in *input) receive(ctx context.Context) error {
	var to source.Receiver = discard{}
	if in.spool != nil {
		to = in.spool
	}
	err := in.receiveWithRetry(ctx, to)
	for _, s := range []*spool.Spool{in.spool, in.record} {
		if s != nil {
			err = errors.Join(err, s.End())
		}
	}
	if err == nil || ctx.Err() != nil {
		return nil
	}
	return in.fail(err)
}

// receiveWithRetry runs the source's receiver, and restarts it with backoff after a failure such as
// a port that is still in use. Without Config.Retry, it returns the first error.
func (in *input) receiveWithRetry(ctx context.Context, to source.Receiver) error {
	logged := ""
	for wait := backoff.Between(minBackoff, maxBackoff); ; {
		err := in.source.Receive(ctx, to)
		if err == nil || ctx.Err() != nil || !in.g.Retry {
			return err
		}
		if text := err.Error(); text != logged {
			in.log("%s; trying again", text)
			logged = text
		}
		if wait.Wait(ctx) != nil {
			return nil
		}
	}
}

// discard is a receiver that drops all records. It is used when no relation receives them, as for a
// serial line that is only shared.
type discard struct{}

func (discard) Add(record.Record) error { return nil }
func (discard) Sync() error             { return nil }

// close releases everything that open acquired.
func (in *input) close() {
	in.closeSource(in.source)
	for i := 1; i < len(in.replays); i++ {
		in.closeSource(in.replays[i].source)
	}
	for _, s := range []*spool.Spool{in.spool, in.record} {
		if s != nil {
			in.logError(s.Close())
		}
	}
	in.logError(in.deadLetters.Close())
}

func (in *input) logError(err error) {
	if err != nil {
		in.log("%v", err)
	}
}

func (in *input) closeSource(o *source.Instance) {
	if o != nil && o.Close != nil {
		in.logError(o.Close())
	}
}

func findPartitions(ctx context.Context, o *source.Instance) ([]source.Partition, error) {
	if o.Find == nil {
		return o.Partitions, nil
	}
	return o.Find(ctx)
}
