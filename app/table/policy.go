package table

import (
	"maps"
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/sql"
	"weir/stream/value"
)

// Policies checks the writes of a role that row-level security restricts. A nil *Policies allows
// everything.
type Policies struct {
	name    string
	env     fn.Env
	budget  *batch.Budget
	rowWork int64
	// using holds the conditions for existing rows, and check those for new rows.
	using, check map[catalog.Command]expr.Expr

	// queries has an entry for each check that needs a query, which is nil until Query supplies it.
	queries sql.RowChecks
	ask     func(*sql.Asked, [][]value.Datum) ([][]value.Datum, *tx.Reject)
	width   int
	// pending holds the new rows that Finish has yet to check, by command.
	pending map[catalog.Command][][]value.Datum
}

// The bytes of encoded policies that count as one unit of work, when a write begins and for each
// row.
const (
	policyOpenBytes = 4
	policyRowBytes  = 64
)

// NewPolicies returns the policies of def for a role. If reads is set, rows must also pass the
// policies for SELECT.
func NewPolicies(
	def *catalog.Relation, role string, reads bool, env fn.Env, budget *batch.Budget,
) *Policies {
	size := int64(len(def.ActivePolicies()))
	budget.Charge(size/policyOpenBytes, 0)
	p := &Policies{
		name: def.Name, env: env, budget: budget, width: len(def.Columns), queries: sql.RowChecks{},
		rowWork: 1 + (size+int64(len(def.Columns)))/policyRowBytes,
		using:   map[catalog.Command]expr.Expr{}, check: map[catalog.Command]expr.Expr{},
	}
	set := policy.For(def, role, env.Role).CalledBy(env.Caller)
	visible := set.Using(catalog.ForSelect)
	for _, c := range []catalog.Command{catalog.ForInsert, catalog.ForUpdate, catalog.ForDelete} {
		if p.using[c], p.check[c] = set.Using(c), set.Check(c); reads {
			p.using[c] = &expr.And{Args: []expr.Expr{p.using[c], visible}}
			p.check[c] = &expr.And{Args: []expr.Expr{p.check[c], visible}}
		}
		for _, isNew := range []bool{false, true} {
			if def.HasPolicyQueries() && set.NeedsQuery(c, isNew, reads) {
				p.queries[sql.RowCheck{Command: c, New: isNew}] = nil
			}
		}
	}
	return p
}

// Query supplies the plans for the checks that need one, and the function that runs them. Without
// them, those checks reject the write. The caller must end the statement with Finish.
func (p *Policies) Query(
	checks sql.RowChecks, ask func(*sql.Asked, [][]value.Datum) ([][]value.Datum, *tx.Reject),
) {
	if p != nil {
		maps.Copy(p.queries, checks)
		p.ask, p.pending = ask, map[catalog.Command][][]value.Datum{}
	}
}

// Finish checks the new rows that need a query, all at once. rej is the outcome of the writes. A
// violation takes precedence over it, since its row came first, and the other error could reveal
// a hidden row.
func (p *Policies) Finish(rej *tx.Reject) *tx.Reject {
	if p == nil {
		return rej
	}
	for _, c := range []catalog.Command{catalog.ForInsert, catalog.ForUpdate} {
		if rows := p.pending[c]; len(rows) > 0 {
			q := p.queries[sql.RowCheck{Command: c, New: true}]
			if failed := p.requireAll(q, rows, ""); failed != nil {
				return failed
			}
		}
	}
	return rej
}

func (p *Policies) requireAll(q *sql.Asked, rows [][]value.Datum, clause string) *tx.Reject {
	passed, rej := p.ask(q, rows)
	if rej != nil || len(passed) == len(rows) {
		return rej
	}
	return p.violation(clause)
}

// query returns the plan of a check, or nil if it needs none.
func (p *Policies) query(c catalog.Command, isNew bool) (*sql.Asked, *tx.Reject) {
	q, needed := p.queries[sql.RowCheck{Command: c, New: isNew}]
	if !needed || q != nil {
		return q, nil
	}
	e := sql.VaryingPolicies("a signed batch", p.name)
	rej := tx.RejectSQL(e.SQLState, e.Message)
	rej.Hint = "One of them needs a query. Use INSERT, UPDATE or DELETE on a table."
	return nil, rej
}

// CheckNew rejects a row that a command may not write.
func (p *Policies) CheckNew(c catalog.Command, vals []value.Datum) *tx.Reject {
	if p == nil {
		return nil
	}
	q, rej := p.query(c, true)
	switch {
	case rej != nil:
		return rej
	case q == nil:
		return p.require(p.check[c], vals, "")
	case !p.budget.Charge(1, engine.DatumBytes*int64(p.width)):
		return BudgetExceeded()
	case callsRoutine(q.Plan): // a volatile one must see the earlier rows, but not this one
		return p.requireAll(q, [][]value.Datum{slices.Clone(vals[:p.width])}, "")
	}
	p.pending[c] = append(p.pending[c], slices.Clone(vals[:p.width]))
	return nil
}

func callsRoutine(n plan.Node) bool {
	return slices.ContainsFunc(n.Scalars(), expr.CallsRoutine) ||
		slices.ContainsFunc(n.Children(), callsRoutine)
}

// checkConflict rejects an upsert that would replace a row which the role may not update.
func (p *Policies) checkConflict(old []value.Datum) *tx.Reject {
	if p == nil {
		return nil
	}
	const clause = "(USING expression) "
	q, rej := p.query(catalog.ForUpdate, false)
	switch {
	case rej != nil:
		return rej
	case q == nil:
		return p.require(p.using[catalog.ForUpdate], old, clause)
	}
	// This cannot wait for Finish: the expressions of DO UPDATE must never see a hidden row.
	return p.requireAll(q, [][]value.Datum{old[:p.width]}, clause)
}

// mayDelete reports whether a deletion by key finds a row.
func (p *Policies) mayDelete(old []value.Datum) (bool, *tx.Reject) {
	if p == nil {
		return true, nil
	}
	if _, rej := p.query(catalog.ForDelete, false); rej != nil {
		return false, rej
	}
	return p.holds(p.using[catalog.ForDelete], old)
}

func (p *Policies) holds(cond expr.Expr, vals []value.Datum) (bool, *tx.Reject) {
	if !p.budget.Charge(p.rowWork, 0) {
		return false, BudgetExceeded()
	}
	return holds(cond, vals, p.env)
}

func (p *Policies) require(cond expr.Expr, vals []value.Datum, clause string) *tx.Reject {
	if ok, rej := p.holds(cond, vals); ok || rej != nil {
		return rej
	}
	return p.violation(clause)
}

func (p *Policies) violation(clause string) *tx.Reject {
	return tx.RejectSQL("42501",
		"new row violates row-level security policy "+clause+"for table "+txt.Quote(p.name))
}
