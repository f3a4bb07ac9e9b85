package library

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// allCasts returns the casts of scalars and of arrays.
func allCasts() []*fn.Form {
	casts := slices.Concat(castFunctions(), textCastFunctions(), floatCastFunctions(),
		timeCastFunctions(), jsonCastFunctions(), declaredCasts())
	return slices.Concat(casts, arrayCasts(times.WithInfinity(casts)), roundingCasts(),
		domainFunctions())
}

// arrayCasts returns an element-wise array cast for each of the given scalar casts.
func arrayCasts(casts []*fn.Form) []*fn.Form {
	elems := make(map[[2]fn.Shape]fn.Scalar, len(casts))
	for _, f := range casts {
		elems[[2]fn.Shape{f.Args[0], f.Result}] = f.Scalar
	}
	var m castMaker
	for _, from := range fn.ScalarKinds() {
		for _, to := range fn.ScalarKinds() {
			if op := elems[[2]fn.Shape{from, to}]; op != nil {
				m.add(fn.ArrayOf(from), fn.ArrayOf(to), castElems(op, to))
			}
		}
	}
	return m.fs
}

func castElems(op fn.Scalar, to fn.Shape) fn.Scalar {
	return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		sub := &fn.Context{Env: x.Env, Type: x.Type.ElemType(), Wide: x.Wide}
		elems, wide := value.ArrayElems(a[0]), 0
		for i, e := range elems {
			if e.IsNull() {
				continue
			}
			d, err := op(sub, []value.Datum{e})
			if err != nil {
				return value.NullDatum, err
			}
			if elems[i], wide = d, wide+d.D.WideBytes(); d.D.IsWide() && !x.Fits(wide) {
				return value.NullDatum, x.TooLong()
			}
		}
		return x.ShapedResult(to, value.ArrayDims(a[0]), elems)
	}
}

// castMaker collects casts.
type castMaker struct{ fs []*fn.Form }

func (m *castMaker) add(from, to value.Kind, call fn.Scalar) {
	f := fn.Define(fn.CastName, to, call, from)
	f.Hidden = true
	m.fs = append(m.fs, f)
}
