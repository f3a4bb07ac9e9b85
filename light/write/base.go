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
	"weir/stream/engine"
	"weir/stream/plan"
)

// readWait limits how long a statement waits for the rows that it reads.
const readWait = 30 * time.Second

// verifiedBase presents a verified state to the validators' execution code, and fetches everything
// that the code reads with a proof. A failed fetch panics with an invariant.Fault, so no statement
// continues with missing rows.
type verifiedBase struct {
	*light.StateReader
	v     light.Verified
	units map[ledger.Unit]ledger.Reader
	// querying is set during a query whose result is not part of the signed transaction.
	querying bool
}

// newBase returns the base for a verified state, together with the in-memory state that statements
// need.
func (r *relationCache) newBase(
	ctx context.Context, v light.Verified,
) (*verifiedBase, optimistic.ReadSnapshot, error) {
	x, err := r.state(v)
	g := &verifiedBase{StateReader: v.NewReader(ctx), v: v, units: map[ledger.Unit]ledger.Reader{}}
	return g, optimistic.ReadSnapshot{X: x, Base: g, Height: v.Height(), Now: v.Now()}, err
}

// withTimeout applies readWait to all reads until end is called.
func (g *verifiedBase) withTimeout() (end func()) {
	before := g.Ctx
	ctx, cancel := context.WithTimeoutCause(before, readWait,
		fmt.Errorf("the nodes did not send the rows that the statement reads within %s", readWait))
	g.Ctx = ctx
	return func() { g.Ctx = before; cancel() }
}

// guard is the writepath.Guard for a verified state. It also limits the time spent fetching rows.
func (g *verifiedBase) guard(run func() error) (err error) {
	defer recoverError(&err)
	defer g.withTimeout()()
	return run()
}

// Reader implements writeset.Base.
func (g *verifiedBase) Reader(u ledger.Unit) ledger.Reader {
	if r := g.units[u]; r != nil {
		return r
	}
	var r ledger.Reader = emptyUnit{} // units that the transaction itself has created start empty
	switch def := g.owner(u); {
	case def != nil && g.v.Opened(def.ID):
		invariant.Raise(g.v.CheckTarget(def.ID))
	case def != nil || u == units.System(u.Kind()):
		r = g.Unit(u, def)
	}
	g.units[u] = r
	return r
}

// History implements writeset.Remote.
func (g *verifiedBase) History(p plan.Node) engine.History {
	if err := g.v.CheckSource(p); err != nil && !g.querying {
		invariant.Raise(err)
	}
	return g.StateReader.History(p)
}

// owner returns the relation to which a unit belongs, or nil if the state has none.
func (g *verifiedBase) owner(u ledger.Unit) *catalog.Relation {
	cat := g.v.Catalog()
	switch u.Kind() {
	case units.KindIndex:
		if x := cat.IndexByID(uint32(u.ID())); x != nil {
			return cat.ByID(x.Of)
		}
	case units.KindRows, units.KindConstraint:
		for _, def := range cat.All() {
			if def.Stored() && def.StorageID() == u.ID() {
				return def
			}
		}
	}
	return nil
}

// Log implements writeset.Base. It always fails, because queries read streams through History.
func (g *verifiedBase) Log(ledger.Unit) *eventlog.Log {
	invariant.Raise(fmt.Errorf("a light node has no logs"))
	return nil
}

// WatermarksOf implements writeset.Base.
func (g *verifiedBase) WatermarksOf(uint32) []int64 { return nil }

// emptyUnit is a unit without entries.
type emptyUnit struct{}

func (emptyUnit) Scan(_, _ []byte, _ func(key, value []byte) bool) {}

func (emptyUnit) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i := range keys {
		visit(i, nil)
	}
}

// recoverError, when deferred, converts a Fault or any other panic in a statement into an error, so
// that it cannot crash the process.
func recoverError(err *error) {
	switch p := recover().(type) {
	case nil:
	case invariant.Fault:
		*err = p.Err
	default:
		*err = fmt.Errorf("internal error while evaluating the statement: %v", p)
	}
}

// state returns the in-memory state that validators would have. It is cached until the catalog
// changes.
func (r *relationCache) state(v light.Verified) (*replicated.State, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.full != nil && r.full.Catalog == v.Catalog() {
		return r.full, nil
	}
	x := replicated.NewState(v.Rules(), v.Parameters())
	x.Catalog, x.Engine = v.Catalog(), v.Engine()
	all, _ := x.Catalog.LoadOrder()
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
	r.full = x
	return x, nil
}
