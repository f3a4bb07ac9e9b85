package bind

import (
	"crypto/sha256"
	"testing"

	"weir/internal/fuzztest"
	"weir/internal/invariant"
	"weir/stream/expr"
	"weir/stream/value"
)

func FuzzTemplate(f *testing.F) {
	encode := func(t *template) []byte { return []byte(encodeTemplate(nil, t)[sha256.Size:]) }
	decodeExpr := func(b []byte) expr.Expr {
		e, rest, err := expr.DecodeExpr(b)
		invariant.Check(err == nil && len(rest) == 0, "an expression does not decode")
		return e
	}
	column := expr.Column{Index: 1, T: value.Of(value.Int4)}
	calls := []placeholder{{function: 7}, {function: 8, args: []expr.Expr{column, column}}}
	fuzztest.Stored(f, func(b []byte) ([]byte, bool) {
		return encode(decodeTemplate(hashOf(nil)+string(b), decodeExpr)), true
	}, encode(&template{root: column, calls: calls}))
}
