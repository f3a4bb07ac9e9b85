package monitor

import (
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// feeds tracks the active changefeed subscriptions.
type feeds struct {
	open  *prometheus.GaugeVec   // label: door
	ended *prometheus.CounterVec // label: reason

	mu  sync.Mutex
	all map[*Feed]struct{}
}

func (f *feeds) init() {
	f.all = map[*Feed]struct{}{}
	f.open = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "weir_feeds", Help: "Active changefeed subscriptions, by endpoint.",
	}, []string{"door"})
	f.ended = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "weir_feed_ended_total", Help: "Ended changefeed subscriptions, by reason.",
	}, []string{"reason"})
	f.open.WithLabelValues(HTTP)
	f.open.WithLabelValues(PostgreSQL)
	f.ended.WithLabelValues("client")
}

// maxLag returns the number of blocks by which the slowest subscriber is behind height.
func (f *feeds) maxLag(height int64) (lag int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for one := range f.all {
		lag = max(lag, height-one.at.Load())
	}
	return lag
}

// Feed tracks one changefeed subscription.
type Feed struct {
	feeds    *feeds
	endpoint string
	at       atomic.Int64
	once     sync.Once
}

// Feed registers a subscription that starts after height.
func (m *Metrics) Feed(endpoint string, height int64) *Feed {
	f := &Feed{feeds: &m.feeds, endpoint: endpoint}
	f.at.Store(height)
	m.feeds.mu.Lock()
	m.feeds.all[f] = struct{}{}
	m.feeds.mu.Unlock()
	m.feeds.open.WithLabelValues(endpoint).Inc()
	return f
}

// At records that the subscriber has received the changes up to height.
func (f *Feed) At(height int64) { f.at.Store(height) }

// End records the end of the subscription. reason becomes a label value, so it must be a constant
// such as "client", "slow" or "dropped".
func (f *Feed) End(reason string) {
	f.once.Do(func() {
		f.feeds.mu.Lock()
		delete(f.feeds.all, f)
		f.feeds.mu.Unlock()
		f.feeds.open.WithLabelValues(f.endpoint).Dec()
		f.feeds.ended.WithLabelValues(reason).Inc()
	})
}
