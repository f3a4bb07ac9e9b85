package table

import (
	"strconv"

	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/policy"
	"weir/stream/value"
)

// Policies checks the writes of a role that row-level security restricts. A nil *Policies allows
// everything.
type Policies struct {
	name    string
	env     expr.Env
	budget  *batch.Budget
	rowWork int64
	// using holds the conditions for existing rows, and check those for new rows.
	using, check map[catalog.Command]expr.Expr
}

// The bytes of encoded policies that count as one unit of work, when a write begins and for each
// row.
const (
	policyOpenBytes = 4
	policyRowBytes  = 64
)

// NewPolicies returns the policies of def for env.Role. If reads is set, rows must also pass the
// policies for SELECT.
func NewPolicies(def *catalog.Relation, reads bool, env expr.Env, budget *batch.Budget) *Policies {
	size := int64(len(def.ActivePolicies()))
	budget.Charge(size/policyOpenBytes, 0)
	p := &Policies{
		name: def.Name, env: env, budget: budget,
		rowWork: 1 + (size+int64(len(def.Columns)))/policyRowBytes,
		using:   map[catalog.Command]expr.Expr{}, check: map[catalog.Command]expr.Expr{},
	}
	set := policy.For(def, env.Role, env.Role)
	visible := set.Using(catalog.ForSelect)
	for _, c := range []catalog.Command{catalog.ForInsert, catalog.ForUpdate, catalog.ForDelete} {
		if p.using[c], p.check[c] = set.Using(c), set.Check(c); reads {
			p.using[c] = &expr.And{Args: []expr.Expr{p.using[c], visible}}
			p.check[c] = &expr.And{Args: []expr.Expr{p.check[c], visible}}
		}
	}
	return p
}

// CheckNew rejects a row that a command may not write.
func (p *Policies) CheckNew(c catalog.Command, vals []value.Datum) *tx.Reject {
	if p == nil {
		return nil
	}
	return p.require(p.check[c], vals, "")
}

// checkConflict rejects an upsert that would replace a row which the role may not update.
func (p *Policies) checkConflict(old []value.Datum) *tx.Reject {
	if p == nil {
		return nil
	}
	return p.require(p.using[catalog.ForUpdate], old, "(USING expression) ")
}

// mayDelete reports whether a deletion by key finds a row.
func (p *Policies) mayDelete(old []value.Datum) (bool, *tx.Reject) {
	if p == nil {
		return true, nil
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
	return tx.RejectSQL("42501",
		"new row violates row-level security policy "+clause+"for table "+strconv.Quote(p.name))
}
