package linkrelay

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"weir/app"
	"weir/app/link"
	"weir/app/units"
	"weir/client/networks"
	"weir/node/submit"
)

// Relay runs the links of one node.
type Relay struct {
	File    string // links.toml
	App     *app.App
	Gateway *submit.Gateway
	Log     *slog.Logger

	problems sync.Map // by linkID
	workers  sync.Map // the running *worker, by linkID
}

type linkID struct {
	relation uint32
	server   string
}

// scanInterval is how often the links and the file are read.
const scanInterval = 500 * time.Millisecond

// Problem returns the reason why this node cannot relay a link, or "".
func (r *Relay) Problem(relation uint32, server string) string {
	stored, _ := r.problems.Load(linkID{relation, server})
	text, _ := stored.(string)
	return text
}

// Checked reports whether this node relays a link, and the time of the source's newest header that
// had nothing to import, or 0. That time tells a quiet source from a halted or unreachable one,
// which the replicated state cannot.
func (r *Relay) Checked(relation uint32, server string) (micros int64, relayed bool) {
	if w, ok := r.workers.Load(linkID{relation, server}); ok {
		return w.(*worker).checked.Load(), true
	}
	return 0, false
}

// report records the outcome of an attempt, and logs the first failure after a success.
func (r *Relay) report(id linkID, err error) {
	if err == nil {
		r.problems.Delete(id)
	} else if _, known := r.problems.Swap(id, err.Error()); !known {
		r.Log.Warn("cannot relay a link", "server", id.server, "relation", id.relation, "err", err)
	}
}

// Run keeps a worker running for each configured link until ctx is done.
func (r *Relay) Run(ctx context.Context) {
	type job struct {
		linkID
		settings string
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	var running map[job]func()
	for sleep(ctx, scanInterval) {
		next := map[job]func(){}
		for id, n := range r.configured() {
			j := job{id, fmt.Sprint(n)}
			if next[j] = running[j]; next[j] == nil {
				ctx, stop := context.WithCancel(ctx)
				next[j] = stop
				w := &worker{Relay: r, id: id}
				r.workers.Store(id, w)
				workers.Go(func() {
					defer r.workers.CompareAndDelete(id, w)
					w.run(ctx, n)
				})
			}
			delete(running, j)
		}
		for _, stop := range running {
			stop()
		}
		running = next
	}
}

// configured returns the links that this node is to relay.
func (r *Relay) configured() map[linkID]networks.Network {
	var storeErr error // it stops the node elsewhere
	defer app.Recover(&storeErr)
	s := r.App.Snapshot()
	if s == nil || !s.Rules().Writable() {
		return nil
	}
	out := map[linkID]networks.Network{}
	read := sync.OnceValues(func() (networks.File, error) { return networks.Read(r.File) })
	for _, l := range link.All(s.Reader(units.KindLinks)) {
		file, err := read()
		n, found := file[l.Server]
		switch id := (linkID{l.Relation, l.Server}); {
		case l.State == link.Dropped:
			r.report(id, nil)
		case err != nil:
			r.report(id, err)
		case found:
			out[id] = n
		default:
			r.problems.Store(id, "the server is not in this node's config/links.toml")
		}
	}
	return out
}

// sleep waits, and reports whether ctx is still live.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
