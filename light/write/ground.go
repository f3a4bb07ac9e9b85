package write

import (
	"context"
	"fmt"
	"time"

	"weir/app/optimistic"
	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/light"
	"weir/stream/catalog"
)

// readWait bounds how long a statement waits for what it reads.
const readWait = 30 * time.Second

// ground is a verified state as the validators' own code reads it: whatever that asks for is
// fetched with its proof. What cannot be had is raised, so no statement goes on without it.
type ground struct {
	*light.StateReader
	v     light.Verified
	units map[ledger.Unit]ledger.Reader
}

// groundOf is a verified state with what statements need of it in memory.
func (s *Sender) groundOf(
	ctx context.Context, v light.Verified,
) (*ground, optimistic.Ground, error) {
	x, err := s.rules.state(v)
	g := &ground{StateReader: v.NewReader(ctx), v: v, units: map[ledger.Unit]ledger.Reader{}}
	return g, optimistic.Ground{X: x, Base: g, Height: v.Height(), Now: v.Now()}, err
}

// limited bounds what is read until end is called.
func (g *ground) limited() (end func()) {
	before := g.Ctx
	ctx, cancel := context.WithTimeoutCause(before, readWait,
		fmt.Errorf("the nodes have not sent what the statement reads within %s", readWait))
	g.Ctx = ctx
	return func() { g.Ctx = before; cancel() }
}

// guard is the writepath.Guard for a verified state. It also limits the time spent fetching rows.
func (g *ground) guard(run func() error) (err error) {
	defer caught(&err)
	defer g.limited()()
	return run()
}

// Reader implements staged.Base.
func (g *ground) Reader(u ledger.Unit) ledger.Reader {
	if r := g.units[u]; r != nil {
		return r
	}
	var r ledger.Reader = nothing{} // of what the block has made itself
	switch def := g.owner(u); {
	case def != nil && g.v.Opened(def.ID):
		invariant.Raise(sealed(def))
	case def != nil || u == units.System(u.Kind()):
		r = g.Unit(u, def)
	}
	g.units[u] = r
	return r
}

// owner is the relation that a unit belongs to, nil if the state has none.
func (g *ground) owner(u ledger.Unit) *catalog.Relation {
	cat := g.v.Catalog()
	switch u.Kind() {
	case units.KindIndex:
		if x := cat.IndexByID(uint32(u.ID())); x != nil {
			return cat.ByID(x.Of)
		}
	case units.KindRows, units.KindJudged:
		for _, def := range cat.All() {
			if def.Stored() && def.StorageID() == u.ID() {
				return def
			}
		}
	}
	return nil
}

// Log implements staged.Base. Queries read streams through History.
func (g *ground) Log(ledger.Unit) *eventlog.Log {
	invariant.Raise(fmt.Errorf("a light node has no logs"))
	return nil
}

// Watermarks implements staged.Base.
func (g *ground) Watermarks() map[uint32][]int64 { return nil }

// nothing is a unit without entries.
type nothing struct{}

func (nothing) Scan(_, _ []byte, _ func(key, value []byte) bool) {}

func (nothing) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i := range keys {
		visit(i, nil)
	}
}

// caught makes an error of what a statement has raised, or has broken: neither may end the process.
func caught(err *error) {
	switch p := recover().(type) {
	case nil:
	case invariant.Fault:
		*err = p.Err
	default:
		*err = fmt.Errorf("the statement breaks its evaluation: %v", p)
	}
}

// state is what validators have in memory, as long as the catalog is the same.
func (r *relations) state(v light.Verified) (*replicated.State, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.whole != nil && r.whole.Catalog == v.Catalog() {
		return r.whole, nil
	}
	x := replicated.NewState(v.Rules().Version, v.Parameters())
	x.Catalog, x.Engine = v.Catalog(), v.Engine()
	all, _ := x.Catalog.InOrder()
	for _, def := range all {
		if err := x.AddRelation(def); err != nil {
			return nil, err
		}
		if st, ok := v.Status(def.ID); ok {
			x.Status[def.ID] = &st
		}
		for _, i := range v.Indexes(def.ID) {
			x.Indexes[def.ID] = append(x.Indexes[def.ID], &replicated.Index{Def: i})
		}
	}
	r.whole = x
	return x, nil
}
