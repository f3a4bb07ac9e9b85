package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"weir/testnet"
)

// OverloadOptions describe an overload run.
type OverloadOptions struct {
	Duration time.Duration     // of the overload
	Patience time.Duration     // how long a producer then tries to get a request admitted
	Progress func(step string) // called at each step
}

// OverloadReport is the result of an overload run. Its rates are in rows per second.
type OverloadReport struct {
	Passed        bool           `json:"passed"`
	Checks        []Check        `json:"checks"`
	Saturation    float64        `json:"saturation"`
	Offered       float64        `json:"offered"`
	Acknowledged  float64        `json:"acknowledged"` // during the overload
	Outcomes      map[string]int `json:"outcomes"`     // of its requests
	PeakResident  float64        `json:"peak_resident_bytes"`
	LongestGap    time.Duration  `json:"longest_gap_ns"` // without a block at a node
	LatencyBefore time.Duration  `json:"latency_before_ns"`
	LatencyAfter  time.Duration  `json:"latency_after_ns"`
	Recovery      time.Duration  `json:"recovery_ns"` // until the latency was normal again

	SaturationAfter float64 `json:"saturation_after"` // measured again after the recovery

	overload band
	samples  []Sample
	rates    chart
}

const (
	overloadFactor = 3
	// MemoryLimit bounds the resident memory of a node with small caches under any overload.
	MemoryLimit = 2048 * mib
	// GapLimit is the time without a block after which the alert WeirStands fires.
	GapLimit = 30 * time.Second
)

// Overload starts a new network, finds the load that saturates it, offers it three times as much,
// and stops it. An error means that the test could not be run.
func Overload(ctx context.Context, net *testnet.Network, o OverloadOptions) (
	_ *OverloadReport, err error,
) {
	r, report := newRun(net, 0), &OverloadReport{}
	defer func() { err = errors.Join(err, net.Down()) }()
	if err := r.shrinkCaches(0); err != nil {
		return nil, err
	}
	if err := r.start(ctx, true, schema+overloadSchema); err != nil {
		return nil, err
	}
	if report.LatencyBefore, err = r.latency(ctx); err != nil {
		return nil, err
	}
	idle, err := r.sample()
	if err != nil {
		return nil, err
	}
	alive := Check{Name: "every node keeps running"}
	watch, stop := context.WithCancel(ctx)
	var sampler sync.WaitGroup
	sampler.Go(func() {
		for alive.Violation == "" && sleep(watch, 250*time.Millisecond) {
			samples, err := r.sample()
			alive.expect(err == nil, "%v", err)
			report.samples = append(report.samples, samples...)
		}
	})
	f := &flood{run: r, ctx: ctx}
	exceeded, err := f.measure(o, report)
	recovered := r.checkLatency(ctx, 4*o.Duration, report)
	if err == nil { // the stores have grown, and the machine's speed may have changed
		report.SaturationAfter, err = f.throughput(o, f.saturating, o.Duration/3, report.Saturation)
	}
	ended := r.checkIdle(idle)
	stop()
	if sampler.Wait(); ctx.Err() != nil || err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	report.Checks = slices.Concat(
		[]Check{exceeded, report.checkOutcomes(r.history), r.checkStored(ctx)},
		report.checkSamples(), []Check{recovered, ended, alive})
	report.Passed, report.rates = allPassed(report.Checks), r.rateChart()
	return report, nil
}

// measure finds the saturating rate, and then offers the overload.
func (f *flood) measure(o OverloadOptions, report *OverloadReport) (exceeded Check, err error) {
	if f.prepared, err = newRequests(f.ctx, f.net); err != nil {
		return exceeded, err
	}
	if report.Saturation, err = f.saturate(o); err != nil {
		return exceeded, err
	}
	return f.overload(o, report)
}

// saturate doubles the number of producers until that no longer raises the throughput by a tenth.
// It returns the throughput that the best number sustains, which is lower than in a short burst,
// since the stores begin to compact.
func (f *flood) saturate(o OverloadOptions) (sustained float64, err error) {
	best := 0.0
	for producers, growing := 16, true; growing && producers <= 512; producers *= 2 {
		rate, err := f.throughput(o, producers, o.Duration/15, best)
		if err != nil {
			return 0, err
		}
		if growing = rate > 1.1*best; rate >= best {
			best, f.saturating = rate, producers
		}
	}
	return f.throughput(o, f.saturating, o.Duration/3, best)
}

// throughput returns the rate of producers that wait for their answers, given an estimate of it.
func (f *flood) throughput(o OverloadOptions, producers int, d time.Duration, estimate float64) (
	float64, error,
) {
	enough := max(2*estimate/requestRows, 200)*d.Seconds() + float64(producers)
	if err := f.prepare(enough, requestTimeout); err != nil {
		return 0, err
	}
	start := f.now()
	f.closedLoop(producers, d)
	_, rate := f.rates(start, f.now())
	f.drain()
	o.Progress(fmt.Sprintf("%d producers for %v: %.0f rows per second", producers,
		d.Round(100*time.Millisecond), rate))
	return rate, nil
}

