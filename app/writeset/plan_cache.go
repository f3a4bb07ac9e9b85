package writeset

import (
	"math"
	"strings"

	"weir/app/table"
	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/fn"
	"weir/stream/sql"
	"weir/stream/sql/template"
)

// Plans that depend on nothing but the catalog and their key are cached at two levels. The cache of
// a write set lasts for a block, and is the same on all nodes: the first use of a plan is charged,
// and later ones are not. Behind it, the node's replicated.Memo saves the time of that first use,
// but not its charge, which each plan records.

// planCache holds the plans that a write set has been charged for. Undo does not affect it.
type planCache struct {
	catalog *catalog.Catalog
	entries map[any]any
}

// PaidPlan returns the entry of the write set's cache for the current catalog, or nil.
func (s *State) PaidPlan(key any) any {
	if s.plans.catalog != s.Catalog() {
		return nil
	}
	return s.plans.entries[key]
}

// KeepPlan stores an immutable entry that has been charged for.
func (s *State) KeepPlan(key, entry any) {
	if s.plans.catalog != s.Catalog() {
		s.plans = planCache{s.Catalog(), map[any]any{}}
	}
	s.plans.entries[key] = entry
}

// sharedKey is a key of the node's cache. An upgrade changes the rules, but may keep the catalog.
type sharedKey struct {
	rules protocol.Rules
	key   any
}

// SharedPlan returns the entry of the node's cache, or nil. The caller must charge for it.
func (s *State) SharedPlan(key any) any {
	return s.X.Memo.Get(s.Catalog(), sharedKey{s.X.Rules, key})
}

// SharePlan stores an entry in the node's cache, which holds only those of a committed catalog.
func (s *State) SharePlan(key, entry any, work int64) {
	if s.Catalog() == s.X.Catalog {
		s.X.Memo.Put(s.X.Catalog, sharedKey{s.X.Rules, key}, entry, work*cost.Unit*cost.TickBytes)
	}
}

// templateKey has all that the template of a transaction's statement depends on.
type templateKey struct {
	shape, role, path    string
	subject, sessionRole string
	temporary            bool
}

// boundTemplate is the plan for a templateKey, which is nil if the statement has no template.
type boundTemplate struct {
	plan *template.Plan
	work int64
}

// scanBytes is the length of a text that can be scanned for one unit of work.
const scanBytes = 32

// fromTemplate returns a statement from its template. It returns nil if the text must be bound, and
// a rejection only if the budget is exhausted. With load, the statement may be that of a program.
func (s *State) fromTemplate(text string, o sql.Options, load bool) (
	stmt sql.Statement, rej *tx.Reject,
) {
	if !s.X.Rules.Supports(feature.Templates) || s.Budget == nil || s.Observe != nil ||
		o.OwnCaller != nil || o.Caller.GetSettings() != nil {
		return nil, nil
	}
	s.Budget.Charge(int64(min(len(text), template.MaxBytes)/scanBytes), 0)
	shape, ok := template.Scan(text, load && s.HasPrograms())
	if !ok {
		return nil, nil
	}
	t, rej := s.template(shape, o)
	if rej != nil || t.plan == nil {
		return nil, rej
	}
	calls := fn.NewMeter(math.MaxInt64, s.Budget.Within(cost.MaxWork))
	calls.Detailed, calls.Patterns = true, true
	env := s.Env()
	env.Meter = calls
	rej = s.Planning(func(m *cost.Meter) {
		values := t.plan.Values(shape, m)
		if load && values != nil {
			stmt = s.Load(t.plan.Program, values, env)
		}
		if stmt == nil {
			stmt = t.plan.With(values, env, m)
		}
	})
	s.Budget.Take(calls.Units)
	return stmt, rej
}

func (s *State) template(shape template.Shape, o sql.Options) (*boundTemplate, *tx.Reject) {
	key := templateKey{
		shape.Key, o.Role, strings.Join(o.Path, "\x00"), s.Subject, s.Member.Session,
		o.Temporary,
	}
	t, _ := s.PaidPlan(key).(*boundTemplate)
	if t != nil {
		return t, nil
	}
	if t, _ = s.SharedPlan(key).(*boundTemplate); t != nil {
		s.Budget.Take(t.work)
	} else {
		t = &boundTemplate{work: s.Budget.Left}
		_ = s.ChargeBinding(o, func(o sql.Options) *tx.Reject { // it fails only with the budget
			t.plan = template.Bind(shape, s.Catalog(), o)
			return nil
		})
		if t.work -= s.Budget.Left; !s.Budget.Gone() {
			s.SharePlan(key, t, t.work+int64(len(shape.Key)/scanBytes))
		}
	}
	if s.Budget.Gone() {
		return nil, table.BudgetExceeded()
	}
	s.KeepPlan(key, t)
	return t, nil
}
