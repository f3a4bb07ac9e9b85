package monitor

import (
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"weir/app/tx"
)

// FORMER PACKAGE metrics has a node's series for Prometheus, and serves them at GET /metrics.
//
//	blocks, answers, feeds -> counted where they happen --.
//	sizes, heights, views  -> read when somebody scrapes --+-> /metrics
//	CometBFT, Go, the process ----------------------------'
//
// Nothing polls, and a block costs some additions. Labels are names of relations and views and
// words of the source, never roles, SQL or addresses; after maxRelations names the rest is "other".
//
// Packages that serve readers say what they count by an interface of their own, which *Feed and
// *Metrics fulfil: they do not import this one.

// maxRelations is how many relations have series of their own.
const maxRelations = 500

// other is the label of those beyond them.
const other = "other"

// Metrics are the series of one node. Its methods may be called concurrently, but for Committed.
type Metrics struct {
	registry *prometheus.Registry

	rows       *prometheus.CounterVec // relation, fate
	changes    *prometheus.CounterVec // view
	rejections *prometheus.CounterVec // code
	panics     *prometheus.CounterVec // in
	execute    prometheus.Histogram
	submit     prometheus.Histogram
	queries    *prometheus.CounterVec   // door, outcome
	query      *prometheus.HistogramVec // door
	proofs     prometheus.Counter
	feeds      feeds

	streams map[uint32]*fates // owned by Committed
	views   map[uint32]prometheus.Counter
	names   map[string]bool
}

// fates are the counters of a stream's rows.
type fates struct{ onTime, late, rejected prometheus.Counter }

// blocks and waits are bounds of histograms: of what takes a moment, and of what waits for a block.
var (
	blocks = []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10}
	waits  = []float64{.01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30}
)

// NewMetrics returns the series of a node. state is asked at each scrape.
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
			"Rows that came into a stream, by fate: on_time, late or rejected.", "relation", "fate"),
		changes: counters("weir_view_changes_total",
			"Rows of a view that came, changed or went.", "view"),
		rejections: counters("weir_rejections_total",
			"Transactions that this node told its clients to be rejected, by code.", "code"),
		panics: counters("weir_contained_panics_total",
			"Internal errors that failed a transaction or a view instead of the node.", "in"),
		execute: prometheus.NewHistogram(histogram("weir_block_execute_seconds",
			"Time to execute a block.", blocks)),
		submit: prometheus.NewHistogram(histogram("weir_submit_seconds",
			"Time from when a client hands in a transaction until a block has decided it.", waits)),
		queries: counters("weir_queries_total",
			"Statements, by door (postgresql, http, proof) and outcome (ok, refused, failed).",
			"door", "outcome"),
		query: prometheus.NewHistogramVec(histogram("weir_query_seconds",
			"Time of statements by door, also of those that write and wait for a block.", blocks),
			[]string{"door"}),
		proofs: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "weir_proof_bytes_total", Help: "Bytes of evidence files that were made.",
		}),
		streams: map[uint32]*fates{}, views: map[uint32]prometheus.Counter{}, names: map[string]bool{},
	}
	m.feeds.init()
	m.panics.WithLabelValues(tx.InTransaction)
	m.panics.WithLabelValues(tx.InView)
	for _, door := range []string{PostgreSQL, HTTP, Proof} { // rates begin at 0, not at the first
		for _, outcome := range []string{"ok", "refused", "failed"} {
			m.queries.WithLabelValues(door, outcome)
		}
		m.query.WithLabelValues(door)
	}
	m.registry.MustRegister(m.rows, m.changes, m.rejections, m.execute, m.submit, m.queries, m.query,
		m.panics, m.proofs, m.feeds.open, m.feeds.ended, &scrape{state, &m.feeds},
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// Registry takes further series, such as those of CometBFT.
func (m *Metrics) Registry() prometheus.Registerer { return m.registry }

// Committed counts what a block did. name says what a relation is called.
func (m *Metrics) Committed(c *tx.Committed, name func(id uint32) string) {
	for i := range c.Txs {
		for k := range c.Txs[i].Ops {
			op := &c.Txs[i].Ops[k]
			if op.Relation == 0 || op.Resend || op.Rows == 0 {
				continue
			}
			f := m.streams[op.Relation]
			if f == nil {
				label := m.label(name(op.Relation))
				f = &fates{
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

// label is the name of a relation, as long as there are not too many.
func (m *Metrics) label(name string) string {
	name = strings.ToValidUTF8(name, "?") // the library panics at others
	if !m.names[name] && len(m.names) >= maxRelations {
		return other
	}
	m.names[name] = true
	return name
}

// Executed takes how long a block took.
func (m *Metrics) Executed(d time.Duration) { m.execute.Observe(d.Seconds()) }

// Submitted takes how long the decision on a transaction took, and the name of the code that
// rejects it, if one does.
func (m *Metrics) Submitted(d time.Duration, code string) {
	m.submit.Observe(d.Seconds())
	if code != "" {
		m.rejections.WithLabelValues(code).Inc()
	}
}

// The doors of statements.
const (
	PostgreSQL = "postgresql"
	HTTP       = "http"
	Proof      = "proof"
)

// Asked takes how long a statement took, 0 if it never ran, and how it ended: an SQLSTATE, or
// empty.
func (m *Metrics) Asked(door string, d time.Duration, sqlstate string) {
	if d > 0 {
		m.query.WithLabelValues(door).Observe(d.Seconds())
	}
	m.queries.WithLabelValues(door, outcome(sqlstate)).Inc()
}

// outcome tells what the client has to change from what the operator has to look at.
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

// Proved takes the size of an evidence file.
func (m *Metrics) Proved(bytes int) { m.proofs.Add(float64(bytes)) }
