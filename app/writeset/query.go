package writeset

import (
	"cmp"
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/table"
	"weir/app/tx"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/barrier"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/value"
)

// Env returns the environment for expressions.
func (s *State) Env() fn.Env {
	env := fn.Env{
		Now: s.timeFor(s.Began), Role: s.Member.Role, Meter: s.Calls, Draws: draws{s}, Clock: draws{s},
		Limits:    fn.LimitsFor(s.X.Rules.Supports(feature.LargeValues)),
		Registers: s.Loaded.registers, Stack: &s.stack,
	}
	if s.Subject != "" || s.Member.Session != "" || s.Custom != nil {
		env.Caller = &expr.Caller{Subject: s.Subject, SessionRole: s.Member.Session, Settings: s.Custom}
	}
	return env
}

// QueryEnv returns the environment for a query, which includes all writes so far.
func (s *State) QueryEnv(p plan.Node) engine.Env {
	s.NeedsStep = s.NeedsStep || p == nil || slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool {
		def := s.Catalog().ByID(id)
		return def == nil || !def.Grows()
	})
	env := engine.Env{
		BlockTime: s.timeFor(s.Began), Clock: draws{s},
		Rules: s.X.Rules, Replayed: true, WatermarksOf: s.Base.WatermarksOf,
		CallWork:  replicated.CallWork(s.X.Rules, &s.X.Params),
		Limits:    fn.LimitsFor(s.X.Rules.Supports(feature.LargeValues)),
		Relations: rows{s, p != nil}, History: history{s.logs()},
	}
	if r, ok := s.Base.(Remote); ok {
		env.History = r.History(p)
	}
	if s.X.Rules.Supports(feature.IndexedWrites) {
		env.Indexes = indexes{s}
	}
	if s.X.Rules.Supports(feature.AccessPlanner) {
		env.Seeks, env.MaxRounds = true, engine.QueryRounds
	}
	return env
}

func (s *State) logs() replicated.History {
	return replicated.History{
		Log: s.Base.Log, Relation: s.logRelation, Erased: s.X.Erased, Budget: s.Budget,
	}
}

// Pieces returns the chunks of all relations, including all writes so far. base is the snapshot
// below the State. Reading them is not metered, so they are only for queries that validators do not
// execute.
func (s *State) Pieces(base *replicated.Snapshot) engine.Pieces {
	return base.PiecesOf(s.Engine(), s.Relation, rows{s, false}, s.logs())
}

// history reads logs for a transaction. A read error is local to this node, so it is raised as a
// storage fault rather than treated as a rejection or a broken invariant.
type history struct{ replicated.History }

// Rows implements engine.History.
func (h history) Rows(id uint32, after int64, limit int) (*batch.Batch, int64, bool, error) {
	rows, next, more, err := h.History.Rows(id, after, limit)
	replicated.OrFault(err)
	return rows, next, more, nil
}

// rows reads tables through their overlays, and everything else from the base.
type rows struct {
	s *State
	// counted is set for the queries of statements. A backfill reads in order, and pays for the pages
	// of its view when it writes them.
	counted bool
}

func (r rows) base(u ledger.Unit) state.Reader {
	if r.counted && r.s.Budget.Meters() {
		return r.s.meteredReader(u)
	}
	return r.s.reader(u)
}

// Relation implements state.Relations.
func (r rows) Relation(id uint32) state.Reader {
	if o := r.s.Substitutes[id]; o != nil {
		return o
	}
	// A view may reuse the ids of a table that was written to and then rolled back.
	if r.s.written[id] && r.s.Relation(id) != nil && r.s.Relation(id).Def.Grows() {
		return r.seen(r.s.RowsOf(id))
	}
	// A view that is about to be rebuilt may have new storage, which is empty until the commit.
	if old := r.s.X.Relations[id]; old != nil &&
		(old.Def.Kind == catalog.View || old.Def.Kind == catalog.Errors) {
		return r.base(r.s.X.RowsOf(id))
	}
	return r.base(r.s.RowsOf(id))
}

// Answer evaluates the query of a statement, charging the transaction's budget. It strips the
// hidden columns.
func (s *State) Answer(source plan.Node) ([][]value.Datum, *tx.Reject) {
	source = s.filled(source)
	if rej := s.MayRead(source); rej != nil {
		return nil, rej
	}
	s.guardReadings(source)
	if rows, ok := s.answerPoint(source); ok {
		return rows, nil
	}
	all, rej := s.answerLive(source)
	if rej != nil {
		return nil, rej
	}
	for i, r := range all.Rows {
		all.Rows[i] = r[:len(all.Visible)]
	}
	return all.Rows, nil
}

// AnswerAll is like Answer, but keeps the hidden columns.
func (s *State) AnswerAll(source plan.Node) (*engine.Rows, *tx.Reject) {
	source = s.filled(source)
	if rej := s.MayRead(source); rej != nil {
		return nil, rej
	}
	s.guardReadings(source)
	return s.answerLive(source)
}

