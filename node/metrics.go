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
	"weir/app/members"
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
	"weir/stream/fn/texts"
	"weir/stream/window"
)

// listenMetrics starts the listener for metrics and health checks. If the port is in use it only
// logs an error, because that is no reason to stop a validator.
func (n *assembly) listenMetrics(ctx context.Context, start func(string, func() error)) {
	if n.opts.Metrics == "" {
		return
	}
	ln, err := net.Listen("tcp", n.opts.Metrics)
	if err != nil {
		n.opts.Log.Error("cannot serve metrics: free the port, or change metrics under "+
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

// metricsState collects the current values of the node's gauges for a scrape.
func (n *assembly) metricsState() (now monitor.MetricsState) {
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
	now.Awaited, now.Overdue = members.Awaiting(s, n.opts.Name)
	if s == nil {
		return now
	}
	now.Height, now.BlockTime = s.Height(), time.UnixMicro(s.TimeMicros)
	now.Links, now.Databases = n.linkMetrics(s), n.databases.metrics()
	backlogs := s.Backlogs()
	for _, def := range s.Catalog.All() {
		if st, ok := s.Status(def.ID); ok && def.Kind == catalog.View {
			now.Views = append(now.Views, monitor.View{
				Name: labelOf(s.Catalog, def), State: pgcatalog.StateName(st.State),
				Errors: st.ErrorCount, Debt: st.Debt, Lag: lag(s, def),
			})
			if b, ok := backlogs[def.ID]; ok {
				now.Views[len(now.Views)-1].Backlog = &monitor.Backlog{
					Age: float64(s.TimeMicros-*st.Watermark) / float64(max(1, b.Deadline-*st.Watermark)),
					Size: max(float64(b.Used)/float64(max(1, b.Limit)),
						float64(b.Entries)/float64(max(1, s.Params().ViewEntries))),
				}
			}
		}
	}
	return now
}

// labelOf returns a unique metric label for a relation: its name, qualified unless its schema is
// public.
func labelOf(cat *catalog.Catalog, r *catalog.Relation) string {
	switch {
	case r.Schema != catalog.Public:
		return texts.QuoteIdent(cat.SchemaName(r.Schema)) + "." + texts.QuoteIdent(r.Name)
	case strings.ContainsAny(r.Name, `."`):
		return texts.QuoteIdent(r.Name)
	}
	return r.Name
}

// lag returns the time of the last block minus the lowest watermark of the streams on which a view
// depends. It returns nil if none of them has a watermark.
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

// nodeMetrics holds the node's metrics. It is created before the node, and starts counting when the
// node runs.
type nodeMetrics struct {
	*monitor.Metrics
	node   atomic.Pointer[assembly] // nil until the node runs
	work   recentWork
	writes writeCounter
}

func newNodeMetrics() *nodeMetrics {
	c := &nodeMetrics{}
	c.Metrics = monitor.NewMetrics(func() monitor.MetricsState {
		if n := c.node.Load(); n != nil {
			return n.metricsState()
		}
		return monitor.MetricsState{}
	})
	return c
}

// committed returns the callback for committed blocks, which notifies the hub and updates the
// metrics. Blocks that are replayed during startup are not counted, because they were counted
// before the restart.
func (c *nodeMetrics) committed(h *submit.Hub) func(*app.Committed) {
	return func(did *app.Committed) {
		n := c.node.Load()
		if n != nil { // before the writers learn of the block
			c.writes.committed(did, n.app.Snapshot().Catalog)
		}
		if h.Committed(did); n == nil {
			return
		}
		c.work.committed(did)
		cat := n.app.Snapshot().Catalog
		c.Committed(did, func(id uint32) string {
			if r := cat.ByID(id); r != nil {
				return labelOf(cat, r)
			}
			return "dropped" // by a later transaction of the block
		})
	}
}

// statement records a statement received over the PostgreSQL protocol.
func (c *nodeMetrics) statement(took time.Duration, err error) {
	c.Queried(monitor.PostgreSQL, took, sqlstate(err))
}

// recordQuery records a query received at another endpoint.
func (c *nodeMetrics) recordQuery(endpoint string, begun time.Time, err *error) {
	c.Queried(endpoint, time.Since(begun), sqlstate(*err))
}

// submitted records a session's write, if it was committed or rejected.
func (c *nodeMetrics) submitted(begun time.Time, err *error) {
	if rej := tx.AsReject(*err); rej != nil || *err == nil {
		c.decided(begun, rej)
	}
}

// decided records a transaction that the network has committed or rejected.
func (c *nodeMetrics) decided(begun time.Time, rej *tx.Reject) {
	code := ""
	if rej != nil {
		code = rej.Name()
	}
	c.Submitted(time.Since(begun), code)
}

// sqlstate returns the SQLSTATE of err, or "" if err is nil.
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
