package chaos

import (
	"bytes"
	"fmt"
	"math"
	"time"
)

// The layout of all plots, in pixels.
const (
	plotLeft, plotTop     = 110, 60
	plotWidth, laneHeight = 860, 100
	imageWidth            = plotLeft + plotWidth + 50
)

// canvas is an SVG image whose horizontal axis is the time from 0 to end.
type canvas struct {
	bytes.Buffer
	end time.Duration
}

func newCanvas(title string, end time.Duration, plotHeight int) *canvas {
	c, height := &canvas{end: max(end, time.Second)}, plotTop+plotHeight+24
	fmt.Fprintf(c, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" `+
		`font-family="sans-serif" font-size="12">`+"\n", imageWidth, height)
	c.rect(0, 0, imageWidth, height, "#fff")
	c.text(plotLeft, 20, title)
	unit := 5 * time.Second
	if c.end > 20*time.Minute {
		unit = 5 * time.Minute
	}
	for t := time.Duration(0); t <= c.end; t += (c.end / 9).Truncate(unit) + unit {
		c.text(c.x(t)-6, height-6, t)
	}
	return c
}

func (c *canvas) x(t time.Duration) int {
	return plotLeft + int(plotWidth*t.Seconds()/c.end.Seconds())
}

func (c *canvas) rect(x, y, w, h int, fill string) {
	fmt.Fprintf(c, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`+"\n", x, y, w, h, fill)
}

func (c *canvas) text(x, y int, s any) {
	fmt.Fprintf(c, `<text x="%d" y="%d">%v</text>`+"\n", x, y, s)
}

// legend draws an entry at x, and returns the position of the next one.
func (c *canvas) legend(x, y int, name, fill string) int {
	c.rect(x, y-10, 12, 12, fill)
	c.text(x+16, y, name)
	return x + 30 + 13*len(name)/2
}

func (c *canvas) image() []byte { return append(c.Bytes(), "</svg>\n"...) }

// chart is a line chart. The x of its points is in seconds.
type chart struct {
	title string
	names []string
	lines [][]point
}

// band marks a phase of a run.
type band struct {
	name     string
	from, to time.Duration
}

var lineColors = []string{"#1f6fb2", "#e07b00", "#2a9d4b", "#b03a9c"}

// chart returns a chart with a line for each node.
func (res resource) chart(samples []Sample) chart {
	c := chart{title: res.name}
	if res.unit != "" {
		c.title += "," + res.unit
	}
	for _, s := range samples {
		for s.Node >= len(c.lines) {
			c.names, c.lines = append(c.names, fmt.Sprint("node ", len(c.lines))), append(c.lines, nil)
		}
		c.lines[s.Node] = append(c.lines[s.Node], point{s.At.Seconds(), res.of(s)})
	}
	return c
}

// drawCharts returns an SVG image of charts above each other. Their vertical axes start at zero.
func drawCharts(title string, charts []chart, shaded band) []byte {
	const spacing = laneHeight + 40
	end, tops := 0.0, make([]float64, len(charts))
	for i, ch := range charts {
		for _, line := range ch.lines {
			for _, p := range line {
				end, tops[i] = max(end, p.x), max(tops[i], p.y)
			}
		}
	}
	c := newCanvas(title, seconds(end), len(charts)*spacing-30)
	c.legend(imageWidth-200, 20, shaded.name, "#eee")
	for i, ch := range charts {
		y := plotTop + i*spacing
		digit := math.Pow(10, math.Floor(math.Log10(max(tops[i], 1))))
		top := (math.Floor(tops[i]/digit) + 1) * digit
		c.rect(c.x(shaded.from), y, c.x(shaded.to)-c.x(shaded.from), laneHeight, "#eee")
		c.text(plotLeft, y-8, ch.title)
		for half := range 3 {
			at := y + laneHeight - half*laneHeight/2
			c.rect(plotLeft, at, plotWidth, 1, "#ccc")
			c.text(plotLeft-70, at+4, fmt.Sprintf("%.8g", top*float64(half)/2))
		}
		x := plotLeft + 400
		for j, line := range ch.lines {
			color := lineColors[j%len(lineColors)]
			x = c.legend(x, y-8, ch.names[j], color)
			fmt.Fprintf(c, `<polyline fill="none" stroke="%s" points="`, color)
			for _, p := range line {
				fmt.Fprintf(c, "%d,%d ", c.x(seconds(p.x)), y+laneHeight-int(laneHeight*p.y/top))
			}
			c.WriteString("\"/>\n")
		}
	}
	return c.image()
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