// answerLive evaluates a plan that the role may read, unless one of its relations is not live.
func (s *State) answerLive(source plan.Node) (*engine.Rows, *tx.Reject) {
	source, rej := s.Readable(source)
	if rej != nil {
		return nil, rej
	}
	filled, rej := s.withVisible(source)
	if rej != nil {
		return nil, rej
	}
	rows, rej := s.answer(filled)
	if rej != nil {
		return nil, rej
	}
	s.warnOfFailedRows(source)
	return rows, nil
}

// Eval evaluates expressions that reference no columns.
func (s *State) Eval(list []expr.Expr) ([]value.Datum, *tx.Reject) {
	return table.EvalAll(list, nil, s.Env())
}

// Readable returns p with the transaction's new views expanded, or a rejection if it reads a
// relation that is not live.
func (s *State) Readable(p plan.Node) (plan.Node, *tx.Reject) {
	if rej := s.Planning(func(m *cost.Meter) {
		if expanded := s.expandNewViews(m, p); expanded != p {
			m.PayCompile(expanded)
			if p = expanded; s.session && s.Budget == nil {
				// The node's optimizer is next, and a stored plan does not say what its plain views hide.
				p = barrier.Guard(p, func(*plan.Scan) bool { return true }, barrier.Leaky)
			}
		}
	}); rej != nil {
		return nil, rej
	}
	if rej := cmp.Or(s.checkStagedReads(p), s.refuseStale(p)); rej != nil {
		return nil, rej
	}
	if rej := s.CheckOwnWrites(p); rej != nil {
		return nil, rej
	}
	visited := int64(0)
	rej := sysunits.CheckLive(p, s.Catalog(), func(id uint32) (catalog.Status, bool) {
		if visited++; s.Catalog().ByID(id) != nil {
			visited += int64(s.Catalog().ByID(id).DependencyCost())
		}
		return s.status(id)
	}, s.completeness())
	if rej == nil && !s.X.Rules.Has(legacy.ViewsKeepErasedRows) {
		rej = s.refuseSuspendedErrors(p)
	}
	for _, id := range plan.Inputs(p) {
		rej = cmp.Or(rej, s.refuseStaleLink(id))
	}
	if !s.X.Rules.Has(legacy.UnmeteredPlanning) {
		s.Budget.Take(visited / statusesPerUnit)
	}
	return p, rej
}

// refuseSuspendedErrors rejects a plan that reads the errors of a suspended view. They may quote a
// row that was erased below it, whatever the reason of its own suspension is.
func (s *State) refuseSuspendedErrors(p plan.Node) *tx.Reject {
	for _, id := range plan.Inputs(p) {
		if def := s.Catalog().ByID(id); def != nil && def.Kind == catalog.Errors {
			if st, _ := s.status(def.Of); st.State == catalog.Suspended {
				return sysunits.CheckLive(&plan.Scan{Relation: def.Of}, s.Catalog(), s.status, s.completeness())
			}
		}
	}
	return nil
}

// completeness returns the check for failed rows.
func (s *State) completeness() sysunits.Completeness {
	c := sysunits.Completeness{Rules: s.X.Rules, Budget: s.Budget, Waived: s.Unsealed()}
	c.Errors = func(def *catalog.Relation) state.Reader { return rows{s, true}.Relation(def.ID) }
	if remote, ok := s.Base.(Remote); ok {
		c.Errors = remote.ErrorRows
	}
	return c
}

// FailedRowsOf returns the failed rows that may affect a query. It examines them until limit is
// used up, and does not charge the transaction.
func (s *State) FailedRowsOf(p plan.Node, limit *batch.Budget) []sysunits.FailedGroup {
	c := sysunits.Completeness{Budget: limit}
	c.Errors = func(def *catalog.Relation) state.Reader { return rows{s, false}.Relation(def.ID) }
	return c.Affecting(p, s.Catalog(), s.status)
}

// statusesPerUnit is the number of views that can be checked for failed rows per unit of work.
const statusesPerUnit = 4

// status returns the status of a relation as the transaction's queries see it.
func (s *State) status(id uint32) (catalog.Status, bool) {
	if r := s.relations[id]; r != nil && r.Def.Kind != catalog.View || s.screen.hides(id) {
		return catalog.Status{State: catalog.Live}, true
	}
	st := s.X.Status[id]
	if st == nil {
		return catalog.Status{State: catalog.Backfilling}, false
	}
	return *st, true
}

// warnOfFailedRows adds a warning for each view under p that has omitted rows because of errors.
func (s *State) warnOfFailedRows(p plan.Node) {
	skipped := sysunits.Skipped(s.X.Rules, s.Catalog(), s.status)
	for _, n := range sysunits.FailedRows(plan.Inputs(p), s.Catalog(), skipped) {
		if !slices.Contains(s.Warnings, n) {
			s.Warnings = append(slices.Clip(s.Warnings), n)
		}
	}
}
