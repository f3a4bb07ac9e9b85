package bench

import (
	"slices"
	"time"
)

// Phase holds the measurements for one kind of membership change, or for the steady state.
type Phase struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"seconds"`
	Blocks  float64 `json:"blocks_per_second"`
	Written float64 `json:"mb_per_second"`
	Inserts float64 `json:"inserts_per_second"`
	P50     float64 `json:"insert_p50_ms"`
	P99     float64 `json:"insert_p99_ms"`
	Pause   float64 `json:"longest_pause_ms"` // longest interval between two blocks
}

// Arrival holds the times that validators of one kind took from CALL ready to their first
// signature.
type Arrival struct {
	Name    string    `json:"name"`
	Seconds []float64 `json:"seconds"`
}

// ChurnResult is the result of the churn benchmark.
type ChurnResult struct {
	Phases   []Phase   `json:"phases"`
	Arrivals []Arrival `json:"arrivals"`
	Rows     int       `json:"rows"`   // rows written, all verified to be present
	Blocks   int       `json:"blocks"` // blocks whose hashes were verified to be equal on all nodes
}

// span is a named interval of the benchmark.
type span struct {
	name     string
	from, to time.Time
}

// phases aggregates the measurements within spans, combining spans of the same name.
func phases(spans []span, blocks, inserts, bulk []sample) (out []Phase) {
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
		p.P50, p.P99 = ms(quantile(took, 0.50)), ms(quantile(took, 0.99))
		if len(in) > 0 {
			p.Pause = ms(slices.Max(in))
		}
		out = append(out, p)
	}
	return out
}

// within returns the durations of the events that ended within a span.
func within(all []sample, s span) (took []time.Duration) {
	for _, m := range all {
		if !m.at.Before(s.from) && m.at.Before(s.to) {
			took = append(took, m.took)
		}
	}
	return took
}
