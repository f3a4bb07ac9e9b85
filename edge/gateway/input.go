package gateway

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"weir/client"
	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/spool"
)

// input is a source with all its flows.
type input struct {
	g        *Gateway
	settings *settings.Source
	rule     frame.Rule
	number   func(body []byte) []byte // of a message, nil if they have none
	source   *source.Opened
	reads    []reading    // of a source that can be read again
	spool    *spool.Spool // nil for those
	record   *spool.Spool // of all bytes of a line, nil unless asked for
	aside    *file
	broken   error // why the source cannot run
	follows  bool  // the source writes itself; known once it was looked at

	mu    sync.Mutex
	flows []*flow
	gaps  map[gapsKey]*gaps
}

// reading is a source that can be read again: each relation reads for itself.
type reading struct {
	to     string
	source *source.Opened
}

// newInput checks a source.
func (g *Gateway) newInput(s *settings.Source) (*input, error) {
	in := &input{g: g, settings: s, gaps: map[gapsKey]*gaps{}}
	if _, _, err := kind(g.Sources, g.Larger, s.From); err != nil {
		return nil, err
	}
	var err error
	if in.rule, err = frame.Parse(s.Frame); err == nil && s.ID != "" {
		in.number, err = finder(s, in.rule)
	}
	return in, err
}

func (in *input) log(format string, args ...any) {
	in.g.Log("%s: %s", in.settings.Name, fmt.Sprintf(format, args...))
}

// folder is that of a spool. A source of a command line may go elsewhere with the next command,
// which must not find there what was meant for other relations.
func (in *input) folder(name string) string {
	dir := in.g.Settings.Spool.Dir
	if dir == "" {
		dir = filepath.Join(in.g.Home, settings.DefaultSpool)
	}
	if !in.g.Patient && len(in.settings.To) > 0 {
		name += "." + url.PathEscape(strings.Join(in.settings.To, ","))
	}
	return filepath.Join(dir, name)
}

// waits says what a command leaves in the spool that the network has refused: who does not know it
// would send it twice. It is empty if nothing waits.
func (in *input) waits() string {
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
	return fmt.Sprintf("%s in %s: when this is mended, the same command sends what waits there "+
		"before anything else, so do not give it the same input again. To drop it, delete the folder",
		records(most, "waits", "wait"), in.folder(in.settings.Name))
}

// wait is how long a row waits for others. Where 0 means a usual time, the least one stands for it.
func (in *input) wait() time.Duration { return max(1, time.Duration(*in.settings.Wait)) }

// newSpool opens a spool for what comes once. off says that it has to note the time in which the
// gateway was off.
func (in *input) newSpool(name string, repeats, off bool) (*spool.Spool, error) {
	return spool.Open(spool.Options{
		Dir: in.folder(name), Clock: in.g.clock, Room: in.g.room, Repeats: repeats, Off: off,
		Remember: in.settings.ID != "", Log: in.log, Wait: in.wait(),
	})
}

// open opens the source, its spools and the way to each relation.
func (in *input) open(ctx context.Context) (err error) {
	s := in.settings
	if in.aside, err = openDeadLetter(filepath.Join(in.g.Home, "aside"), s.Name); err != nil {
		return err
	}
	env := source.Env{Log: in.log, Dir: in.folder(s.Name + ".kept")}
	if s.Record != "" {
		if in.record, err = in.newSpool(s.Name+".record", false, len(s.To) == 0); err != nil {
			return err
		}
		env.Record = in.record
		if err := in.add(s.Record, "", in.record, trafficShape(s.Name)); err != nil {
			return err
		}
	}
	open, at, err := kind(in.g.Sources, in.g.Larger, s.From)
	if err != nil {
		return err
	}
	if in.source, err = open(ctx, s, at, env); err != nil {
		return err
	}
	if err := checkFollower(s, in.source.Follow != nil); err != nil {
		return err
	}
	if in.source.Follow != nil {
		return in.addFollower()
	}
	if in.source.Receive != nil && len(s.To) > 0 {
		if in.spool, err = in.newSpool(s.Name, in.source.Repeats, !in.source.Repeats); err != nil {
			return err
		}
	}
	for i, to := range s.To {
		if in.spool != nil {
			if err := in.add(to, "", in.spool, in.rows("")); err != nil {
				return err
			}
			continue
		}
		r := reading{to, in.source}
		if i > 0 {
			if r.source, err = open(ctx, s, at, env); err != nil {
				return err
			}
		}
		in.reads = append(in.reads, r)
	}
	return nil
}

