package light

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/plan"
	stored "weir/stream/state"
)

// QueryRows limits the rows that a query may read or produce, as on a full node.
const QueryRows = 5_000_000

// state is a verified state, whose rows are fetched when a query needs them.
type state struct {
	*metadata
	l       *Light
	at      *lightclient.Head
	notices *sessionNotices
	above   int64 // if set, streams show only the rows of blocks above this height
}

var (
	_ session.State     = (*state)(nil)
	_ pgcatalog.Members = (*state)(nil)
)

// Catalog implements pgcatalog.State.
func (s *state) Catalog() *catalog.Catalog { return s.catalog }

// Status implements pgcatalog.State.
func (s *state) Status(id uint32) (catalog.Status, bool) {
	if st := s.statuses[id]; st != nil {
		return *st, true
	}
	return catalog.Status{}, false
}

// Indexes implements pgcatalog.State.
func (s *state) Indexes(relation uint32) []*catalog.Index { return s.indexes[relation] }

// StepLimits implements pgcatalog.State.
func (s *state) StepLimits() (rows, debt uint64) { return s.params.StepRows, s.params.StepDebt }

// Keeps implements pgcatalog.State. Only the limit is known, because a light node does not run
// views.
func (s *state) Keeps(uint32) (entries, limit, late uint64) { return 0, s.params.ViewEntries, 0 }

// Members implements pgcatalog.Members.
func (s *state) Members() (out []pgcatalog.Member) {
	for _, r := range sysunits.Roles(s.roles) {
		out = append(out, pgcatalog.Member(r))
	}
	return out
}

// Grants implements pgcatalog.Members.
func (s *state) Grants() (out []pgcatalog.Grant) {
	for _, g := range sysunits.Grants(s.roles, s.catalog, s.rules.Supports(feature.ReadRights)) {
		out = append(out, pgcatalog.Grant(g))
	}
	return out
}

// Height implements session.State.
func (s *state) Height() int64 { return s.at.State() }

// Now implements session.State.
func (s *state) Now() int64 { return s.at.Now.UnixMicro() }

// TxLimits implements session.State.
func (s *state) TxLimits() tx.Limits { return s.params.TxLimits(s.rules) }

// Voted returns the settings that votes change, by name.
func (s *state) Voted() (map[string]string, error) { return auth.Voted(s.roles, s.params, s.rules) }

// Path implements session.State.
func (s *state) Path(role string) ([]string, error) {
	return sysunits.Path(s.catalog, s.roles, role, nil)
}

// MayRead implements session.State. The nodes enforce read privileges when rows are fetched, so it
// only ends changefeeds whose policies have changed.
func (s *state) MayRead(role string, p plan.Node) error {
	restricted := slices.DeleteFunc(plan.Readings(p), func(r plan.Reading) bool {
		return r.Policies == ""
	})
	return (&sysunits.Readers{Catalog: s.catalog, Grants: s.roles}).Check(role, restricted)
}

// ValidateRows implements session.State. It validates the rows against the newest state, whichever
// state the session is reading.
func (s *state) ValidateRows(r session.Rows) (int, error) {
	if s.l.validate == nil {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	now, err := s.l.Verified(ctx, s.Height())
	if err != nil {
		return 0, err
	}
	return s.l.validate(now, r)
}

// Notices implements session.State.
func (s *state) Notices(p plan.Node) ([]*pgwire.Error, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	var missing []tx.Notice
	seen := map[uint32]bool{}
	for _, id := range plan.Inputs(p) {
		def := s.catalog.ByID(id)
		if def == nil || !def.Log() {
			continue
		}
		if def.Of != 0 {
			def = s.catalog.ByID(def.Of)
		}
		if seen[def.ID] {
			continue
		}
		seen[def.ID] = true
		k, err := s.l.retentionAt(ctx, s.at, def.ID)
		if err != nil {
			return nil, err
		}
		if _, from, ok := k.from(); ok && from > 0 {
			missing = append(missing, sysunits.ExpiredNotice(def, uint64(from), fmt.Sprint("offset ", from)))
		}
		if len(k.erased) > 0 {
			missing = append(missing, sysunits.ErasedNotice(def, k.erased))
		}
	}
	out := slices.Concat(session.Notices(missing), s.failedRows(p), s.notices.take(s.at))
	if s.at.Witnesses == 0 {
		out = append(out, &pgwire.Error{
			Severity: "WARNING", SQLState: "01000",
			Message: fmt.Sprintf("no other node has confirmed header %d", s.at.Header.Height),
			Hint:    "Add nodes of other organisations with --node.",
		})
	}
	return out, nil
}

// failedRows returns a warning for each view read by a plan that has omitted rows because of
// errors.
func (s *state) failedRows(p plan.Node) []*pgwire.Error {
	skipped := sysunits.Skipped(s.rules, s.catalog, s.Status)
	return session.Notices(sysunits.FailedRows(plan.Inputs(p), s.catalog, skipped))
}

// checkLive rejects a plan that reads a relation which is not live, or that lacks failed rows.
func (s *state) checkLive(ctx context.Context, p plan.Node) *tx.Reject {
	status := sysunits.Concerning(plan.Inputs(p), s.catalog, s.Status)
	return sysunits.CheckLive(p, s.catalog, status, sysunits.Completeness{
		Rules:  s.rules,
		Errors: func(def *catalog.Relation) stored.Reader { return s.errorRows(ctx, def) },
	})
}

// errorRows fetches all rows of an error relation. It returns nil if no node proves them, as for a
// role that may not read them.
func (s *state) errorRows(ctx context.Context, def *catalog.Relation) stored.Reader {
	w, f := entireUnit(units.RowsOf(def), def.Name), fetcher{l: s.l, at: s.at}
	if f.fetch(lightclient.OnInvalidResponse(ctx, s.notices.warn), []*rangeFetch{w}) != nil {
		return nil
	}
	return &Rows{have: rangeSet(nil).add(allKeys.lo, allKeys.hi, w.got.rows)}
}

// Query implements session.State.
func (s *state) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	ctx, cancel := watchContext(watch)
	defer cancel()
	if rej := s.checkLive(ctx, p); rej != nil {
		return nil, cmp.Or[error](context.Cause(ctx), rej)
	}
	p = engine.FoldStable(p, fn.Env{Now: s.Now()})
	env, err := s.env(ctx, p)
	if err != nil {
		return nil, err
	}
	return s.answer(p, env, watch)
}

