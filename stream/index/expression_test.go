package index

import (
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

func TestExpressionWorkLimit(t *testing.T) {
	// constant returns an expression that takes exactly the given work to decode.
	constant := func(work int) catalog.IndexColumn {
		text := value.NewText(strings.Repeat("x", (work-1)*decodedBytes))
		code := expr.AppendExpr(nil, expr.Const{D: text, T: value.Of(value.Text)})
		return catalog.IndexColumn{Column: -1, Expr: string(code)}
	}
	half := constant(MaxExpressionWork / 2)
	vals, work, fault := Values([]catalog.IndexColumn{half, half}, nil)
	if fault != nil || work != MaxExpressionWork || vals[1].IsNull() {
		t.Errorf("at the limit: work %d, error %v", work, fault)
	}
	vals, _, fault = Values([]catalog.IndexColumn{half, half, constant(1)}, nil)
	if fault != ErrExpressionWork || !vals[0].IsNull() {
		t.Errorf("above the limit: error %v", fault)
	}
}
