package consensus

import (
	"sync"

	"github.com/cometbft/cometbft/blocksync"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/proxy"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/statesync"
	"github.com/go-kit/kit/metrics"
	"github.com/prometheus/client_golang/prometheus"
)

// registering is held while prometheus.DefaultRegisterer is temporarily replaced.
var registering sync.Mutex

// metricsTo returns a provider that registers CometBFT's metrics with the given registry. CometBFT
// itself uses only the process-wide registry, where a second node could not register, and would
// open its own port on all interfaces. If config.toml enables that port, the metrics are registered
// with both.
func metricsTo(
	to prometheus.Registerer, c *cfg.InstrumentationConfig, attendance *Attendance,
) node.MetricsProvider {
	if to == nil {
		return node.DefaultMetricsProvider(c)
	}
	own := *c
	own.Prometheus = true
	return func(chainID string) (
		*consensus.Metrics, *p2p.Metrics, *mempool.Metrics, *sm.Metrics, *proxy.Metrics,
		*blocksync.Metrics, *statesync.Metrics,
	) {
		registering.Lock()
		defer registering.Unlock()
		former := prometheus.DefaultRegisterer
		defer func() { prometheus.DefaultRegisterer = former }()
		prometheus.DefaultRegisterer = to
		if c.Prometheus {
			prometheus.DefaultRegisterer = &teeRegisterer{to, former}
		}
		m, peers, pool, state, app, blocks, snapshots := node.DefaultMetricsProvider(&own)(chainID)
		// Commits do not wait for distant validators, so one commit does not show who is missing.
		m.MissingValidators = derivedGauge{m.MissingValidators, func() int64 {
			count, _ := attendance.silent()
			return count
		}}
		m.MissingValidatorsPower = derivedGauge{m.MissingValidatorsPower, func() int64 {
			_, power := attendance.silent()
			return power
		}}
		return m, peers, pool, state, app, blocks, snapshots
	}
}

// derivedGauge takes a value of its own whenever it is set.
type derivedGauge struct {
	metrics.Gauge
	value func() int64
}

// Set implements metrics.Gauge.
func (g derivedGauge) Set(float64) { g.Gauge.Set(float64(g.value())) }

// teeRegisterer registers collectors with two registries.
type teeRegisterer struct {
	prometheus.Registerer
	also prometheus.Registerer
}

// MustRegister implements prometheus.Registerer.
func (b *teeRegisterer) MustRegister(list ...prometheus.Collector) {
	b.Registerer.MustRegister(list...)
	b.also.MustRegister(list...)
}