// overload offers the load. If the network takes half of it, the machine has become faster since
// the saturating rate was measured, and the overload is repeated with the new rate.
func (f *flood) overload(o OverloadOptions, report *OverloadReport) (Check, error) {
	const attempts = 4
	for attempt := 1; ; attempt++ {
		o.Progress(fmt.Sprintf("offering %.0f rows per second for %v", overloadFactor*report.Saturation,
			o.Duration))
		rate := overloadFactor * max(report.Saturation/requestRows, 1)
		if err := f.prepare(rate*o.Duration.Seconds()+1, o.Patience); err != nil {
			return Check{}, err
		}
		start := f.now()
		f.openLoop(rate, o.Duration)
		report.overload = band{"overload", start, max(f.now(), start+o.Duration)}
		o.Progress("waiting for the answers")
		f.drain()
		report.Offered, report.Acknowledged = f.rates(start, report.overload.to)
		c := Check{Name: "the load is more than twice what the network takes"}
		c.expect(report.Offered > 2*report.Acknowledged, "it took %.0f of %.0f rows per second",
			report.Acknowledged, report.Offered)
		if c.Passed() || attempt == attempts || f.ctx.Err() != nil {
			return c, nil
		}
		report.Saturation = report.Acknowledged
	}
}

// latency returns the median latency of single writes, at each node in turn.
func (r *run) latency(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, RecoveryLimit)
	defer cancel()
	var took []time.Duration
	for i := range 3 * len(r.net.Nodes) {
		start := r.now()
		if err := r.exec(ctx, i%len(r.net.Nodes), "INSERT INTO events VALUES (0)"); err != nil {
			return 0, err
		}
		took = append(took, r.now()-start)
	}
	return median(took), nil
}

// checkLatency measures the latency again until it is normal, or its patience ends.
func (r *run) checkLatency(
	ctx context.Context, patience time.Duration, report *OverloadReport,
) Check {
	for end := r.now() + patience; ; {
		c := Check{Name: "the latency of writes returns to at most twice its earlier value"}
		var err error
		report.Recovery = r.now() - report.overload.to
		report.LatencyAfter, err = r.latency(ctx)
		c.expect(err == nil, "%v", err)
		c.expect(report.LatencyAfter <= 2*report.LatencyBefore, "it was %v, and is now %v",
			report.LatencyBefore, report.LatencyAfter)
		if c.Passed() || r.now() > end || !sleep(ctx, 100*time.Millisecond) {
			return c
		}
	}
}

var sqlState = regexp.MustCompile(`\(SQLSTATE (\w+)\)`)

// backPressure has the errors that tell a client what to do under overload.
var backPressure = map[string]string{
	"53000": "told to retry later (53000)",
	"53300": "refused, too many sessions (53300)",
	"57014": "not accepted in time, and told to retry later (57014)",
}

// unknownOutcome is the SQLSTATE of a write that may still be applied. Overload must not cause it.
const unknownOutcome = "08007"

func (r *OverloadReport) checkOutcomes(history []Operation) Check {
	c := Check{Name: "producers wait, or get an error that says when to retry"}
	r.Outcomes = map[string]int{}
	for _, op := range history {
		outcome := "acknowledged"
		if code := sqlState.FindStringSubmatch(op.Error); code != nil {
			outcome = backPressure[code[1]]
		} else if strings.Contains(op.Error, notSent) {
			outcome = notSent
		} else if op.Outcome != OK {
			outcome = ""
		}
		if c.expect(outcome != "", "%s", op.Error); op.Outcome == Unknown && outcome == "" {
			outcome = "outcome unknown"
		}
		outcome = cmp.Or(outcome, "failed in another way")
		if op.Start >= r.overload.from && op.Start <= r.overload.to {
			r.Outcomes[outcome]++
		}
	}
	return c
}

func (r *run) checkStored(ctx context.Context) Check {
	ctx, cancel := context.WithTimeout(ctx, RecoveryLimit)
	defer cancel()
	c := Check{Name: storedOnce}
	for node := range r.net.Nodes {
		ids, err := r.storedRequests(ctx, node)
		if err != nil {
			c.expect(false, "node %d: %v", node, err)
		}
		checkOnce(&c, r.history, ids)
	}
	return c
}

func (r *OverloadReport) checkSamples() []Check {
	memory := Check{Name: fmt.Sprintf("the memory of each node stays below %d MiB", MemoryLimit/mib)}
	blocks := Check{Name: fmt.Sprintf("each node commits a block at least every %v", GapLimit)}
	advanced := map[int]Sample{} // the first sample of each node's height
	for _, s := range r.samples {
		r.PeakResident = max(r.PeakResident, s.Resident)
		memory.expect(s.Resident <= MemoryLimit, "node %d has %.0f MiB", s.Node, s.Resident/mib)
		if last, ok := advanced[s.Node]; !ok || s.Height > last.Height {
			advanced[s.Node] = s
		}
		gap := s.At - advanced[s.Node].At
		r.LongestGap = max(r.LongestGap, gap)
		blocks.expect(gap <= GapLimit, "node %d stays at height %.0f", s.Node, s.Height)
	}
	return []Check{memory, blocks}
}

func (r *run) rateChart() chart {
	c := chart{"rows per second", []string{"offered", "acknowledged"}, make([][]point, 2)}
	step := max(time.Second, r.now()/60)
	for t := time.Duration(0); t+step < r.now(); t += step {
		offered, acknowledged := r.rates(t, t+step)
		x := (t + step/2).Seconds()
		c.lines[0] = append(c.lines[0], point{x, offered})
		c.lines[1] = append(c.lines[1], point{x, acknowledged})
	}
	return c
}

// Plot returns an SVG image of the load and of the nodes' resources.
func (r *OverloadReport) Plot() []byte {
	charts := []chart{r.rates}
	for _, res := range []resource{
		{name: "height", of: func(s Sample) float64 { return s.Height }},
		{name: "mempool", unit: " MiB", of: func(s Sample) float64 { return s.Mempool / mib }},
		resources[0], resources[2],
	} {
		charts = append(charts, res.chart(r.samples))
	}
	return drawCharts("Saturation, three times that load, and recovery", charts, r.overload)
}
