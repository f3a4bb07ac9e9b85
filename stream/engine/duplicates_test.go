package engine

import (
	"errors"
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// A light node evaluates queries with circuits, whose joins multiply weights.
func TestReadOnlyQueryDoesNotWrapWeightsToZero(t *testing.T) {
	count := func(squarings int) (*Rows, error) {
		int8 := value.Of(value.Int8)
		one := []value.Datum{value.NewInt8(1)}
		var n plan.Node = &plan.Values{
			Fields: []plan.Field{{Name: "k", Type: int8}}, Rows: [][]value.Datum{one, one},
		}
		for range squarings {
			n = &plan.Project{
				Input: &plan.Join{Left: n, Right: n, LeftKeys: []int{0}, RightKeys: []int{0}},
				Names: []string{"k"}, Exprs: []expr.Expr{expr.Column{T: int8}},
			}
		}
		n = &plan.Aggregate{
			Input: n, Names: []string{"n"},
			Calls: []plan.AggCall{{Func: plan.CountStar, Arg: -1, Extra: -1, Filter: -1, Type: int8}},
		}
		return New(Config{}).Query(n, Env{Watch: func(int64) error { return nil }})
	}
	if res, err := count(5); err != nil || res.Rows[0][0].I != 1<<32 {
		t.Errorf("2^32 rows: %v, %v", res, err)
	}
	if res, err := count(6); !errors.Is(err, batch.ErrTooManyDuplicates) {
		t.Errorf("2^64 rows: %v, %v", res, err)
	}
}
