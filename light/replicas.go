package light

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"

	"weir/app/units"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/light/replica"
	"weir/stream/access"
	"weir/stream/plan"
	stored "weir/stream/state"
)

// KeepBytes is the default memory limit for local replicas.
const KeepBytes = 1 << 30

// replicaSet maintains the local replicas of the relations named by --replicate.
type replicaSet struct {
	*replica.Keeper
	names   []string
	meta    *metadata // the metadata from which the units were resolved
	missing map[string]bool
}

// Keep configures local replicas of the named relations, limited to maxBytes of memory. Their files
// are stored in a subdirectory of dir.
func (l *Light) Keep(names []string, maxBytes int64, dir string, log *slog.Logger) {
	l.replicas = &replicaSet{names: names, missing: map[string]bool{}, Keeper: &replica.Keeper{
		Nodes: l.Nodes, Dir: filepath.Join(dir, "keep"), MaxBytes: maxBytes, Log: log,
	}}
}

// runReplicas keeps the replicas up to date until ctx is cancelled.
func (l *Light) runReplicas(ctx context.Context) error {
	logged := ""
	for after := int64(0); ; {
		head, err := l.Follower.Newest(ctx, after+1, math.MaxInt64)
		if err != nil {
			return nil // the follower reports its own error
		}
		after = head.State()
		err = l.replicas.follow(ctx, l, head)
		if err != nil && ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			l.replicas.Log.Warn("cannot update the local replicas", "err",
				lightclient.Plain(logged))
		}
	}
}

func (k *replicaSet) follow(ctx context.Context, l *Light, head *lightclient.Head) error {
	now, err := l.loadMetadata(ctx, head)
	if err != nil {
		return err
	}
	if now != k.meta {
		wanted := map[proof.Unit]string{}
		for _, name := range k.names {
			def := now.catalog.Find(name)
			missing := def == nil || !def.Stored()
			if missing && !k.missing[name] {
				k.Log.Warn(fmt.Sprintf("%q is not replicated: there is no table or view of this name",
					lightclient.Plain(name)))
			}
			if k.missing[name] = missing; missing {
				continue
			}
			wanted[units.RowsOf(def)] = def.Name
			for _, x := range now.indexes[def.ID] {
				wanted[units.Index(x.ID)] = def.Name
			}
		}
		k.Keep(wanted)
		k.meta = now
	}
	return k.Follow(ctx, head)
}

// useReplicas attaches the replicas of the relations and indexes that a plan reads, where
// available.
func (t *fetchedRows) useReplicas(ctx context.Context, p plan.Node) {
	if t.s.l.replicas == nil {
		return
	}
	for _, a := range access.Of(p) {
		def := t.s.catalog.ByID(a.Scan.Relation)
		if t.replicas[units.RowsOf(def)] != nil || len(t.s.opened[def.ID]) > 0 {
			continue
		}
		if !t.useReplica(ctx, units.RowsOf(def)) {
			continue
		}
		for _, x := range t.s.Indexes(def.ID) {
			t.useReplica(ctx, units.Index(x.ID))
		}
	}
}

func (t *fetchedRows) useReplica(ctx context.Context, u proof.Unit) bool {
	v, ok := t.s.l.replicas.At(ctx, t.s.at, u)
	if ok {
		t.replicas[u] = v
		t.s.l.roots.put(t.s.Height(), u, v.Root)
	}
	return ok
}

// replicaOf returns a reader of the replica for a path, or nil if there is none.
func (t *fetchedRows) replicaOf(p access.Path) stored.Reader {
	if p.Index != nil {
		return t.replicas[units.Index(p.Index.ID)]
	}
	return t.replicas[units.RowsOf(t.s.catalog.ByID(p.Relation))]
}