// Executors implements session.State. A light node offers neither point lookups nor column batches,
// because it has only the rows that were fetched for the query.
func (s *state) Executors(p plan.Node) []engine.Executor {
	return s.queries.Executors(p, engine.Env{})
}

// answer evaluates a plan over the rows that were fetched for it.
func (s *state) answer(
	p plan.Node, env *engine.Env, watch func(held int64) error,
) (*engine.Answer, error) {
	env.Watch, env.MaxRounds = watch, engine.QueryRounds
	a, err := s.queries.Answer(p, *env)
	if err == nil && a.Fault != nil {
		return nil, a.Fault
	}
	return a, err
}

// watchContext returns a context that is cancelled soon after watch, which it polls, returns an
// error.
func watchContext(watch func(held int64) error) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(context.Background())
	if watch == nil {
		return ctx, func() { cancel(nil) }
	}
	tick := time.NewTicker(20 * time.Millisecond)
	go func() {
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				if err := watch(0); err != nil {
					cancel(err)
				}
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

// env fetches the rows that a plan needs and returns the environment for evaluating it.
func (s *state) env(ctx context.Context, p plan.Node) (*engine.Env, error) {
	ctx = lightclient.OnInvalidResponse(ctx, s.notices.warn)
	rows := &fetchedRows{
		relations: map[uint32]rangeSet{}, indexes: map[uint32]rangeSet{}, joined: map[uint32]bool{},
		replicas: map[proof.Unit]stored.Reader{}, s: s, restricted: restrictedIn(p),
	}
	rows.useReplicas(ctx, p)
	join, wants := s.newJoinFetcher(p, rows)
	trees := len(wants)
	for _, span := range access.Spans(p) {
		if s.above > 0 {
			span.Height.From = max(span.Height.From, s.above+1)
		}
		w, err := s.newLogFetch(ctx, span)
		if err != nil {
			return nil, err
		}
		if w.skipCache, err = s.mayHaveLost(ctx, w.log); err != nil {
			return nil, err
		}
		wants = append(wants, w)
	}
	if err := join.fetch(ctx, wants); err != nil {
		if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == "58000" {
			return nil, cmp.Or(s.CheckErased(p), err)
		}
		return nil, err
	}
	history, err := s.history(ctx, wants[trees:])
	if err != nil {
		return nil, err
	}
	env := &engine.Env{
		BlockTime: s.Now(), Rules: s.rules,
		Relations: rows, History: history, Indexes: rows, MaxRows: QueryRows,
	}
	if !s.rules.Has(legacy.UnmeteredCalls) {
		env.CallWork = int64(s.params.CallWork)
	}
	return env, join.fetchRest(ctx, env)
}

// history collects and decrypts the stream rows of completed fetches.
func (s *state) history(ctx context.Context, wants []*rangeFetch) (*streamRows, error) {
	out := &streamRows{types: s.catalog.ByID, by: map[uint32][]logBatch{}}
	for _, w := range wants {
		if w.log == nil {
			continue
		}
		rows, err := s.open(ctx, w.log.span.Relation, w.got.log)
		if err != nil {
			return nil, err
		}
		out.add(w.log.span.Relation, rows)
	}
	return out, nil
}
