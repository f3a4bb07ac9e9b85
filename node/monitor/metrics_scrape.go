package monitor

import (
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// MetricsState holds the values that are read from the node at scrape time.
type MetricsState struct {
	Height, Checkpoint int64
	BlockTime          time.Time // zero before the first block
	PoolBytes          int
	CacheLoads         uint64
	Disk               []Part
	Views              []View
	Links              []Link
	Databases          []Database
	ViewState          ViewState
	// Awaited is the number of open proposals that wait for the vote of the node's organisation.
	Awaited int
	// Overdue is the number of its scheduled scripts whose last attempt has failed.
	Overdue int
}

// ViewState describes where the operator state of all views resides. Sizes are in bytes.
type ViewState struct {
	Memory, Held, Disk int // Held, the part of Memory pinned until the next checkpoint
	Budget             int // 0 means no limit
	Reads              uint64
	Waited             time.Duration
}

// Part is the disk usage of one part of the node's data.
type Part struct {
	Name  string
	Bytes uint64
}

// View is the status of a materialized view.
type View struct {
	Name, State  string
	Errors, Debt uint64
	// Lag is the last block time minus the watermark of the view's input streams, or nil if they have
	// no watermark.
	Lag     *time.Duration
	Backlog *Backlog // nil if the view has none
}

// Backlog is how much of its two limits the backlog of a view has used, from 0 to 1.
type Backlog struct{ Age, Size float64 }

// scrape is a prometheus.Collector that reads a MetricsState on demand.
type scrape struct {
	state func() MetricsState
	feeds *feeds
}

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, labels, nil)
}

var (
	height     = desc("weir_height", "Height of the last committed block.")
	blockTime  = desc("weir_block_time_seconds", "Block time of the last block, in Unix seconds.")
	checkpoint = desc("weir_checkpoint_height", "Height from which a restart would replay blocks.")
	poolBytes  = desc("weir_pool_bytes", "Bytes of transactions in the mempool.")
	cacheLoads = desc("weir_cache_loads_total", "Pages read from disk into the page cache.")
	stateBytes = desc("weir_state_bytes",
		"State of views: in memory, held (pinned until the next checkpoint), or only on disk.", "where")
	stateBudget = desc("weir_state_budget_bytes", "Memory for the state of views; 0: no limit.")
	stateReads  = desc("weir_state_reads_total", "Chunks of the state of views read from disk.")
	stateWait   = desc("weir_state_wait_seconds_total", "Time that views have waited for their state.")
	diskBytes   = desc("weir_disk_bytes", "Disk usage of the node's data, by part.", "part")
	feedBehind  = desc("weir_feed_behind_blocks",
		"Lag of the slowest changefeed subscriber, in blocks.")
	viewState = desc("weir_view_state", "1 for the state of a view: live, backfilling or suspended.",
		"view", "state")
	viewLag = desc("weir_view_lag_seconds",
		"The last block time minus the watermark of a view's input streams.", "view")
	viewErrors = desc("weir_view_errors", "Rows in <view>_errors.", "view")
	viewDebt   = desc("weir_view_debt_rows", "Work by which a view has exceeded its budget, in rows.",
		"view")
	viewBacklog = desc("weir_view_backlog_ratio",
		"How much of a limit, age or size, the backlog of a view has used. At 1 it cannot catch up.",
		"view", "limit")
	awaited = desc("weir_proposals_awaiting",
		"Open proposals on which the node's organisation can vote, and has not.")
	overdue = desc("weir_scripts_overdue",
		"Scheduled scripts of the node's organisation whose last attempt has failed.")
)

// Describe implements prometheus.Collector.
func (s *scrape) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		height, blockTime, checkpoint, poolBytes, cacheLoads, diskBytes, feedBehind, viewState, viewLag,
		viewErrors, viewDebt, viewBacklog, stateBytes, stateBudget, stateReads, stateWait,
		linkState, linkRows, linkCurrent, linkRelayed, awaited, overdue,
		databaseUp, databaseHeader, databaseSigned,
	} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (s *scrape) Collect(out chan<- prometheus.Metric) {
	now := s.state()
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	gauge(height, float64(now.Height))
	if !now.BlockTime.IsZero() {
		gauge(blockTime, float64(now.BlockTime.UnixMicro())/1e6)
	}
	gauge(checkpoint, float64(now.Checkpoint))
	gauge(awaited, float64(now.Awaited))
	gauge(overdue, float64(now.Overdue))
	gauge(poolBytes, float64(now.PoolBytes))
	gauge(feedBehind, float64(s.feeds.maxLag(now.Height)))
	out <- prometheus.MustNewConstMetric(cacheLoads, prometheus.CounterValue, float64(now.CacheLoads))
	u := now.ViewState
	gauge(stateBytes, float64(u.Memory-u.Held), "memory")
	gauge(stateBytes, float64(u.Held), "held")
	gauge(stateBytes, float64(u.Disk), "disk")
	gauge(stateBudget, float64(u.Budget))
	out <- prometheus.MustNewConstMetric(stateReads, prometheus.CounterValue, float64(u.Reads))
	out <- prometheus.MustNewConstMetric(stateWait, prometheus.CounterValue, u.Waited.Seconds())
	for _, l := range now.Links {
		l.collect(out)
	}
	for _, d := range now.Databases {
		d.collect(gauge)
	}
	for _, p := range now.Disk {
		gauge(diskBytes, float64(p.Bytes), p.Name)
	}
	for _, v := range now.Views[:min(len(now.Views), maxRelations)] {
		v.Name = strings.ToValidUTF8(v.Name, "?")
		gauge(viewState, 1, v.Name, v.State)
		gauge(viewErrors, float64(v.Errors), v.Name)
		gauge(viewDebt, float64(v.Debt), v.Name)
		if v.Backlog != nil {
			gauge(viewBacklog, v.Backlog.Age, v.Name, "age")
			gauge(viewBacklog, v.Backlog.Size, v.Name, "size")
		}
		if v.Lag != nil {
			gauge(viewLag, v.Lag.Seconds(), v.Name)
		}
	}
}
