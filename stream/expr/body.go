package expr

import (
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

func init() { library.DecodeBody = decodeBody }

func decodeBody(code string, in value.Type) (library.Body, value.Type, *value.Error) {
	e, _, err := DecodeExpr([]byte(code))
	if err != nil || Check(e, []value.Type{in}) != nil {
		return nil, value.Type{}, fn.Malformed("body over type %s", in)
	}
	return func(d value.Datum, env fn.Env) (value.Datum, *value.Error) {
		return EvalRow(e, []value.Datum{d}, env)
	}, e.Type(), nil
}
