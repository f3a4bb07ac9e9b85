package writeset

import (
	"math"

	"weir/app/link"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Bind binds a statement for the signer, within the transaction's budget. If searchPath is nil, the
// role's default applies.
func (s *State) Bind(text string, searchPath []string) (sql.Statement, *tx.Reject) {
	return s.BindObserving(text, searchPath, nil)
}

// BindToRun is like BindObserving, but the statement may be that of a row program, which it then
// loads. Such a statement can only be executed, and at once.
func (s *State) BindToRun(text string, searchPath []string, found func(*catalog.Relation)) (
	sql.Statement, *tx.Reject,
) {
	return s.bind(text, searchPath, found, true)
}

// BindObserving is like Bind, and also calls found, if it is not nil, for each relation that a name
// resolves to. Outside scripts it may omit that for a statement without temporary relations.
func (s *State) BindObserving(text string, searchPath []string, found func(*catalog.Relation)) (
	sql.Statement, *tx.Reject,
) {
	return s.bind(text, searchPath, found, false)
}

func (s *State) bind(text string, searchPath []string, found func(*catalog.Relation), load bool) (
	sql.Statement, *tx.Reject,
) {
	s.ChargeStatement()
	s.Path = searchPath
	cat, o := s.Catalog(), s.Binding(s.Member.Role)
	if found != nil {
		cat = cat.Telling(found)
	}
	path, err := schema.Path(cat, s.System(units.KindAuth), s.Member.Role, searchPath)
	if rej := Refusal(err); rej != nil {
		return nil, rej
	}
	o.Path = path
	if s.assigned.begun = s.assigned.count; len(s.assigned.byName) > 0 {
		o.Caller = &expr.Caller{
			Subject: s.Subject, SessionRole: s.Member.Session, Settings: s.SettingsSince(SettingsMark{}),
		}
	}
	stmt, rej := s.fromTemplate(text, o, load)
	if stmt == nil && rej == nil {
		rej = s.BindInScope(cat, func(cat *catalog.Catalog) (rej *tx.Reject) {
			stmt, rej = s.bindCharged(text, cat, o)
			return rej
		})
	}
	if rej == nil {
		s.Custom, rej = stmt.Common().Custom, s.mayCallStatement(stmt)
	}
	return stmt, rej
}

// bindCharged binds a statement and charges the transaction's budget, if it has one.
func (s *State) bindCharged(text string, cat *catalog.Catalog, o sql.Options) (
	sql.Statement, *tx.Reject,
) {
	if s.X.Rules.Has(legacy.UnmeteredPlanning) {
		return s.legacyBind(text, cat, o)
	}
	var stmt sql.Statement
	if rej := s.ChargeBinding(o, func(o sql.Options) (rej *tx.Reject) {
		stmt, rej = statement.Bind(text, cat, o)
		return rej
	}); rej != nil {
		return nil, rej
	}
	return stmt, nil
}

// ChargeBinding calls bind with meters in its options, and charges the budget for them.
func (s *State) ChargeBinding(o sql.Options, bind func(sql.Options) *tx.Reject) *tx.Reject {
	left := s.Budget.Within(cost.MaxWork)
	o.Meter, o.Calls = cost.New(left), fn.NewMeter(math.MaxInt64, left)
	o.Calls.Detailed, o.Calls.Patterns = true, true
	o.Calls.Inputs = !s.X.Rules.Has(legacy.CheapFailedCasts)
	rej := bind(o)
	s.chargeMeter(o.Meter)
	if s.Budget.Take(o.Calls.Units); o.Calls.Out() && rej == nil {
		return tx.RejectSQL("54001", cost.Exhausted{Units: left}.Error())
	}
	return rej
}

// chargeMeter charges the budget for the work on a meter. A meter that ran out below cost.MaxWork
// had the entire remaining budget, which is then exhausted too. One that ran out at cost.MaxWork
// would have done so with any budget.
func (s *State) chargeMeter(m *cost.Meter) {
	if s.Budget.Take(m.Used()); m.Gone() && m.Used() < cost.MaxWork {
		s.Budget.Take(1)
	}
}

// Planning runs planning work that follows the binding of a statement, and rejects the statement if
// that exceeds the budget.
func (s *State) Planning(do func(m *cost.Meter)) (rej *tx.Reject) {
	m := cost.New(s.Budget.Within(cost.MaxWork))
	if s.X.Rules.Has(legacy.UnmeteredPlanning) {
		m = s.legacyMeter()
	} else {
		defer s.chargeMeter(m)
	}
	if err := m.Run(func() { do(m) }); err != nil {
		return tx.RejectSQL("54001", err.Error())
	}
	return nil
}

// restartScans is the number of catalog scans charged for each view that restarts.
const restartScans = 2

// PayRestart charges for decoding and compiling the views among relations, which a statement
// suspends or restarts.
func (s *State) PayRestart(relations ...*catalog.Relation) *tx.Reject {
	if s.X.Rules.Has(legacy.UnmeteredPlanning) {
		return nil
	}
	return s.Planning(func(m *cost.Meter) {
		size := 0 // computed only if a view pays for the pass over the catalog
		for _, r := range relations {
			if m.Pay(1); r.Kind == catalog.View {
				if size == 0 {
					size = s.Catalog().Len() + s.Catalog().DependencyCost()
				}
				m.PayScan(restartScans * size)
				m.PayCompile(m.Decode(r.Plan))
			}
		}
	})
}

// suspensionWork is the work of starting or ending the backlog of a view, and inputWork is added
// for each of its inputs.
const suspensionWork, inputWork = 16, 2

// PaySuspension charges for suspending or resuming a view with its dependents. Those keep their
// circuits, and may belong to anybody, so their price must not depend on their plans.
func (s *State) PaySuspension(view *catalog.Relation, dependents []*catalog.Relation) *tx.Reject {
	if s.X.Rules.Has(legacy.DependentsPreventSuspension) {
		return s.PayRestart(append(dependents, view)...)
	}
	s.ChargeCatalog(restartScans)
	for _, r := range append(dependents, view) {
		s.Budget.Charge(int64(suspensionWork+inputWork*len(r.Inputs)), 0)
	}
	return nil
}

// PayCalls charges the budget for the function calls since it was last called.
func (s *State) PayCalls() {
	if s.Budget == nil || s.Calls == nil {
		return
	}
	if s.Budget.Take(s.callWeight() * s.Calls.Units); s.Calls.Out() {
		s.Budget.Spent = true
	}
	s.Calls.Units, s.Calls.Left = 0, min(s.Calls.Left, s.CallsLeft())
}

// Members returns the view of the state that package members uses.
func (s *State) Members() *members.State {
	return &members.State{
		State: s.X, Auth: s.System(units.KindAuth), Lanes: s.System(units.KindLanes), Height: s.Height,
		Now: s.Now, Overlay: s.Rows, Inherit: s.Inherit, Budget: s.Budget, Agenda: s.Agenda,
		Domain: s.domain, Defined: s.Catalog(), Calls: s.Calls, Scope: s.Scope,
		ServerOwnedBy: func(role string) string {
			return link.ServerOwnedBy(s.System(units.KindLinks), role)
		},
		Bind: func(text string) (sql.Statement, *tx.Reject) {
			o := s.Binding(s.Network())
			o.RowSecurity, o.Barrier = nil, nil // the network reads all rows
			return s.bindCharged(text, s.X.Catalog, o)
		},
		Query: func(p plan.Node) ([][]value.Datum, *tx.Reject) {
			env := s.QueryEnv(p)
			env.MaxRows, env.Calls, env.Budget = table.StatementRows, s.Calls, s.Budget
			rows, err := replicated.FailOnFault(s.X.Engine.Query(p, env))
			if err != nil {
				return nil, statement.QueryRefused(err)
			}
			return rows.Rows, nil
		},
	}
}

// Network returns the name of the network's own role.
func (s *State) Network() string { return s.X.Catalog.Lookup(members.Orgs.Name).Owner }

// domain returns the signature domain of the network.
func (s *State) domain() tx.Domain {
	meta := s.System(units.KindMeta)
	return tx.Domain{
		ChainID:     string(meta.Get(units.MetaChain)),
		GenesisHash: [tx.HashSize]byte(meta.Get(units.MetaGenesis)),
	}
}
