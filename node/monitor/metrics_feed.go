package monitor

import (
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// feeds are the readers of changes that are being served now.
type feeds struct {
	open  *prometheus.GaugeVec   // door
	ended *prometheus.CounterVec // reason

	mu  sync.Mutex
	all map[*Feed]struct{}
}

func (f *feeds) init() {
	f.all = map[*Feed]struct{}{}
	f.open = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "weir_feeds", Help: "Readers of changes that are being served, by door.",
	}, []string{"door"})
	f.ended = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "weir_feed_ended_total", Help: "Readers of changes that have ended, by reason.",
	}, []string{"reason"})
	f.open.WithLabelValues(HTTP)
	f.open.WithLabelValues(PostgreSQL)
	f.ended.WithLabelValues("client")
}

// behind is by how many blocks the last reader is behind a height.
func (f *feeds) behind(height int64) (most int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for one := range f.all {
		most = max(most, height-one.at.Load())
	}
	return most
}

// Feed is one reader of changes.
type Feed struct {
	of   *feeds
	door string
	at   atomic.Int64
	once sync.Once
}

// Feed notes that a reader begins above a height.
func (m *Metrics) Feed(door string, height int64) *Feed {
	f := &Feed{of: &m.feeds, door: door}
	f.at.Store(height)
	m.feeds.mu.Lock()
	m.feeds.all[f] = struct{}{}
	m.feeds.mu.Unlock()
	m.feeds.open.WithLabelValues(door).Inc()
	return f
}

// At notes that the reader has the changes up to a height.
func (f *Feed) At(height int64) { f.at.Store(height) }

// End notes that the reader is gone. The reason is a word of the source, such as "client", "slow"
// or "dropped", never text from elsewhere.
func (f *Feed) End(reason string) {
	f.once.Do(func() {
		f.of.mu.Lock()
		delete(f.of.all, f)
		f.of.mu.Unlock()
		f.of.open.WithLabelValues(f.door).Dec()
		f.of.ended.WithLabelValues(reason).Inc()
	})
}
