package bind

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/value"
)

// sequenceRelation binds a sequence in FROM as a single row with its current state.
func (b *binder) sequenceRelation(r *catalog.Relation) (plan.Node, []string) {
	b.hasVolatile = true
	id := []expr.Expr{expr.Const{D: value.NewInt8(int64(r.ID)), T: Int8Type}}
	p := &plan.Project{
		Input: oneRow(), Names: []string{"last_value", "log_cnt", "is_called"},
		Exprs: []expr.Expr{
			&expr.Call{Fn: volatile.LastValue, Args: id, T: Int8Type},
			expr.Const{D: value.NewInt8(0), T: Int8Type},
			&expr.Call{Fn: volatile.Called, Args: id, T: boolType},
		},
	}
	return p, p.Names
}
