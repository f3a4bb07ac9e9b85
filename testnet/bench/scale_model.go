package bench

import (
	"context"
	"fmt"
	"math"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/plotutil"
	"gonum.org/v1/plot/vg"
)

// ScaleModel extrapolates from one network to a tree of them. It assumes that the parts are
// independent, and that each network sends ImportRows totals a minute to its parent.
type ScaleModel struct {
	Rate       float64 // events per second of one network
	Validators int     // of each network, each on its own machine
	Links      LinkCosts
}

const (
	// maxFanIn is the assumed number of networks under one parent, if its CPU allows that many.
	maxFanIn = 100
	// skew is the assumed standard deviation of the logarithm of the parts' loads, if keys never move.
	skew = 0.5
)

// ViewRate measures the throughput of a network with three views. Its first figure is the rate.
func ViewRate(ctx context.Context, cfg Config) ([]Figure, error) {
	c, stream, err := prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	figures, err := throughput(ctx, newWriters(cfg, stream+viewed))
	if err != nil {
		return nil, err
	}
	return figures, viewsLive(ctx, c, stream)
}

// capacity returns the events per second of n parts. With skew, the busiest part is the limit, and
// its load is the median of the maximum of n log-normal loads.
func (m ScaleModel) capacity(n int, sigma float64) float64 {
	z := math.Sqrt2 * math.Erfinv(2*math.Pow(0.5, 1/float64(n))-1)
	return m.Rate * float64(n) / max(1, math.Exp(sigma*z-sigma*sigma/2))
}

// networks returns the networks in a tree of parts, and its levels of parents. A parent may use
// half a core.
func (m ScaleModel) networks(parts int) (all, levels int) {
	fanIn := min(maxFanIn, max(2, int(time.Minute/2/max(1, ImportRows*m.Links.PerRow))))
	for all = parts; parts > 1; levels++ {
		parts = (parts + fanIn - 1) / fanIn
		all += parts
	}
	return all, levels
}

func (m ScaleModel) partsFor(target, sigma float64) int {
	n := int(math.Ceil(target / m.Rate))
	for m.capacity(n, sigma) < target {
		n += 1 + n/1000
	}
	return n
}

var loads = []struct {
	name  string
	sigma float64
}{{"even load", 0}, {"skewed load", skew}}

// Figures returns the measured constants, and the size of a tree for a rate of events.
func (m ScaleModel) Figures(target float64) []Figure {
	closing := m.Links.Close
	median := closing[len(closing)/2].Seconds()
	out := []Figure{
		{"measured: one network with three views", m.Rate, "events/s"},
		{"measured: verifying 1,000 imported rows", ms(m.Links.Verify), "ms"},
		{"measured: all CPU time of a parent per row", float64(m.Links.PerRow) / 1e3, "µs"},
		{"measured: window end to closed total, median", median, "s"},
		{"measured: window end to closed total, most", closing[len(closing)-1].Seconds(), "s"},
	}
	for _, load := range loads {
		all, levels := m.networks(m.partsFor(target, load.sigma))
		name := fmt.Sprintf("computed: %g million events/s, %s", target/1e6, load.name)
		out = append(out, Figure{name + ": networks", float64(all), "networks"},
			Figure{name + ": machines", float64(all * m.Validators), "machines"},
			Figure{name + ": closed total", float64(levels) * median, "s"})
	}
	return out
}

// Plot draws the capacity against the number of machines.
func (m ScaleModel) Plot(target float64, file string) error {
	p := plot.New()
	p.Title.Text = "One network is measured, the rest is computed"
	p.X.Label.Text, p.Y.Label.Text = "machines", "million events/s"
	p.X.Scale, p.Y.Scale = plot.LogScale{}, plot.LogScale{}
	p.X.Tick.Marker, p.Y.Tick.Marker = plot.LogTicks{Prec: -1}, plot.LogTicks{Prec: -1}
	p.Add(plotter.NewGrid())
	var lines []any
	var points plotter.XYs
	for _, load := range loads {
		points = nil
		for n := 1; n <= 2*m.partsFor(target, skew); n *= 2 {
			all, _ := m.networks(n)
			points = append(points,
				plotter.XY{X: float64(all * m.Validators), Y: m.capacity(n, load.sigma) / 1e6})
		}
		lines = append(lines, load.name+", computed", points)
	}
	lines = append(lines, fmt.Sprintf("%g million events/s", target/1e6),
		plotter.XYs{{X: points[0].X, Y: target / 1e6}, {X: points[len(points)-1].X, Y: target / 1e6}})
	if err := plotutil.AddLines(p, lines...); err != nil {
		return err
	}
	if err := plotutil.AddScatters(p, "measured", points[:1]); err != nil {
		return err
	}
	p.Legend.Top, p.Legend.Left = true, true
	p.X.Max, p.Y.Max = 2*p.X.Max, 8*p.Y.Max // space for the last label and the legend
	return p.Save(18*vg.Centimeter, 11*vg.Centimeter, file)
}
