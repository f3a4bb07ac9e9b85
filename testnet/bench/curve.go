package bench

import (
	"context"
	"fmt"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/plotutil"
	"gonum.org/v1/plot/vg"
)

// curveSteps is the number of loads in a curve.
const curveSteps = 6

// Curve measures the latency of single rows at even fractions of the highest load, without and with
// views, and plots it to a file whose extension selects the format.
func Curve(ctx context.Context, cfg Config, file string) (figures []Figure, err error) {
	c, stream, err := prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	unloaded, err := singleRows(c, cfg, stream)(ctx, during(cfg.Phase))
	if err != nil {
		return nil, err
	}
	var lines []any
	for _, series := range [][2]string{{"no views", stream}, {"three views", stream + viewed}} {
		w, points := newWriters(cfg, series[1]), make(plotter.XYs, curveSteps+1)
		points[0].Y = ms(quantile(unloaded, 0.5))
		for step := curveSteps; step > 0; step-- {
			got, err := w.send(ctx, singleRows(c, cfg, stream))
			if err != nil {
				return nil, err
			}
			points[step] = plotter.XY{X: got.perSecond / 1000, Y: ms(quantile(got.latencies, 0.5))}
			w.cfg.Rate = max(1, int(1000*points[curveSteps].X)*(step-1)/curveSteps)
			name := fmt.Sprintf("%s, load %d/%d", series[0], step, curveSteps)
			figures = append(figures, Figure{name, got.perSecond, "events/s"},
				Figure{name + ": one row beside it, p50", points[step].Y, "ms"})
		}
		lines = append(lines, series[0], points)
	}
	if err := viewsLive(ctx, c, stream); err != nil {
		return nil, err
	}
	p := plot.New()
	p.Title.Text = fmt.Sprintf("%d validators, round trip %v", len(cfg.Nodes)+cfg.Down,
		cfg.Deployment.Link.RoundTrip)
	p.X.Label.Text, p.Y.Label.Text = "load, thousand rows/s", "median commit latency of one row, ms"
	p.Add(plotter.NewGrid())
	if err := plotutil.AddLinePoints(p, lines...); err != nil {
		return nil, err
	}
	p.Y.Min, p.Y.Max = 0, p.Y.Max*1.1
	return figures, p.Save(18*vg.Centimeter, 11*vg.Centimeter, file)
}
