package nested

import (
	"math"
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// The names of the functions that implement assignments to subscripts. Each takes the old value,
// the assigned value and the subscripts, and returns the new value.
const (
	// SetElement takes one integer for each dimension of an array.
	SetElement = fn.ExactVariant + "set_element"
	// SetSlice takes a lower and an upper bound for each dimension, as bigint.
	SetSlice = fn.ExactVariant + "set_slice"
	// SetMember takes the steps of a path in a jsonb, as text.
	SetMember = fn.ExactVariant + "set_member"
)

// OmittedBound is the argument of SetSlice for a bound that is left out. No subscript has this
// value.
const OmittedBound = math.MaxInt64

var (
	errNullSubscript  = value.Errorf("22004", "subscript in assignment must not be null")
	errSubscriptCount = value.Errorf("2202E", "wrong number of array subscripts")
	errSubscriptRange = value.Errorf("2202E", "array subscript out of range")
	errSliceBounds    = value.Errorf("2202E", "upper bound cannot be less than lower bound")
	errSliceSource    = value.Errorf("2202E", "source array too small")
	errOpenSlice      = value.Errorf("2202E", "array slice subscript must provide both boundaries")
)

func assignFunctions() []*fn.Form {
	forms := []*fn.Form{
		fn.Define("set_member", value.JSONB, setMember, value.JSONB, value.JSONB, value.Text).
			Costs(fn.Work{Bytes: readJSON / 2}),
	}
	for _, k := range fn.ElemKinds() {
		array, work := fn.ArrayOf(k), fn.Work{Bytes: readArray / 8} // a NULL element is one byte
		forms = append(forms,
			fn.Define("set_element", array, setElement, array, k, value.Int4).Costs(work),
			fn.Define("set_slice", array, setSlice, array, array, value.Int8).Costs(work))
	}
	for _, f := range forms {
		f.Callable().Repeating()
	}
	return fn.Variants(fn.ExactVariant, forms)
}

// span is an inclusive range of subscripts.
type span struct{ lo, hi int64 }

func spanOf(d value.Dim) span { return span{int64(d.Lower), int64(d.Lower) + int64(d.Len) - 1} }

func (s span) len() int64 { return s.hi - s.lo + 1 }

// setElement follows array_set_element in PostgreSQL's arrayfuncs.c.
func setElement(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if slices.ContainsFunc(a[2:], value.Datum.IsNull) {
		return value.NullDatum, errNullSubscript
	}
	if len(a) == 3 {
		if d, ok := withElement(x, a[0], a[2].I-1, a[1]); ok {
			return d, nil
		}
	}
	part := make([]span, len(a)-2)
	for i, d := range a[2:] {
		part[i] = span{d.I, d.I}
	}
	if dims := dimsOf(a[0]); len(dims) > 0 && len(dims) != len(part) {
		return value.NullDatum, errSubscriptCount
	}
	return overwrite(x, x.Type.Elem, a[0], part, a[1:2])
}

// setSlice follows array_set_slice in PostgreSQL's arrayfuncs.c.
func setSlice(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	dims, bounds := dimsOf(a[0]), a[2:]
	switch {
	case slices.ContainsFunc(bounds, value.Datum.IsNull):
		return value.NullDatum, errNullSubscript
	case a[1].IsNull() && a[0].IsNull():
		return x.ArrayResult(x.Type.Elem, nil)
	case a[1].IsNull():
		return a[0], nil
	case len(bounds)%2 != 0, len(dims) > 0 && len(bounds) > 2*len(dims):
		return value.NullDatum, errSubscriptCount
	}
	part := make([]span, max(len(dims), len(bounds)/2))
	for i, d := range dims {
		part[i] = spanOf(d)
	}
	for i, d := range bounds {
		_, fits := fn.Int32Of(d.I)
		switch {
		case !fits && len(dims) == 0:
			return value.NullDatum, errOpenSlice
		case !fits: // omitted
		case i%2 == 0:
			part[i/2].lo = d.I
		default:
			part[i/2].hi = d.I
		}
	}
	if len(dims) > 0 && slices.ContainsFunc(part, func(s span) bool { return s.len() < 1 }) {
		return value.NullDatum, errSliceBounds
	}
	return overwrite(x, x.Type.Elem, a[0], part, value.ArrayElems(a[1]))
}

// overwrite replaces a part of an array with the leading elements of source. An empty array takes
// the bounds of the part, and a one-dimensional one is extended with NULLs to include it.
func overwrite(
	x *fn.Context, k fn.Shape, array value.Datum, part []span, source []value.Datum,
) (value.Datum, *value.Error) {
	old, whole := dimsOf(array), slices.Clone(part)
	for i, d := range old {
		s := spanOf(d)
		whole[i] = span{min(s.lo, part[i].lo), max(s.hi, part[i].hi)}
		if len(old) > 1 && whole[i] != s {
			return value.NullDatum, errSubscriptRange
		}
	}
	if len(whole) > value.MaxDims {
		return value.NullDatum, errSubscriptCount
	}
	dims, size, count := make([]value.Dim, len(whole)), int64(1), int64(1)
	for i, s := range whole {
		if size *= s.len(); s.len() < 0 || !x.FitsArray(int(size)) || s.hi >= math.MaxInt32 {
			return value.NullDatum, x.ArrayTooLong()
		}
		dims[i], count = value.Dim{Len: int(s.len()), Lower: int32(s.lo)}, count*part[i].len()
	}
	if count > int64(len(source)) {
		return value.NullDatum, errSliceSource
	}
	elems := make([]value.Datum, size)
	if len(old) > 0 {
		copy(elems[int64(old[0].Lower)-whole[0].lo:], value.ArrayElems(array))
	}
	for n, d := range source[:count] {
		at, stride, rest := int64(0), int64(1), int64(n)
		for i, s := range slices.Backward(part) {
			at += stride * (s.lo - whole[i].lo + rest%s.len())
			stride, rest = stride*whole[i].len(), rest/s.len()
		}
		elems[at] = d
	}
	return x.ShapedResult(k, dims, elems)
}

// setMember follows jsonb_set_element in PostgreSQL's jsonfuncs.c. Unlike jsonb_set, it creates the
// missing parts of the path, and pads arrays with nulls.
func setMember(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if slices.ContainsFunc(a[2:], value.Datum.IsNull) {
		return value.NullDatum, errNullSubscript
	}
	if a[0].IsNull() { // the binder substitutes an empty array or object
		return value.NullDatum, nil
	}
	m := memberSetter{x: x, path: a[2:], padding: int64(x.Env.Limits.MaxValue() / len("null, "))}
	if !a[1].IsNull() {
		m.with = value.ReadJSON(a[1].S)
	}
	j := value.ReadJSON(a[0].S)
	if err := m.set(&j, 0); err != nil {
		return value.NullDatum, err
	}
	return jsonResult(x, j)
}

type memberSetter struct {
	x       *fn.Context
	path    []value.Datum
	with    value.JSON
	padding int64 // nulls that may still be added before the result is certainly too long
}

// set assigns to the rest of the path, from the given level on.
func (m *memberSetter) set(j *value.JSON, level int) *value.Error {
	if level == len(m.path) {
		*j = m.with
		return nil
	}
	step := m.path[level].S
	switch j.Kind {
	case value.JSONObject:
		i, found := slices.BinarySearchFunc(j.Keys, step, value.CompareJSONKeys)
		if !found {
			j.Keys, j.Elems = slices.Insert(j.Keys, i, step), slices.Insert(j.Elems, i, m.empty(level+1))
		}
		return m.set(&j.Elems[i], level+1)
	case value.JSONArray:
		return m.setInArray(j, level)
	}
	return value.Errorf(value.StateBadParameter, "cannot replace existing key")
}

func (m *memberSetter) setInArray(j *value.JSON, level int) *value.Error {
	i, ok := jsonIndex(m.path[level].S)
	n := int64(len(j.Elems))
	switch {
	case !ok:
		return value.Errorf(value.StateBadText, "path element at position %d is not an integer: %q",
			level+1, m.path[level].S)
	case i < -n:
		return value.Errorf(value.StateBadParameter, "path element at position %d is out of range: %d",
			level+1, i)
	case i < 0:
		i += n
	case i >= n:
		if m.padding -= i - n; m.padding < 0 {
			return m.x.TooLong()
		}
		if err := m.x.Charge(fn.ElementCalls * (i - n)); err != nil {
			return err
		}
		m.x.Env.Limits.Hold(2 * fn.DatumBytes * i)
		j.Elems = append(append(j.Elems, make([]value.JSON, i-n)...), m.empty(level+1))
	}
	return m.set(&j.Elems[i], level+1)
}

// empty returns the new container into which a step of the path leads.
func (m *memberSetter) empty(level int) value.JSON {
	if level == len(m.path) {
		return value.JSON{}
	}
	i, isIndex := jsonIndex(m.path[level].S)
	switch {
	case !isIndex:
		return value.JSON{Kind: value.JSONObject}
	case i < 0: // PostgreSQL creates the first element, whatever the index
		m.path = slices.Clone(m.path)
		m.path[level] = value.NewText("0")
	}
	return value.JSON{Kind: value.JSONArray}
}
