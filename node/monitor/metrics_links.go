package monitor

import (
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Link is the status of a link from another network.
type Link struct {
	Relation, Server, State string
	Rows                    uint64
	// Current is the source's time up to which this node knows the link to be complete.
	Current time.Time
	Relayed bool // by this node
}

var (
	linkState = desc("weir_link_state",
		"1 for the state of a link: waiting, copying, active, paused or frozen.",
		"relation", "server", "state")
	linkRows    = desc("weir_link_rows_total", "Rows that a link has imported.", "relation", "server")
	linkCurrent = desc("weir_link_source_timestamp_seconds",
		"Time of the source's newest header that was imported, or had nothing to import.",
		"relation", "server")
	linkRelayed = desc("weir_link_relayed", "1 if this node is configured to relay the link.",
		"relation", "server")
)

func (l *Link) collect(out chan<- prometheus.Metric) {
	labels := []string{strings.ToValidUTF8(l.Relation, "?"), strings.ToValidUTF8(l.Server, "?")}
	gauge := func(d *prometheus.Desc, v float64, more ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, append(labels, more...)...)
	}
	gauge(linkState, 1, l.State)
	if l.Current.Unix() > 0 {
		gauge(linkCurrent, float64(l.Current.Unix()))
	}
	relayed := 0.0
	if l.Relayed {
		relayed = 1
	}
	gauge(linkRelayed, relayed)
	out <- prometheus.MustNewConstMetric(linkRows, prometheus.CounterValue, float64(l.Rows), labels...)
}
