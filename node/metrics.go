package node

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/home"
	"weir/node/httpapi"
	"weir/node/monitor"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/submit"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/window"
)

// listenMetrics opens the port of metrics and health checks. A validator whose port is taken has
// better things to do than to stop: it goes on without.
func (n *assembly) listenMetrics(ctx context.Context, start func(string, func() error)) {
	if n.opts.Metrics == "" {
		return
	}
	ln, err := net.Listen("tcp", n.opts.Metrics)
	if err != nil {
		n.opts.Log.Error("no metrics are served: free the port, or set another one as metrics under "+
			"[listen] in weir.toml", "err", err)
		return
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", n.count.Handler())
	for _, r := range n.health().Routes() {
		mux.Handle(r.Pattern, httpapi.Answer(r.Handle, n.opts.Log))
	}
	var served http.Handler = mux
	if config.IsLocal(n.opts.Metrics) {
		served = authn.Hosts(n.opts.Names, mux)
	}
	start("metrics", func() error { return monitor.ServeMetrics(ctx, ln, served, n.opts.Log) })
}

// measured is how the node stands, for a scrape.
func (n *assembly) measured() (now monitor.MetricsState) {
	_, now.PoolBytes = n.app.PoolLen()
	now.Checkpoint = n.app.Durable()
	now.CacheLoads = n.app.Ledger().Cache().Loads
	u := n.app.StateUsage()
	now.ViewState = monitor.ViewState{
		Memory: u.Memory, Held: u.Held, Disk: u.Disk, Budget: u.Limit, Reads: u.Reads,
		Waited: time.Duration(u.WaitedMicros) * time.Microsecond,
	}
	if parts, err := home.Usage(n.opts.Home, n.kv); err == nil {
		for _, p := range parts {
			now.Disk = append(now.Disk, monitor.Part(p))
		}
	}
	s := n.app.Snapshot()
	if s == nil {
		return now
	}
	now.Height, now.BlockTime = s.Height(), time.UnixMicro(s.TimeMicros)
	for _, def := range s.Catalog.All() {
		if st, ok := s.Status(def.ID); ok && def.Kind == catalog.View {
			now.Views = append(now.Views, monitor.View{
				Name: labelOf(s.Catalog, def), State: pgcatalog.StateName(st.State),
				Errors: st.ErrorCount, Debt: st.Debt, Lag: lag(s, def),
			})
		}
	}
	return now
}

// labelOf is a name that no other relation has: with its schema, unless that is public.
func labelOf(cat *catalog.Catalog, r *catalog.Relation) string {
	switch {
	case r.Schema != catalog.Public:
		return expr.QuoteIdent(cat.SchemaName(r.Schema)) + "." + expr.QuoteIdent(r.Name)
	case strings.ContainsAny(r.Name, `."`):
		return expr.QuoteIdent(r.Name)
	}
	return r.Name
}

// lag is the time of the last block less the lowest watermark of the streams below a view, nil if
// none has one.
func lag(s *app.Snapshot, view *catalog.Relation) *time.Duration {
	lowest, seen := int64(window.None), map[uint32]bool{}
	var visit func(id uint32)
	visit = func(id uint32) {
		r := s.Catalog.ByID(id)
		if r == nil || seen[id] {
			return
		}
		seen[id] = true
		for _, mark := range s.Watermarks(id) {
			if mark != window.None && (lowest == window.None || mark < lowest) {
				lowest = mark
			}
		}
		for _, in := range r.Inputs {
			visit(in)
		}
	}
	visit(view.ID)
	if lowest == window.None {
		return nil
	}
	d := time.Duration(s.TimeMicros-lowest) * time.Microsecond
	return &d
}

// counts are the node's metrics. They begin before the node runs, and count from then on.
type counts struct {
	*monitor.Metrics
	node atomic.Pointer[assembly] // nil until it runs
}

func newCounts() *counts {
	c := &counts{}
	c.Metrics = monitor.NewMetrics(func() monitor.MetricsState {
		if n := c.node.Load(); n != nil {
			return n.measured()
		}
		return monitor.MetricsState{}
	})
	return c
}

// committed tells the hub what blocks did, and counts those that come while the node runs: it has
// counted those that it executes again.
func (c *counts) committed(h *submit.Hub) func(*app.Committed) {
	return func(did *app.Committed) {
		h.Committed(did)
		n := c.node.Load()
		if n == nil {
			return
		}
		cat := n.app.Snapshot().Catalog
		c.Committed(did, func(id uint32) string {
			if r := cat.ByID(id); r != nil {
				return labelOf(cat, r)
			}
			return "dropped" // by a later transaction of the block
		})
	}
}

// statement counts one that came over the PostgreSQL wire.
func (c *counts) statement(took time.Duration, err error) {
	c.Asked(monitor.PostgreSQL, took, sqlstate(err))
}

// asked counts one that came another way.
func (c *counts) asked(door string, begun time.Time, err *error) {
	c.Asked(door, time.Since(begun), sqlstate(*err))
}

// submitted counts a write of a session.
func (c *counts) submitted(begun time.Time, err *error) {
	if rej := tx.AsReject(*err); rej != nil || *err == nil {
		c.decided(begun, rej)
	}
}

// decided counts a transaction that the network has applied or rejected.
func (c *counts) decided(begun time.Time, rej *tx.Reject) {
	code := ""
	if rej != nil {
		code = rej.Name()
	}
	c.Submitted(time.Since(begun), code)
}

// sqlstate is that of an error, empty for none.
func sqlstate(err error) string {
	if err == nil {
		return ""
	}
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return e.SQLState
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.SQLState
	}
	if e := tx.AsReject(err); e != nil {
		return e.SQLState
	}
	return "XX000"
}
