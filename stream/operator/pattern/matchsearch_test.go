package pattern

import (
	"testing"

	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/value"
)

// TestSearchDepthAtItsEdge tests MaxSearchDepth with the pattern A{n}, which holds one continuation
// per repetition.
func TestSearchDepthAtItsEdge(t *testing.T) {
	rows := make([][]value.Datum, MaxSearchDepth+1)
	end := func(rounds int) (end int, refused any) {
		defer func() { refused = recover() }()
		spec := &MatchSpec{Symbols: []string{"a"}, Defines: []expr.Expr{nil}, Pattern: &MatchPattern{
			Kind: MatchRepeat, Min: rounds, Max: rounds, Parts: []*MatchPattern{{Kind: MatchSymbol}},
		}}
		spec.prepare()
		s := newMatchSearch(&operator.Context{}, spec, nil)
		s.begin(rows)
		return s.from(0), nil
	}
	if got, refused := end(MaxSearchDepth); got != MaxSearchDepth || refused != nil {
		t.Errorf("the match ends at %d: %v", got, refused)
	}
	if got, refused := end(MaxSearchDepth + 1); refused != (operator.TooManyRows{}) {
		t.Errorf("with one round more it ends at %d: %v", got, refused)
	}
}
