package node

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"weir/node/backup"
	"weir/node/config"
	"weir/node/homecopy"
)

// scheduleBackups starts the backups of [backup] in weir.toml. Their failures never stop the node.
func (n *assembly) scheduleBackups(
	ctx context.Context, start func(string, func() error), copies *homecopy.Server,
) {
	c, home := n.opts.Backup, n.opts.Home
	if c.To == "" {
		return
	}
	o := backup.Options{
		To: config.Resolve(home, c.To), Identity: config.Resolve(home, c.Identity),
		Keep: c.Keep, Erased: c.Erased, Window: n.opts.Ledger.HistoryBlocks,
	}
	s := &backup.Schedule{
		Home: home, Source: backup.Source{Location: o.To, Identity: o.Identity},
		Interval: time.Duration(c.Interval), Erased: n.admin.erased, Log: n.opts.Log,
		Take: func(ctx context.Context) (res *backup.Result, err error) {
			defer func() {
				if r := recover(); r != nil { // stores panic on damaged data
					err = fmt.Errorf("reading the copy of the home: %v", r)
				}
			}()
			err = copies.WithCopy(func(dir string) (err error) {
				o.Home = dir
				res, err = backup.Take(ctx, o)
				return err
			})
			return res, err
		},
	}
	n.gauge("weir_backup_interval_seconds", "Time between scheduled backups.", s.Interval.Seconds)
	n.gauge("weir_backup_last_success_timestamp_seconds",
		"When the newest backup began; 0 if none is known.",
		func() float64 { return float64(s.LastSuccess()) })
	start("scheduled backups", func() error {
		if n.app.Snapshot() != nil || n.hub.Reach(ctx, n.gen.Initial+1) == nil {
			s.Run(ctx)
		}
		return nil
	})
}

// gauge exports a value that is read at each scrape.
func (n *assembly) gauge(name, help string, value func() float64) {
	n.count.Registry().MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value))
}
