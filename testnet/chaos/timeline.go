package chaos

import (
	"fmt"
	"math"
	"time"
)

var (
	legend = []string{
		string(OK), string(Failed), string(Unknown), kill, shutdown, pause, partition, delay,
		fullDisk, badDisk, damage,
	}
	colors = map[string]string{
		string(OK): "#1f6fb2", string(Failed): "#999", string(Unknown): "#d00",
		kill: "#f6c1c1", shutdown: "#f3efa8", pause: "#dccbf0", partition: "#fbd9a5", delay: "#c9e8c4",
		fullDisk: "#bfe6ee", badDisk: "#9fb8f0", damage: "#c9ab8c",
	}
)

// Timeline returns an SVG image with a lane for each node: its faults, and the latency of each
// operation.
func (r *Report) Timeline() []byte {
	end, nodes := time.Second, 0
	for _, op := range r.History {
		end, nodes = max(end, op.End), max(nodes, op.Node+1)
	}
	c := newCanvas(fmt.Sprintf("Latency of each operation by its start, seed %d", r.Seed), end,
		nodes*laneHeight)
	x := 50
	for _, name := range legend {
		x = c.legend(x, 43, name, colors[name])
	}
	for _, f := range r.Faults {
		for _, node := range f.Nodes {
			height := laneHeight
			if f.Overlaps { // the earlier fault stays visible below it
				height /= 2
			}
			c.rect(c.x(f.Start), plotTop+node*laneHeight, max(1, c.x(f.End)-c.x(f.Start)), height,
				colors[f.Kind])
		}
	}
	for node := range nodes {
		c.rect(10, plotTop+(node+1)*laneHeight, imageWidth-40, 1, "#444")
		c.text(10, plotTop+node*laneHeight+laneHeight/2, fmt.Sprint("node ", node))
		for d := time.Millisecond; d <= 10*time.Second; d *= 100 {
			c.text(plotLeft-46, latencyY(node, d)+4, d)
		}
	}
	for _, outcome := range []Outcome{Failed, OK, Unknown} {
		r.drawPoints(c, outcome)
	}
	return c.image()
}

// latencyY places a latency on a logarithmic scale from 1 ms.
func latencyY(node int, d time.Duration) int {
	return plotTop + (node+1)*laneHeight - 8 - int(20*math.Log10(max(1, d.Seconds()*1000)))
}

// drawPoints draws each position once, which bounds the size of the image.
func (r *Report) drawPoints(c *canvas, outcome Outcome) {
	drawn := map[[2]int]bool{}
	fmt.Fprintf(c, `<path stroke="%s" stroke-width="2" d="`, colors[string(outcome)])
	for _, op := range r.History {
		at := [2]int{c.x(op.Start) &^ 1, latencyY(op.Node, op.End-op.Start) &^ 1}
		if op.Outcome == outcome && !drawn[at] {
			drawn[at] = true
			fmt.Fprintf(c, "M%d %dh2", at[0], at[1])
		}
	}
	c.WriteString("\"/>\n")
}
