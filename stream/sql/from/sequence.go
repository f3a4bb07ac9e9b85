package from

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// sequence binds a sequence in FROM as a single row with its current state.
func (b *Binder) sequence(r *catalog.Relation) (plan.Node, []string) {
	b.HasVolatile = true
	id := []expr.Expr{expr.Const{D: value.NewInt8(int64(r.ID)), T: scope.Int8Type}}
	p := &plan.Project{
		Input: scope.OneRow(), Names: []string{"last_value", "log_cnt", "is_called"},
		Exprs: []expr.Expr{
			&expr.Call{Fn: volatile.LastValue, Args: id, T: scope.Int8Type},
			expr.Const{D: value.NewInt8(0), T: scope.Int8Type},
			&expr.Call{Fn: volatile.Called, Args: id, T: scope.BoolType},
		},
	}
	return p, p.Names
}
