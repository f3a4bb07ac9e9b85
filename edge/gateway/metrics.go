package gateway

import (
	"context"

	"weir/internal/probes"
)

// Collect reports the gateway's metrics. It is ready once its sources are open, even if no network
// is reachable, because it then spools its input. It is healthy while nothing is blocked and
// no record is missing from its relation.
func (g *Gateway) Collect(_ context.Context, r *probes.Report) {
	s := g.Status()
	if s.Since.IsZero() {
		r.Unready = "The sources are not open yet."
	}
	r.Add("weir_edge_spool_bytes", "Size of the spool.", s.SpoolUsed)
	r.Add("weir_edge_spool_limit_bytes", "Maximum size of the spool.", s.SpoolMax)
	var blocked int64
	for _, in := range s.Sources {
		var sum FlowStatus
		for _, f := range in.Flows {
			sum.Rows += f.Rows
			sum.Backlog += f.Backlog
			sum.Aside += f.Aside
			sum.Gaps += f.Gaps
			sum.Rejected += f.Rejected + f.Late
			if f.State != "" {
				blocked++
				r.Problems = append(r.Problems, in.Name+": blocked; see weir edge status")
			}
		}
		if in.Missing != nil {
			r.Problems = append(r.Problems, in.Name+": records are missing; see weir edge status")
		}
		l := []string{"source", in.Name}
		r.Add("weir_edge_rows_total", "Rows committed.", sum.Rows, l...)
		r.Add("weir_edge_backlog_records", "Spooled records that are not committed.", sum.Backlog, l...)
		r.Add("weir_edge_dead_letters_total", "Records that could not become rows.", sum.Aside, l...)
		r.Add("weir_edge_dead_letter_bytes", "Size of the dead-letter file.", in.AsideBytes, l...)
		r.Add("weir_edge_rejected_total", "Rows that were rejected or late.", sum.Rejected, l...)
		r.Add("weir_edge_gaps_total", "Intervals in which input may have been lost.", sum.Gaps, l...)
	}
	for _, out := range s.Sinks {
		r.Add("weir_edge_sink_height", "Last block that a sink has.", out.Height, "sink", out.Name)
		if out.State != "" {
			blocked++
			r.Problems = append(r.Problems, out.Name+": blocked; see weir edge status")
		}
	}
	r.Add("weir_edge_blocked", "Flows and sinks that are waiting or have stopped.", blocked)
}
