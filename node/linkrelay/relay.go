package linkrelay

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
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
	// Database is the name of the private database that App executes, or "".
	Database  string
	Databases Databases
	Now       func() time.Time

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
					if n == nil {
						w.runDatabase(ctx)
					} else {
						w.run(ctx, *n)
					}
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

// StepAll takes the place of Run in a test network. It relays at most one message for each link to
// a database, in a fixed order, and reports whether it has imported any.
func (r *Relay) StepAll(ctx context.Context) (imported bool) {
	links := r.configured()
	for _, id := range slices.SortedFunc(maps.Keys(links), func(a, b linkID) int {
		return cmp.Or(cmp.Compare(a.relation, b.relation), cmp.Compare(a.server, b.server))
	}) {
		stored, _ := r.workers.LoadOrStore(id, &worker{Relay: r, id: id})
		pause, err := stored.(*worker).stepDatabase(ctx)
		r.report(id, err)
		imported = imported || err == nil && pause == 0
	}
	return imported
}

// configured returns the links that this node is to relay, with nil for those to a database.
func (r *Relay) configured() map[linkID]*networks.Network {
	var storeErr error // it stops the node elsewhere
	defer app.Recover(&storeErr)
	s := r.App.Snapshot()
	if s == nil || !s.Rules().Writable() {
		return nil
	}
	out, links := map[linkID]*networks.Network{}, s.Reader(units.KindLinks)
	read := sync.OnceValues(func() (networks.File, error) { return networks.Read(r.File) })
	for _, l := range link.All(links) {
		id := linkID{l.Relation, l.Server}
		if l.State == link.Dropped {
			r.report(id, nil)
			continue
		}
		if server := link.LoadServer(links, l.Server); server.Database != "" {
			if _, err := r.organisationOf(s, server.Owner); err != nil {
				r.problems.Store(id, err.Error())
			} else {
				out[id] = nil
			}
			continue
		}
		file, err := read()
		switch n, found := file[r.section(l.Server)]; {
		case err != nil:
			r.report(id, err)
		case found:
			out[id] = &n
		case r.Database != "":
			r.problems.Store(id,
				fmt.Sprintf("this node's config/links.toml has no section [%q]", r.section(l.Server)))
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
