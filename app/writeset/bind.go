package writeset

import (
	"math"

	"weir/app/members"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// PartsPerUnit is how many parts of expressions a unit of work binds without MeteredPlanning.
const PartsPerUnit = 10

// Bind binds a statement of the signer as far as the budget of the body reaches, along a search
// path; nil: that of the role.
func (s *State) Bind(text string, along []string) (sql.Statement, *tx.Reject) {
	return s.BindTelling(text, along, nil)
}

// BindTelling is Bind, and tells found, if it is set, each relation that a name means.
func (s *State) BindTelling(text string, along []string, found func(*catalog.Relation)) (
	sql.Statement, *tx.Reject,
) {
	s.ChargeStatement()
	cat, o := s.Catalog(), s.Binding(s.Member.Role)
	if found != nil {
		cat = cat.Telling(found)
	}
	path, err := schema.Path(cat, s.System(units.KindAuth), s.Member.Role, along)
	if rej := Refusal(err); rej != nil {
		return nil, rej
	}
	o.Path = path
	return s.bindPaying(text, cat, o)
}

// bindPaying binds a statement out of the budget of the body, if there is one.
func (s *State) bindPaying(text string, cat *catalog.Catalog, o sql.Options) (
	sql.Statement, *tx.Reject,
) {
	if s.X.Rules.MeteredPlanning {
		return s.bindMetered(text, cat, o)
	}
	if s.session { // no block replays this
		o.Meter = cost.New(cost.MaxWork)
	}
	if s.Budget == nil {
		return statement.Bind(text, cat, o)
	}
	may := int(min(s.Budget.Left, math.MaxInt32)) * PartsPerUnit
	left := may
	o.Parts, o.Calls = &left, expr.NewMeter(math.MaxInt64, s.Budget.Left)
	stmt, rej := statement.Bind(text, cat, o)
	if left < 0 || o.Calls.Out() {
		s.Budget.Spent = true
	}
	s.Budget.Take(int64((may-left)/PartsPerUnit) + o.Calls.Units)
	return stmt, rej
}

func (s *State) bindMetered(text string, cat *catalog.Catalog, o sql.Options) (
	sql.Statement, *tx.Reject,
) {
	left := s.Budget.Within(cost.MaxWork)
	o.Meter, o.Calls = cost.New(left), expr.NewMeter(math.MaxInt64, left)
	stmt, rej := statement.Bind(text, cat, o)
	s.paid(o.Meter)
	if s.Budget.Take(o.Calls.Units); o.Calls.Out() && rej == nil {
		return nil, tx.RejectSQL("54001", cost.Exhausted{Units: left}.Error())
	}
	return stmt, rej
}

// paid takes what a meter has charged out of the budget. A meter that is gone below cost.MaxWork
// had all that was left; one that is gone at cost.MaxWork would be so with any budget.
func (s *State) paid(m *cost.Meter) {
	if s.Budget.Take(m.Used()); m.Gone() && m.Used() < cost.MaxWork {
		s.Budget.Take(1)
	}
}

// Planning runs planning that follows the binding of a statement, and refuses the statement if that
// takes more work than there is.
func (s *State) Planning(do func(m *cost.Meter)) (rej *tx.Reject) {
	m := cost.Off
	if s.X.Rules.MeteredPlanning {
		m = cost.New(s.Budget.Within(cost.MaxWork))
		defer s.paid(m)
	} else if s.session {
		m = cost.New(cost.MaxWork)
	}
	if err := m.Run(func() { do(m) }); err != nil {
		return tx.RejectSQL("54001", err.Error())
	}
	return nil
}

// restartScans is how often the catalog is searched for each view that starts again.
const restartScans = 2

// PayRestart pays for decoding and compiling the views among some relations, because a statement
// stops them or lets them start again.
func (s *State) PayRestart(relations ...*catalog.Relation) *tx.Reject {
	if !s.X.Rules.MeteredPlanning {
		return nil
	}
	return s.Planning(func(m *cost.Meter) {
		for _, r := range relations {
			if m.Pay(1); r.Kind == catalog.View {
				m.PayScan(restartScans * s.Catalog().Len())
				m.PayCompile(m.Decode(r.Plan))
			}
		}
	})
}

// PayCalls takes the calls of functions since the last time out of what the body may do.
func (s *State) PayCalls() {
	if s.Budget == nil || s.Calls == nil {
		return
	}
	if s.Budget.Take(s.callWeight() * s.Calls.Units); s.Calls.Out() {
		s.Budget.Spent = true
	}
	s.Calls.Units, s.Calls.Left = 0, min(s.Calls.Left, s.CallsLeft())
}

// Members is how app/members sees the state.
func (s *State) Members() *members.State {
	return &members.State{
		State: s.X, Auth: s.System(units.KindAuth), Lanes: s.System(units.KindLanes), Height: s.Height,
		Now: s.Now, Overlay: s.Rows, Inherit: s.Inherit, Budget: s.Budget, Agenda: s.Agenda,
		Domain: s.domain, Defined: s.Catalog(), Calls: s.Calls,
		Bind: func(text string) (sql.Statement, *tx.Reject) {
			return s.bindPaying(text, s.X.Catalog, s.Binding(s.Network()))
		},
		Query: func(p plan.Node) ([][]value.Datum, *tx.Reject) {
			env := s.QueryEnv(p)
			env.MaxRows, env.Calls, env.Budget = table.StatementRows, s.Calls, s.Budget
			rows, err := replicated.Whole(s.X.Engine.Query(p, env))
			if err != nil {
				return nil, statement.QueryRefused(err)
			}
			return rows.Rows, nil
		},
	}
}

// Network is the role of the network itself.
func (s *State) Network() string { return s.X.Catalog.Lookup(members.Orgs.Name).Owner }

// domain is what signatures are bound to.
func (s *State) domain() tx.Domain {
	meta := s.System(units.KindMeta)
	return tx.Domain{
		ChainID:     string(meta.Get(units.MetaChain)),
		GenesisHash: [tx.HashSize]byte(meta.Get(units.MetaGenesis)),
	}
}
