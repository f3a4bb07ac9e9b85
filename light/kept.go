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

// KeepBytes is how much memory relations may take that are kept whole, by default.
const KeepBytes = 1 << 30

// keeping follows whole relations.
type keeping struct {
	*replica.Keeper
	names   []string
	of      *known // for which the units were found
	missing map[string]bool
}

// Keep makes a light node have all rows of some relations at hand, which may take most bytes of
// memory. Their files are in a folder within dir.
func (l *Light) Keep(names []string, most int64, dir string, log *slog.Logger) {
	l.kept = &keeping{names: names, missing: map[string]bool{}, Keeper: &replica.Keeper{
		Nodes: l.Nodes, Dir: filepath.Join(dir, "keep"), Most: most, Log: log,
	}}
}

// keepOn follows them until ctx ends.
func (l *Light) keepOn(ctx context.Context) error {
	said := ""
	for after := int64(0); ; {
		head, err := l.Follower.Newest(ctx, after+1, math.MaxInt64)
		if err != nil {
			return nil // the follower says why it ended
		}
		after = head.State()
		err = l.kept.follow(ctx, l, head)
		if err != nil && ctx.Err() == nil && err.Error() != said {
			said = err.Error()
			l.kept.Log.Warn("rows that are kept cannot be brought up to date", "err",
				lightclient.Plain(said))
		}
	}
}

func (k *keeping) follow(ctx context.Context, l *Light, head *lightclient.Head) error {
	now, err := l.know(ctx, head)
	if err != nil {
		return err
	}
	if now != k.of {
		wanted := map[proof.Unit]string{}
		for _, name := range k.names {
			def := now.catalog.Find(name)
			missing := def == nil || !def.Stored()
			if missing && !k.missing[name] {
				k.Log.Warn(fmt.Sprintf("%q is not kept: there is no table or view of this name",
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
		k.of = now
	}
	return k.Follow(ctx, head)
}

// keptRows gives a statement what is kept of the relations that it reads.
func (t *trees) keptRows(ctx context.Context, p plan.Node) {
	if t.s.l.kept == nil {
		return
	}
	for _, a := range access.Of(p) {
		def := t.s.catalog.ByID(a.Scan.Relation)
		if t.kept[units.RowsOf(def)] != nil || len(t.s.opened[def.ID]) > 0 {
			continue
		}
		if !t.keep(ctx, units.RowsOf(def)) {
			continue
		}
		for _, x := range t.s.Indexes(def.ID) {
			t.keep(ctx, units.Index(x.ID))
		}
	}
}

func (t *trees) keep(ctx context.Context, u proof.Unit) bool {
	v, ok := t.s.l.kept.At(ctx, t.s.at, u)
	if ok {
		t.kept[u] = v
		t.s.l.roots.put(t.s.Height(), u, v.Root)
	}
	return ok
}

// keptOf reads a path that is kept, nil if it is not.
func (t *trees) keptOf(p access.Path) stored.Reader {
	if p.Index != nil {
		return t.kept[units.Index(p.Index.ID)]
	}
	return t.kept[units.RowsOf(t.s.catalog.ByID(p.Relation))]
}
