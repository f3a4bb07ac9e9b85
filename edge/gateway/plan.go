package gateway

import (
	"context"
	"fmt"
	"slices"

	"weir/edge/source"
)

// Plan describes the sources and sinks that a gateway would run.
type Plan struct {
	Sources []PlannedSource `json:"sources"`
	Sinks   []PlannedSink   `json:"sinks,omitempty"`
}

// PlannedSource describes one source of a Plan.
type PlannedSource struct {
	Name  string `json:"name"`
	From  string `json:"from"`
	Frame string `json:"frame,omitempty"`
	// Promise is the delivery guarantee of this kind of source.
	Promise string   `json:"promise"`
	To      []string `json:"to"`
	Gaps    string   `json:"gaps,omitempty"`
	Record  string   `json:"record,omitempty"`
	Serve   []string `json:"serve,omitempty"`
	// Producers lists the producer names under which the source writes. A name that ends in -N
	// represents one producer per partition.
	Producers []string `json:"producers"`
	// Needs lists the settings without which the source does not start.
	Needs []string `json:"needs,omitempty"`
	// Formerly lists the settings that restore the defaults of release 0.3.0.
	Formerly []string `json:"formerly,omitempty"`
}

// PlannedSink describes one sink of a Plan.
type PlannedSink struct {
	Name     string   `json:"name"`
	From     string   `json:"from"`
	To       string   `json:"to"`
	Formerly []string `json:"formerly,omitempty"` // as in PlannedSource
}

// The delivery guarantees of the different kinds of sources.
const (
	promiseReplayable  = "each record once, as long as the source keeps it"
	promiseTables      = "the same rows as the database, in whole transactions"
	promiseRedelivered = "each record once from the spool on; senders keep what is refused"
	promiseOnce        = "each record once from the spool on; what the gateway misses is lost"
)

// Plan describes what Run would run. It opens no device, port or connection.
func (g *Gateway) Plan(ctx context.Context) (*Plan, error) {
	p := &Plan{}
	for _, in := range g.inputs {
		s := in.settings
		o, err := in.openDryRun(ctx)
		if err != nil {
			return nil, fmt.Errorf("source %q: %w", s.Name, err)
		}
		of := PlannedSource{
			Name: s.Name, From: s.From, Frame: s.Frame, Promise: promiseOnce, To: s.To, Gaps: s.Gaps,
			Record: s.Record, Serve: s.Serve, Producers: in.producers(o.Partitions),
			Needs: in.needs(o), Formerly: in.formerly(o),
		}
		if o.Find != nil {
			of.Producers = []string{s.Name + "-N"}
		}
		switch {
		case o.Replicate != nil:
			of.Promise = promiseTables
		case o.Receive == nil:
			of.Promise = promiseReplayable
		case o.Redelivers:
			of.Promise = promiseRedelivered
		}
		p.Sources = append(p.Sources, of)
		in.closeSource(o)
	}
	for _, s := range g.Settings.Sink {
		of := PlannedSink{Name: s.Name, From: s.From, To: s.To}
		if !s.KeepColumns {
			of.Formerly = []string{"keep_columns = true, to omit the columns that the relation gains"}
		}
		p.Sinks = append(p.Sinks, of)
	}
	return p, nil
}

// openDryRun opens the source in dry-run mode, without spools.
func (in *input) openDryRun(ctx context.Context) (*source.Instance, error) {
	open, at, err := lookupKind(in.g.Sources, in.g.FullBinary, in.settings.From)
	if err != nil {
		return nil, err
	}
	env := source.Env{Log: in.log, DryRun: true}
	if in.settings.Record != "" {
		env.Record = discard{}
	}
	o, err := open(ctx, in.settings, at, env)
	if err != nil {
		return nil, err
	}
	in.replicates = o.Replicate != nil
	return o, checkReplicationSettings(in.settings, in.replicates)
}

// producers returns the sorted producer names under which the source writes.
func (in *input) producers(parts []source.Partition) (names []string) {
	for _, p := range parts {
		names = append(names, producer(in.settings.Name, p.Name))
	}
	if len(names) == 0 {
		names = []string{in.settings.Name}
	}
	slices.Sort(names)
	return names
}

// producer returns the producer name for a partition of a source.
func producer(source, part string) string {
	if part == "" {
		return source
	}
	return source + "-" + part
}
