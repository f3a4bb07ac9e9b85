package replicated

import (
	"fmt"

	"weir/app/auth"
	"weir/app/entries"
	"weir/app/lane"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Lane is where a lane stands.
func (s *Snapshot) Lane(l tx.Lane) (lane.Head, error) {
	return lane.Load(s.Reader(units.KindLanes), l)
}

// Query evaluates a plan once over this snapshot. A scalar error of any row is the query's.
func (s *Snapshot) Query(p plan.Node) (rows *engine.Rows, err error) {
	defer Recover(&err)
	return Whole(s.queries.Query(p, s.Env()))
}

// Answer is Query in columns, followed by watch: see engine.Env.
func (s *Snapshot) Answer(p plan.Node, watch func(held int64) error) (a *engine.Answer, err error) {
	defer Recover(&err)
	env := s.Env()
	env.Watch = watch
	a, err = s.queries.Answer(p, env)
	return a, faultOf(a, err)
}

// Find answers a query by a point lookup, after checking that it is Readable. It returns nil if
// the query needs another executor, and the caller then uses Answer.
func (s *Snapshot) Find(p plan.Node) (a *engine.Answer, err error) {
	q, ok := s.queries.Lookup(p)
	if !ok {
		return nil, nil
	}
	defer Recover(&err)
	if err := s.Readable(p); err != nil {
		return nil, err
	}
	def := s.Catalog.ByID(q.Scan.Relation)
	if !def.Stored() {
		return engine.LookupStream(q, pieces{Snapshot: s, cached: true}, QueryRows), nil
	}
	return s.queries.LookupStored(q, s.Version.Reader(units.RowsOf(def))), nil
}

// Executors returns the executors that Find and then Answer try for a plan.
func (s *Snapshot) Executors(p plan.Node) []engine.Executor {
	env := s.Env()
	env.PointLookups = true
	return s.queries.Executors(p, env)
}

// faultOf makes a query fail with the first scalar error of its rows.
func faultOf(a *engine.Answer, err error) error {
	if err == nil && a.Fault != nil {
		return a.Fault
	}
	return err
}

// Whole makes a query fail with the first scalar error of its rows.
func Whole(rows *engine.Rows, err error) (*engine.Rows, error) {
	if err == nil && rows.Fault != nil {
		return nil, rows.Fault
	}
	return rows, err
}

// Readable refuses a query over a relation that does not answer: 55000 for one that is not live,
// ErrNotKept for one whose rows of this height are gone.
func (s *Snapshot) Readable(p plan.Node) error {
	if rej := entries.NotLive(p, s.Catalog, s.Status); rej != nil {
		return rej
	}
	return s.kept(p)
}

// Why a view is suspended: see entries.
const (
	ReasonState    = entries.ReasonState
	ReasonBudget   = entries.ReasonBudget
	ReasonGoverned = entries.ReasonGoverned
	ReasonVoted    = entries.ReasonVoted
	ReasonRevoked  = entries.ReasonRevoked
)

// HasRole reports whether there is such a role.
func (s *Snapshot) HasRole(role string) (bool, error) {
	return auth.RoleExists(s.Reader(units.KindAuth), role)
}

// Analyze evaluates a plan as Query does, and counts the rows and the time of each operator.
func (s *Snapshot) Analyze(p plan.Node, clock func() int64) (
	*engine.Rows, *engine.Drawing, error,
) {
	rows, d, err := s.queries.Analyze(p, s.Env(), clock)
	rows, err = Whole(rows, err)
	return rows, d, err
}

// Profile is Answer with the counts of Analyze.
func (s *Snapshot) Profile(p plan.Node, clock func() int64, watch func(held int64) error) (
	a *engine.Answer, d *engine.Drawing, err error,
) {
	defer Recover(&err)
	env := s.Env()
	env.Watch = watch
	a, d, err = s.queries.Profile(p, env, clock)
	return a, d, faultOf(a, err)
}

// kept refuses a query over relations of which this node does not keep so old rows: 22023.
func (s *Snapshot) kept(p plan.Node) error {
	for _, id := range plan.Inputs(p) {
		if def := s.Catalog.ByID(id); !s.Version.Keeps(units.RowsOf(def)) {
			return ErrNotKept{Relation: def.Name, Height: s.Height()}
		} else if err := s.KeyErasedAfter(def, s.Height()); err != nil {
			return err
		} else if def.Log() {
			if err := s.logKept(p, def); err != nil {
				return err
			}
		}
	}
	return nil
}

// ErrNotKept is a question about a height at which this node keeps others, but not this relation:
// 22023.
type ErrNotKept struct {
	Relation string
	Height   int64
}

func (e ErrNotKept) Error() string {
	return fmt.Sprintf("this node no longer has the rows of %q at height %d: its history of this "+
		"relation is shorter than that of others", e.Relation, e.Height)
}

// Recover turns the panic of a damaged or failing store into an error of whoever reads. It is
// deferred; other panics go on.
func Recover(err *error) { Recovered(recover(), err) }

// Recovered does it for a deferred function, which alone can recover.
func Recovered(panicked any, err *error) {
	switch p := panicked.(type) {
	case nil:
	case invariant.Fault:
		*err = fmt.Errorf("reading the ledger: %w", p.Err)
	default:
		panic(p)
	}
}
