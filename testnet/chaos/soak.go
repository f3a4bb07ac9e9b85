package chaos

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"weir/testnet"
)

// SoakOptions describe a soak run.
type SoakOptions struct {
	Duration time.Duration  // of the load, including that of earlier calls
	Progress func([]Sample) // called with each sample of all nodes
}

// SoakReport is the result of a soak run.
type SoakReport struct {
	// Finished is false if the run was interrupted. The nodes then keep running, and Checks has only
	// the violations so far.
	Finished bool          `json:"finished"`
	Passed   bool          `json:"passed"`
	Duration time.Duration `json:"duration_ns"`
	Checks   []Check       `json:"checks"`
	Trends   []Trend       `json:"trends"`
	Samples  []Sample      `json:"-"`
}

// soakTables is the size of each store's table cache. A checkpoint adds about two tables, so the
// default of 1,000 would take days to fill.
const soakTables = 4

// SamplesFile is the file in a network's directory to which a soak run appends its samples.
const SamplesFile = "samples.jsonl"

// Soak puts a network under a light load with bounded state, and checks that the nodes' use of
// resources stays flat. An error means that the test could not be run.
//
// A restart would hide a leak. When ctx ends, Soak therefore leaves the nodes running, and the next
// call continues the measurement if it finds the same processes.
func Soak(ctx context.Context, net *testnet.Network, o SoakOptions) (_ *SoakReport, err error) {
	r, report := newRun(net, uint64(time.Now().UnixNano())), &SoakReport{}
	defer func() {
		if err != nil || report.Finished {
			err = errors.Join(err, net.Down())
		}
	}()
	if report.Samples, err = r.resumeSoak(ctx, o.Duration); err != nil {
		return nil, err
	}
	idle, err := r.sample()
	if err != nil {
		return nil, err
	}
	load, stop := context.WithCancel(context.Background())
	var clients sync.WaitGroup
	for i, spec := range soakClients {
		c := r.newClient(i % len(net.Nodes))
		clients.Go(func() { c.tick(load, min(time.Second, o.Duration/100), spec.workload, spec.visitor) })
	}
	alive := Check{Name: "every node keeps running"}
	err = r.monitor(ctx, o, report)
	alive.expect(err == nil, "%v", err)
	stop()
	clients.Wait()
	report.Duration, report.Finished = min(r.now(), o.Duration), ctx.Err() == nil || err != nil
	report.Checks = append(checkSoak(r.history), alive)
	if !report.Finished {
		report.Checks = slices.DeleteFunc(report.Checks, func(c Check) bool {
			return c.Violation == "" || c.Name == steadyLoad
		})
		report.Finished = len(report.Checks) > 0
		return report, nil
	}
	checks, trends := checkTrends(report.Samples, len(net.Nodes), report.Duration)
	report.Checks, report.Trends = slices.Concat(checks, report.Checks), trends
	report.Checks = append(report.Checks, r.checkIdle(idle))
	report.Passed = allPassed(report.Checks)
	return report, nil
}

// resumeSoak returns the samples so far if their nodes still run. Otherwise it starts the nodes.
func (r *run) resumeSoak(ctx context.Context, duration time.Duration) ([]Sample, error) {
	samples, err := readLines[Sample](filepath.Join(r.net.Dir, SamplesFile))
	if err != nil {
		return nil, err
	}
	if len(samples) > 0 && !slices.ContainsFunc(samples, func(s Sample) bool {
		return s.PID != r.net.Nodes[s.Node].PID
	}) && r.allRunning() {
		r.began = time.Now().Add(-samples[len(samples)-1].At)
		return samples, nil
	}
	if err := r.net.Down(); err != nil {
		return nil, err
	}
	if err := errors.Join(r.shrinkCaches(soakTables), r.enableProfiler()); err != nil {
		return nil, err
	}
	if err := r.start(ctx, false, schema+soakSchema); err != nil {
		return nil, err
	}
	// Less for a short run, which could not tell a cache from a leak anyway.
	if err := r.fillCaches(ctx, int(min(duration/(10*time.Second), 128))*mib); err != nil {
		return nil, fmt.Errorf("fill the caches: %w", err)
	}
	r.began = time.Now()
	return nil, os.WriteFile(filepath.Join(r.net.Dir, SamplesFile), nil, 0o644)
}

func (r *run) allRunning() bool {
	return !slices.ContainsFunc(r.net.Nodes, func(n *testnet.Node) bool {
		return !r.net.Running(n.Index)
	})
}

// profilerPort follows the ports of CometBFT and of emulated links.
func profilerPort(node *testnet.Node) int { return node.Ports.RPC + 2 }

// enableProfiler makes CometBFT serve Go's profiles.
func (r *run) enableProfiler() error {
	for _, node := range r.net.Nodes {
		path := filepath.Join(node.Home, "config", "config.toml")
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, bytes.Replace(text, []byte(`pprof_laddr = ""`),
				fmt.Appendf(nil, `pprof_laddr = "127.0.0.1:%d"`, profilerPort(node)), 1), 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// monitor samples the nodes until the end of the run.
func (r *run) monitor(ctx context.Context, o SoakOptions, report *SoakReport) error {
	warm := r.now() >= warmUp(o.Duration)
	for r.now() < o.Duration && sleep(ctx, min(10*time.Second, o.Duration/100)) {
		samples, err := r.sample()
		if err == nil {
			err = appendLines(filepath.Join(r.net.Dir, SamplesFile), samples...)
		}
		if err != nil {
			return err
		}
		report.Samples = append(report.Samples, samples...)
		o.Progress(samples)
		if !warm && r.now() >= warmUp(o.Duration) {
			warm = true
			r.saveProfiles("warm")
		}
	}
	r.saveProfiles("end")
	return nil
}

// saveProfiles writes profiles into each home, whose differences locate a leak. They are only an
// aid, so a failure does not end the run.
func (r *run) saveProfiles(when string) {
	for _, node := range r.net.Nodes {
		for _, kind := range []string{"heap", "goroutine"} {
			if profile, err := fetch(profilerPort(node), "/debug/pprof/"+kind); err == nil {
				_ = os.WriteFile(filepath.Join(node.Home, kind+"-"+when+".pprof"), profile, 0o644)
			}
		}
	}
}

// readLines reads a file of JSON lines, which need not exist. It removes an incomplete last line.
func readLines[T any](path string) (values []T, err error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	for line := range bytes.Lines(text) {
		var v T
		if err := json.Unmarshal(line, &v); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
		values = append(values, v)
	}
	return values, os.Truncate(path, int64(len(text)))
}

func appendLines[T any](path string, values ...T) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	for _, v := range values {
		err = errors.Join(err, json.NewEncoder(f).Encode(v))
	}
	return errors.Join(err, f.Close())
}

// Plot returns an SVG image with a chart for each resource.
func (r *SoakReport) Plot() []byte {
	var charts []chart
	for _, res := range resources {
		charts = append(charts, res.chart(r.Samples))
	}
	return drawCharts("Resources of each node under a steady load", charts,
		band{"warm-up", 0, warmUp(r.Duration)})
}
