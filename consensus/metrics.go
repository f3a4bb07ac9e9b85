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
	"github.com/prometheus/client_golang/prometheus"
)

// registering is held while prometheus.DefaultRegisterer is temporarily replaced.
var registering sync.Mutex

// metricsTo returns a provider that registers CometBFT's metrics with the given registry. CometBFT
// itself uses only the process-wide registry, where a second node could not register, and would
// open its own port on all interfaces. If config.toml enables that port, the metrics are registered
// with both.
func metricsTo(to prometheus.Registerer, c *cfg.InstrumentationConfig) node.MetricsProvider {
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
		return node.DefaultMetricsProvider(&own)(chainID)
	}
}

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
