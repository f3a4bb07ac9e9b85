package bench

import (
	"slices"
	"time"
)

// Phase is what was measured while something changed, or nothing.
type Phase struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"seconds"`
	Blocks  float64 `json:"blocks_per_second"`
	Written float64 `json:"mb_per_second"`
	Inserts float64 `json:"inserts_per_second"`
	P50     float64 `json:"insert_p50_ms"`
	P99     float64 `json:"insert_p99_ms"`
	Pause   float64 `json:"longest_pause_ms"` // between two blocks
}

// Arrival is how long validators of one kind took from the call of ready to their first signature.
type Arrival struct {
	Name    string    `json:"name"`
	Seconds []float64 `json:"seconds"`
}

// ChurnResult is what Run has measured.
type ChurnResult struct {
	Phases   []Phase   `json:"phases"`
	Arrivals []Arrival `json:"arrivals"`
	Rows     int       `json:"rows"`   // all of them are there
	Blocks   int       `json:"blocks"` // on all nodes with the same hashes
}

// span is a time in which something changed.
type span struct {
	name     string
	from, to time.Time
}

// phases sums up what happened in spans, those of one name together.
func phases(spans []span, blocks, inserts, bulk []moment) (out []Phase) {
	var names []string
	for _, s := range spans {
		if !slices.Contains(names, s.name) {
			names = append(names, s.name)
		}
	}
	for _, name := range names {
		p := Phase{Name: name}
		var in, took []time.Duration
		batches := 0
		for _, s := range spans {
			if s.name != name {
				continue
			}
			p.Seconds += s.to.Sub(s.from).Seconds()
			in = append(in, within(blocks, s)...)
			took = append(took, within(inserts, s)...)
			batches += len(within(bulk, s))
		}
		slices.Sort(took)
		p.Blocks, p.Inserts = float64(len(in))/p.Seconds, float64(len(took))/p.Seconds
		p.Written = float64(batches*bulkBatch*churnRowBytes) / 1e6 / p.Seconds
		p.P50, p.P99 = churnMs(churnQuantile(took, 50)), churnMs(churnQuantile(took, 99))
		if len(in) > 0 {
			p.Pause = churnMs(slices.Max(in))
		}
		out = append(out, p)
	}
	return out
}

// within returns how long those took that ended in a span.
func within(all []moment, s span) (took []time.Duration) {
	for _, m := range all {
		if !m.at.Before(s.from) && m.at.Before(s.to) {
			took = append(took, m.took)
		}
	}
	return took
}

// churnQuantile is the least of sorted times that so many of a hundred do not exceed; 0 of none.
func churnQuantile(sorted []time.Duration, percent int) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[(len(sorted)*percent+99)/100-1]
}

func churnMs(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
