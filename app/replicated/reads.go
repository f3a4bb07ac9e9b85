package replicated

import (
	"cmp"
	"fmt"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/state"
)

// Lane returns the head of a lane.
func (s *Snapshot) Lane(l tx.Lane) (lane.Head, error) {
	return lane.Load(s.Reader(units.KindLanes), l)
}

// Query evaluates a plan once over this snapshot. A scalar error in any row fails the query. It
// cannot be cancelled, so it runs in a circuit, which is limited to QueryRows rows.
func (s *Snapshot) Query(p plan.Node) (rows *engine.Rows, err error) {
	defer Recover(&err)
	return FailOnFault(s.queries.Query(p, s.circuitEnv()))
}

func (s *Snapshot) circuitEnv() engine.Env {
	env := s.Env()
	if env.Vectorized = nil; s.rules.Supports(feature.LargeValues) {
		env.Limits = fn.StoredLimits
	}
	return env
}

// Stream evaluates a plan with the vectorized executor. watch and emit, which may receive the
// leading rows, are called as described for engine.Env. The caller must close the answer.
func (s *Snapshot) Stream(
	p plan.Node, watch func(held int64) error, emit func(*batch.Batch) error,
) (a *engine.Answer, err error) {
	defer Recover(&err)
	env := s.Env()
	env.Watch, env.Emit = watch, emit
	a, err = s.queries.Answer(p, env)
	return a, faultOf(a, err)
}

// Find answers a query by a point lookup, after checking that it is Readable. It returns nil if
// the query needs another executor, and the caller then uses Stream.
func (s *Snapshot) Find(p plan.Node) (a *engine.Answer, err error) {
	q, ok := s.queries.Lookup(p, s)
	if !ok {
		return nil, nil
	}
	defer Recover(&err)
	if err := s.Readable(p); err != nil {
		return nil, err
	}
	def := s.Catalog.ByID(q.Scan.Relation)
	if !def.Stored() {
		cached := s.pieces()
		cached.cachedOnly = true
		return engine.LookupStream(q, cached, QueryRows), nil
	}
	if q.Index != nil {
		return s.queries.LookupStored(q, s.Index(q.Index.ID)), nil
	}
	return s.queries.LookupStored(q, s.Version.Reader(units.RowsOf(def))), nil
}

// Executors returns the executors that Find and then Answer try for a plan.
func (s *Snapshot) Executors(p plan.Node) []engine.Executor {
	env := s.Env()
	env.PointLookups = true
	return s.queries.Executors(p, env)
}

// faultOf returns err, or else the first scalar error in a.
func faultOf(a *engine.Answer, err error) error {
	if err == nil && a.Fault != nil {
		return a.Fault
	}
	return err
}

// FailOnFault converts the first scalar error in rows into an error of the query.
func FailOnFault(rows *engine.Rows, err error) (*engine.Rows, error) {
	if err == nil && rows.Fault != nil {
		return nil, rows.Fault
	}
	return rows, err
}

// Readable returns an error if p reads a relation that is unavailable: 55000 if it is not live, or
// ErrNotKept if its rows at this height have been pruned.
func (s *Snapshot) Readable(p plan.Node) (err error) {
	defer Recover(&err)
	complete := sysunits.Completeness{Rules: s.rules, Errors: s.failedRows}
	if rej := sysunits.CheckLive(p, s.Catalog, s.Status, complete); rej != nil {
		return rej
	}
	return s.checkRetained(p)
}

// failedRows returns the rows of an error relation, or nil if this height does not have them.
func (s *Snapshot) failedRows(errors *catalog.Relation) state.Reader {
	if u := units.RowsOf(errors); s.Version.Keeps(u) && s.ShowsErased(errors) == nil {
		return s.Version.Reader(u)
	}
	return nil
}

// Reasons for suspending a view; see package sysunits.
const (
	ReasonState    = sysunits.ReasonState
	ReasonBudget   = sysunits.ReasonBudget
	ReasonGoverned = sysunits.ReasonGoverned
	ReasonVoted    = sysunits.ReasonVoted
	ReasonRevoked  = sysunits.ReasonRevoked
)

// HasRole reports whether the role exists.
func (s *Snapshot) HasRole(role string) (bool, error) {
	return auth.RoleExists(s.Reader(units.KindAuth), role)
}

// Analyze is like Query, and also measures the rows and the time of each operator.
func (s *Snapshot) Analyze(p plan.Node, clock func() int64) (
	*engine.Rows, *engine.Drawing, error,
) {
	rows, d, err := s.queries.Analyze(p, s.circuitEnv(), clock)
	rows, err = FailOnFault(rows, err)
	return rows, d, err
}

// Profile is like Answer, with the measurements of Analyze.
func (s *Snapshot) Profile(p plan.Node, clock func() int64, watch func(held int64) error) (
	a *engine.Answer, d *engine.Drawing, err error,
) {
	defer Recover(&err)
	env := s.Env()
	env.Watch = watch
	a, d, err = s.queries.Profile(p, env, clock)
	return a, d, faultOf(a, err)
}

// checkRetained rejects a query over a relation whose rows at this height have been pruned (22023)
// or erased.
func (s *Snapshot) checkRetained(p plan.Node) error {
	for _, id := range plan.Inputs(p) {
		if def := s.Catalog.ByID(id); !s.Version.Keeps(units.RowsOf(def)) {
			return ErrNotKept{Relation: def.Name, Height: s.Height()}
		} else if err := cmp.Or(s.KeyErasedAfter(def, s.Height()), s.ShowsErased(def)); err != nil {
			return err
		} else if def.Log() {
			if err := s.checkLogRetained(p, def); err != nil {
				return err
			}
		}
	}
	return nil
}

// ErrNotKept reports that this node retains the requested height, but not for this relation. Its
// SQLSTATE is 22023.
type ErrNotKept struct {
	Relation string
	Height   int64
}

func (e ErrNotKept) Error() string {
	return txt.Sprintf("this node no longer has the rows of %q at height %d: its history of this "+
		"relation is shorter than that of others", e.Relation, e.Height)
}

// Recover converts a panic raised by a corrupt or failing store into an error in *err. It must be
// deferred. Other panics propagate.
func Recover(err *error) { Recovered(recover(), err) }

// Recovered is Recover for a deferred function that has already called recover.
func Recovered(panicked any, err *error) {
	switch p := panicked.(type) {
	case nil:
	case invariant.Fault:
		*err = fmt.Errorf("reading the ledger: %w", p.Err)
	default:
		panic(p)
	}
}
