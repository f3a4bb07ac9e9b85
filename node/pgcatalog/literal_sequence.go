package pgcatalog

import (
	"weir/internal/invariant"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
)

// defaultSequence returns the ID of the sequence on which an encoded default calls nextval, or 0 if
// there is none.
func defaultSequence(of []byte) (id uint32) {
	if len(of) == 0 {
		return 0
	}
	e, _, err := expr.DecodeExpr(of)
	invariant.Check(err == nil, "a default does not decode: %v", err)
	expr.Walk(e, func(e expr.Expr) bool {
		if call, ok := e.(*expr.Call); ok && call.Fn == volatile.Next {
			if c, ok := call.Args[0].(expr.Const); ok {
				id = uint32(c.D.I)
			}
		}
		return true
	})
	return id
}
