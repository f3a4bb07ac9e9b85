package monitor

import (
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"weir/app/tx"
	"weir/internal/stages"
)

// maxRelations is the number of relations that get their own label value.
const maxRelations = 500

// other is the label value for all further relations.
const other = "other"

// Metrics holds the Prometheus metrics of one node. Its methods are safe for concurrent use, except
// Committed.
type Metrics struct {
	registry *prometheus.Registry

	rows       *prometheus.CounterVec // labels: relation, fate
	changes    *prometheus.CounterVec // label: view
	rejections *prometheus.CounterVec // label: code
	panics     *prometheus.CounterVec // label: in
	execute    prometheus.Histogram
	work, path [stages.Count]prometheus.Counter
	submit     prometheus.Histogram
	queries    *prometheus.CounterVec   // labels: door (the endpoint), outcome
	query      *prometheus.HistogramVec // label: door
	endpoints  map[string]endpointMetrics
	proofs     prometheus.Counter
	feeds      feeds

	streams map[uint32]*rowCounters // used only by Committed
	views   map[uint32]prometheus.Counter
	names   map[string]bool
}

// rowCounters counts the rows of one stream by classification.
type rowCounters struct{ onTime, late, rejected prometheus.Counter }

// Histogram buckets in seconds, for short operations and for those that wait for a block.
var (
	shortBuckets  = []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10}
	commitBuckets = []float64{.01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30}
)

// NewMetrics returns the metrics of a node. It calls state at each scrape.
func NewMetrics(state func() MetricsState) *Metrics {
	counters := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	histogram := func(name, help string, bounds []float64) prometheus.HistogramOpts {
		return prometheus.HistogramOpts{Name: name, Help: help, Buckets: bounds}
	}
	m := &Metrics{
		registry: prometheus.NewRegistry(),
		rows: counters("weir_rows_total",
			"Rows appended to a stream, classified as on_time, late or rejected.", "relation", "fate"),
		changes: counters("weir_view_changes_total",
			"Rows inserted into, updated in or deleted from a view.", "view"),
		rejections: counters("weir_rejections_total",
			"Rejections that this node reported to its clients, by code.", "code"),
		panics: counters("weir_contained_panics_total",
			"Internal errors that failed a transaction, a view or a request instead of the node.", "in"),
		execute: prometheus.NewHistogram(histogram("weir_block_execute_seconds",
			"Time to execute a block.", shortBuckets)),
		submit: prometheus.NewHistogram(histogram("weir_submit_seconds",
			"Time from the submission of a transaction to its result in a block.", commitBuckets)),
		queries: counters("weir_queries_total",
			"Statements, by endpoint (postgresql, http, proof) and outcome (ok, refused, failed).",
			"door", "outcome"),
		query: prometheus.NewHistogramVec(histogram("weir_query_seconds",
			"Duration of statements by endpoint, including the wait for a block.", shortBuckets),
			[]string{"door"}),
		proofs: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "weir_proof_bytes_total", Help: "Bytes of proof files produced.",
		}),
		streams: map[uint32]*rowCounters{}, views: map[uint32]prometheus.Counter{},
		names: map[string]bool{},
	}
	m.feeds.init()
	m.registerStages()
	m.panics.WithLabelValues(tx.InTransaction)
	m.panics.WithLabelValues(tx.InView)
	m.panics.WithLabelValues(inRequest)
	m.endpoints = map[string]endpointMetrics{}
	for _, endpoint := range []string{PostgreSQL, HTTP, Proof} { // export zeros from the start
		for _, outcome := range []string{"ok", "refused", "failed"} {
			m.queries.WithLabelValues(endpoint, outcome)
		}
		m.endpoints[endpoint] = endpointMetrics{
			m.query.WithLabelValues(endpoint), m.queries.WithLabelValues(endpoint, outcome("")),
		}
	}
	m.registry.MustRegister(m.rows, m.changes, m.rejections, m.execute, m.submit, m.queries, m.query,
		m.panics, m.proofs, m.feeds.open, m.feeds.ended, &scrape{state, &m.feeds},
		collectors.NewGoCollector(collectors.WithGoCollectorRuntimeMetrics(
			collectors.GoRuntimeMetricsRule{Matcher: regexp.MustCompile(`^/gc/heap/live:bytes$`)})),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// Registry returns the registry, for further metrics such as CometBFT's.
func (m *Metrics) Registry() prometheus.Registerer { return m.registry }

// Committed updates the counters for a committed block. name returns the name of a relation.
func (m *Metrics) Committed(c *tx.Committed, name func(id uint32) string) {
	for i := range c.Txs {
		for op := range tx.WithNested(c.Txs[i].Ops) {
			if op.Relation == 0 || op.Resend || op.Rows == 0 {
				continue
			}
			f := m.streams[op.Relation]
			if f == nil {
				label := m.label(name(op.Relation))
				f = &rowCounters{
					m.rows.WithLabelValues(label, "on_time"), m.rows.WithLabelValues(label, "late"),
					m.rows.WithLabelValues(label, "rejected"),
				}
				m.streams[op.Relation] = f
			}
			f.onTime.Add(float64(op.Rows - op.Late - op.Rejected))
			f.late.Add(float64(op.Late))
			f.rejected.Add(float64(op.Rejected))
		}
	}
	for _, p := range c.Panics {
		m.panics.WithLabelValues(p.In).Inc()
	}
	for id, n := range c.Changes {
		v := m.views[id]
		if v == nil {
			v = m.changes.WithLabelValues(m.label(name(id)))
			m.views[id] = v
		}
		v.Add(float64(n))
	}
}

// label returns the label value for a relation: its name, or other once there are too many.
func (m *Metrics) label(name string) string {
	name = strings.ToValidUTF8(name, "?") // the library panics on invalid UTF-8
	if !m.names[name] && len(m.names) >= maxRelations {
		return other
	}
	m.names[name] = true
	return name
}

// inRequest is the label of a panic while a client was served.
const inRequest = "request"

// RequestPanicked records a panic while a client was served.
func (m *Metrics) RequestPanicked() { m.panics.WithLabelValues(inRequest).Inc() }

// Executed records the execution time of a block.
func (m *Metrics) Executed(d time.Duration) { m.execute.Observe(d.Seconds()) }

func (m *Metrics) registerStages() {
	work := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "weir_block_work_seconds_total",
		Help: "Time spent in each stage of blocks, summed over all cores.",
	}, []string{"stage"})
	path := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "weir_block_critical_path_seconds_total",
		Help: "The part of that work which more cores cannot shorten.",
	}, []string{"stage"})
	for s := range stages.Count {
		m.work[s], m.path[s] = work.WithLabelValues(s.String()), path.WithLabelValues(s.String())
	}
	m.registry.MustRegister(work, path)
}