// find adds the flows of a source that can be read again.
func (in *input) find(ctx context.Context, r reading) (flows []*flow, err error) {
	parts := r.source.Parts
	if r.source.Find != nil {
		if parts, err = r.source.Find(ctx); err != nil {
			return nil, err
		}
	}
	for _, p := range parts {
		f, err := in.newFlow(r.to, p.Name, p.Reader, in.rows(p.Name))
		if err != nil {
			return nil, err
		}
		flows = append(flows, f)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.flows = append(in.flows, flows...)
	return flows, nil
}

// rows makes rows of the records of a part.
func (in *input) rows(part string) shaper {
	return func(schema *client.Schema) (ingest.Shape, error) {
		return decode.New(in.rule, in.settings, part, schema)
	}
}

// run receives, and brings what was received to the relations, until both have come to an end.
func (in *input) run(ctx context.Context) error {
	if in.broken != nil {
		return in.fail(in.broken)
	}
	var running sync.WaitGroup
	var failed failures
	for _, f := range in.flows {
		running.Go(func() { failed.add(f.run(ctx)) })
	}
	for _, r := range in.reads {
		running.Go(func() {
			flows, err := in.find(ctx, r)
			if err != nil && ctx.Err() == nil {
				failed.add(in.fail(err))
			}
			for _, f := range flows {
				running.Go(func() { failed.add(f.run(ctx)) })
			}
		})
	}
	if in.source.Receive != nil {
		failed.add(in.receive(ctx))
	}
	running.Wait()
	return failed.err
}

// failures joins the errors of several goroutines.
type failures struct {
	mu  sync.Mutex
	err error
}

func (f *failures) add(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err = errors.Join(f.err, err)
}

// fail tells why a source has ended.
func (in *input) fail(err error) error {
	err = fmt.Errorf("source %q: %w", in.settings.Name, err)
	in.g.tell(err)
	return err
}

// receive fills the spool until the source ends.
func (in *input) receive(ctx context.Context) error {
	var to source.Receiver = discard{}
	if in.spool != nil {
		to = in.spool
		if in.number != nil {
			to = numbered{in.spool, in.number}
		}
	}
	err := in.receiveAgain(ctx, to)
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

// receiveAgain begins again after a failure, such as a port that another program still has. Where
// somebody waits for the outcome, the first failure is one.
func (in *input) receiveAgain(ctx context.Context, to source.Receiver) error {
	told := ""
	for wait := againFirst; ; wait = min(2*wait, againLast) {
		err := in.source.Receive(ctx, to)
		if err == nil || ctx.Err() != nil || !in.g.Patient {
			return err
		}
		if text := err.Error(); text != told {
			in.log("%s; trying again", text)
			told = text
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return nil
		}
	}
}

// discard takes the records of a line that others use, if no relation gets them.
type discard struct{}

func (discard) Add(record.Record) error { return nil }
func (discard) Sync() error             { return nil }

// close closes what was opened.
func (in *input) close() {
	opened := []*source.Opened{in.source}
	for i := 1; i < len(in.reads); i++ {
		opened = append(opened, in.reads[i].source)
	}
	for _, o := range opened {
		if o != nil && o.Close != nil {
			in.report(o.Close())
		}
	}
	for _, s := range []*spool.Spool{in.spool, in.record} {
		if s != nil {
			in.report(s.Close())
		}
	}
	if in.aside != nil {
		in.report(in.aside.Close())
	}
}

func (in *input) report(err error) {
	if err != nil {
		in.log("%v", err)
	}
}
