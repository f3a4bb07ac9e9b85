package chaos

import (
	"fmt"
	"slices"
	"time"
)

// resource is a quantity that must stay flat in a soak run.
type resource struct {
	name, unit string
	of         func(Sample) float64
	tolerance  float64 // the growth that counts as noise
}

// The garbage collector lets the heap grow by 192 MiB between collections and returns memory to the
// system at its own pace, so resident memory is much noisier than the live heap.
var resources = []resource{
	{"resident memory", " MiB", func(s Sample) float64 { return s.Resident / mib }, 48},
	{"live heap", " MiB", func(s Sample) float64 { return s.Heap / mib }, 8},
	{"goroutines", "", func(s Sample) float64 { return s.Goroutines }, 8},
	{"open files", "", func(s Sample) float64 { return s.Files }, 8},
}

// Trend describes one resource of one node after the warm-up.
type Trend struct {
	Resource  string  `json:"resource"`
	Node      int     `json:"node"`
	Level     float64 `json:"level"` // memory in MiB
	Growth    float64 `json:"growth"`
	Tolerance float64 `json:"tolerance"`
}

// trendWindows is the number of intervals into which the time after the warm-up is divided.
const trendWindows = 8

// warmUp is the part of a run in which caches may fill. It grows with the run, so a longer run
// tells a cache that fills slowly from a leak.
func warmUp(duration time.Duration) time.Duration { return duration / 2 }

// checkTrends checks that no resource has grown between the warm-up and the end of a run.
func checkTrends(samples []Sample, nodes int, end time.Duration) (checks []Check, all []Trend) {
	for _, res := range resources {
		c := Check{Name: "flat after the warm-up: " + res.name}
		for node := range nodes {
			floors := res.floors(samples, node, warmUp(end), end)
			if len(floors) < trendWindows/2 {
				c.Violation = fmt.Sprintf("node %d has too few samples", node)
				continue
			}
			t := Trend{Resource: res.name, Node: node, Tolerance: res.tolerance}
			t.Level, t.Growth = floors[len(floors)-1].y, theilSen(floors)*trendWindows
			c.expect(t.Growth <= t.Tolerance, "at node %d it grew by %.0f%s in %v, but at most %.0f is "+
				"noise", node, t.Growth, res.unit, end-warmUp(end), t.Tolerance)
			all = append(all, t)
		}
		checks = append(checks, c)
	}
	return checks, all
}

type point struct{ x, y float64 }

// floors returns the minimum in each window that has samples. Garbage collections, checkpoints and
// compactions make every resource a sawtooth, and a leak raises its lower edge.
func (res resource) floors(samples []Sample, node int, from, to time.Duration) (floors []point) {
	for _, s := range samples {
		if s.Node != node || s.At < from || s.At >= to {
			continue
		}
		p := point{float64((s.At - from) * trendWindows / (to - from)), res.of(s)}
		if last := len(floors) - 1; last >= 0 && floors[last].x == p.x {
			floors[last].y = min(floors[last].y, p.y)
		} else {
			floors = append(floors, p)
		}
	}
	return floors
}

// theilSen returns the median of the slopes between all pairs of points, which an outlier does not
// change (the Theil-Sen estimator).
func theilSen(points []point) float64 {
	var slopes []float64
	for i, a := range points {
		for _, b := range points[i+1:] {
			slopes = append(slopes, (b.y-a.y)/(b.x-a.x))
		}
	}
	return median(slopes)
}

// median sorts values, and returns zero if there are none.
func median[T ~int64 | ~float64](values []T) T {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return values[len(values)/2]
}
