package chaos

import (
	"bytes"
	"fmt"
	"math"
	"time"
)

// The layout of the timeline, in pixels.
const (
	plotLeft, plotTop     = 110, 60
	plotWidth, laneHeight = 860, 100
)

var (
	legend = []string{
		string(OK), string(Failed), string(Unknown), kill, shutdown, pause, partition, delay,
		fullDisk,
	}
	colors = map[string]string{
		string(OK): "#1f6fb2", string(Failed): "#999", string(Unknown): "#d00",
		kill: "#f6c1c1", shutdown: "#f3efa8", pause: "#dccbf0", partition: "#fbd9a5", delay: "#c9e8c4",
		fullDisk: "#bfe6ee",
	}
)

// Timeline returns an SVG image with a lane for each node: its faults, and the latency of each
// operation.
func (r *Report) Timeline() []byte {
	end, nodes := time.Second, 0
	for _, op := range r.History {
		end, nodes = max(end, op.End), max(nodes, op.Node+1)
	}
	x := func(t time.Duration) int { return plotLeft + int(plotWidth*t.Seconds()/end.Seconds()) }
	var b bytes.Buffer
	rect := func(x, y, w, h int, fill string) {
		fmt.Fprintf(&b, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`+"\n", x, y, w, h, fill)
	}
	text := func(x, y int, s any) { fmt.Fprintf(&b, `<text x="%d" y="%d">%v</text>`+"\n", x, y, s) }
	width, height := plotLeft+plotWidth+30, plotTop+nodes*laneHeight+24
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" `+
		`font-family="sans-serif" font-size="12">`+"\n", width, height)
	rect(0, 0, width, height, "#fff")
	text(plotLeft, 20, fmt.Sprintf("Latency of each operation by its start, seed %d", r.Seed))
	for i, name := range legend {
		rect(plotLeft+i*95, 33, 12, 12, colors[name])
		text(plotLeft+i*95+17, 43, name)
	}
	for _, f := range r.Faults {
		for _, node := range f.Nodes {
			rect(x(f.Start), plotTop+node*laneHeight, max(1, x(f.End)-x(f.Start)), laneHeight,
				colors[f.Kind])
		}
	}
	for node := range nodes {
		rect(10, plotTop+(node+1)*laneHeight, width-40, 1, "#444")
		text(10, plotTop+node*laneHeight+laneHeight/2, fmt.Sprint("node ", node))
		for d := time.Millisecond; d <= 10*time.Second; d *= 100 {
			text(plotLeft-46, latencyY(node, d)+4, d)
		}
	}
	for t := time.Duration(0); t <= end; t += (end / 8).Truncate(5*time.Second) + 5*time.Second {
		text(x(t)-6, height-6, t)
	}
	for _, outcome := range []Outcome{Failed, OK, Unknown} {
		r.drawPoints(&b, outcome, x)
	}
	return append(b.Bytes(), "</svg>\n"...)
}

// latencyY places a latency on a logarithmic scale from 1 ms.
func latencyY(node int, d time.Duration) int {
	return plotTop + (node+1)*laneHeight - 8 - int(20*math.Log10(max(1, d.Seconds()*1000)))
}

// drawPoints draws each position once, which bounds the size of the image.
func (r *Report) drawPoints(b *bytes.Buffer, outcome Outcome, x func(time.Duration) int) {
	drawn := map[[2]int]bool{}
	fmt.Fprintf(b, `<path stroke="%s" stroke-width="2" d="`, colors[string(outcome)])
	for _, op := range r.History {
		at := [2]int{x(op.Start) &^ 1, latencyY(op.Node, op.End-op.Start) &^ 1}
		if op.Outcome == outcome && !drawn[at] {
			drawn[at] = true
			fmt.Fprintf(b, "M%d %dh2", at[0], at[1])
		}
	}
	b.WriteString("\"/>\n")
}
