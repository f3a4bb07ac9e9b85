package consensussim

import (
	"fmt"
	"image/color"
	"math"
	"os"
	"path/filepath"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Dimensions of the plot.
const (
	plotWidth, plotHeight = 34 * vg.Centimeter, 9 * vg.Centimeter
	margin                = 2 * vg.Millimeter
)

var ink = color.RGBA{R: 0x1f, G: 0x5f, B: 0x9f, A: 0xff}

// panel is one of the side-by-side charts. It shows a value or a range for each family.
type panel struct {
	title, axis string
	values      func(Result) []float64
}

var panels = []panel{
	{
		"time until a write is final", "seconds, half of the writes to 99 of 100",
		func(r Result) []float64 { return []float64{r.Median, r.P99} },
	},
	{
		"work of all machines", "seconds of processor time per block",
		func(r Result) []float64 { return []float64{r.CPU} },
	},
	{
		"who can stop it", "members, the fewest who can",
		func(r Result) []float64 { return []float64{float64(r.Stop)} },
	},
}

// Plot draws results into a file, whose extension (.svg, .png or .pdf) selects the format.
func Plot(results []Result, file string) error {
	canvas, err := draw.NewFormattedCanvas(plotWidth, plotHeight,
		strings.TrimPrefix(filepath.Ext(file), "."))
	if err != nil {
		return err
	}
	page := draw.New(canvas)
	page.SetColor(color.White)
	page.Fill(page.Rectangle.Path())
	names := 7 * vg.Centimeter // space for the family names in the first panel
	width := (plotWidth - names) / vg.Length(len(panels))
	for i, pan := range panels {
		p, err := pan.plot(results, i == 0)
		if err != nil {
			return err
		}
		from := vg.Length(i) * width
		if i > 0 {
			from += names
		}
		to := names + vg.Length(i+1)*width
		p.Draw(draw.Crop(page, from+margin, to-plotWidth-margin, margin, -margin))
	}
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	if _, err = canvas.WriteTo(f); err != nil {
		_ = f.Close() // the write error is more informative
		return err
	}
	return f.Close()
}

// plot draws one panel on a logarithmic scale, with one row per family from the top.
func (pan panel) plot(results []Result, named bool) (*plot.Plot, error) {
	p := plot.New()
	p.Title.Text, p.X.Label.Text = pan.title, pan.axis
	p.X.Scale, p.X.Tick.Marker = plot.LogScale{}, decades{}
	names := make([]string, len(results))
	grid := plotter.NewGrid()
	grid.Horizontal.Color = nil
	p.Add(grid)
	least, most := math.Inf(1), 0.0
	for i, r := range results {
		row := len(results) - 1 - i
		if named {
			names[row] = r.Family
		}
		var at plotter.XYs
		for _, v := range pan.values(r) {
			at = append(at, plotter.XY{X: v, Y: float64(row)})
			least, most = min(least, v), max(most, v)
		}
		line, marks, err := plotter.NewLinePoints(at)
		if err != nil {
			return nil, err
		}
		line.Color, line.Width = ink, vg.Points(2)
		marks.Color, marks.Shape, marks.Radius = ink, draw.CircleGlyph{}, vg.Points(3.5)
		label, err := plotter.NewLabels(plotter.XYLabels{
			XYs: at[len(at)-1:], Labels: []string{short(at[len(at)-1].X)},
		})
		if err != nil {
			return nil, err
		}
		label.Offset = vg.Point{X: vg.Points(6), Y: -vg.Points(3)}
		p.Add(line, marks, label)
	}
	p.NominalY(names...)
	p.X.Min, p.X.Max = least/1.5, most*6 // leave space for the last label
	p.Y.Min, p.Y.Max = -0.5, float64(len(results))-0.5
	return p, nil
}

// decades puts ticks at the powers of ten.
type decades struct{}

// Ticks implements plot.Ticker.
func (decades) Ticks(lo, hi float64) (out []plot.Tick) {
	for e := math.Ceil(math.Log10(lo)); e <= math.Log10(hi); e++ {
		v := math.Pow(10, e)
		out = append(out, plot.Tick{Value: v, Label: short(v)})
	}
	return out
}

func short(v float64) string {
	switch {
	case v >= 1000:
		return fmt.Sprintf("%.3gk", v/1000)
	case v >= 100:
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.2g", v)
}