// Timed records the stages of a block.
func (m *Metrics) Timed(t *stages.Times) {
	for s := range stages.Count {
		m.work[s].Add(time.Duration(t.Work[s]).Seconds())
		m.path[s].Add(time.Duration(t.Path[s]).Seconds())
	}
}

// Submitted records the time until a transaction was decided, and the name of its rejection code,
// if any.
func (m *Metrics) Submitted(d time.Duration, code string) {
	m.submit.Observe(d.Seconds())
	if code != "" {
		m.rejections.WithLabelValues(code).Inc()
	}
}

// The endpoints through which statements arrive. They are the values of the label "door".
const (
	PostgreSQL = "postgresql"
	HTTP       = "http"
	Proof      = "proof"
)

// Queried records a statement's duration, which is 0 if it never ran, and its SQLSTATE, which is
// empty on success.
func (m *Metrics) Queried(endpoint string, d time.Duration, sqlstate string) {
	e := m.endpoints[endpoint]
	if d > 0 {
		e.seconds.Observe(d.Seconds())
	}
	if sqlstate == "" {
		e.succeeded.Inc()
	} else {
		m.queries.WithLabelValues(endpoint, outcome(sqlstate)).Inc()
	}
}

// endpointMetrics saves every statement the search for its labels.
type endpointMetrics struct {
	seconds   prometheus.Observer
	succeeded prometheus.Counter
}

// outcome classifies an SQLSTATE as a client error ("refused") or one that needs the operator's
// attention ("failed").
func outcome(sqlstate string) string {
	if sqlstate == "" {
		return "ok"
	}
	switch sqlstate[:min(2, len(sqlstate))] {
	case "08", "53", "58", "XX":
		return "failed"
	}
	return "refused"
}

// Proved records the size of a proof file.
func (m *Metrics) Proved(bytes int) { m.proofs.Add(float64(bytes)) }
