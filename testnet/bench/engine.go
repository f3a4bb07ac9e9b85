package bench

import "weir/stream/streamtest/enginebench"

// Engine measures the engine alone over the demo's views, on one core, and says where the time
// went.
func Engine(events int) []Figure {
	var out figureList
	for _, r := range enginebench.Run(events) {
		out.add(r.Name, 1e9/r.NsPerEvent, "events/s")
		out.add(r.Name+": processor time", r.CPUNsPerEvent/1e3, "us/event")
		out.add(r.Name+": allocations", r.AllocsPerEvent, "/event")
		for _, s := range r.Stages {
			out.add(r.Name+": "+s.Name, s.NsPerEvent, "ns/event")
		}
	}
	return out
}
