package fn

import (
	"weir/stream/value"
)

// ArrayResult builds an array, enforcing the limits on its length and size.
func (x *Context) ArrayResult(elem Shape, elems []value.Datum) (value.Datum, *value.Error) {
	if err := x.checkElems(elems); err != nil {
		return value.NullDatum, err
	}
	d := value.NewArray(value.Of(elem), elems)
	if !x.Fits(len(d.S)) {
		return value.NullDatum, x.TooLong()
	}
	return d, nil
}

// ShapedResult is like ArrayResult for an array with explicit dimensions. The product of their
// lengths must equal the number of elements.
func (x *Context) ShapedResult(
	elem Shape, dims []value.Dim, elems []value.Datum,
) (value.Datum, *value.Error) {
	if err := x.checkElems(elems); err != nil {
		return value.NullDatum, err
	}
	d := value.NewShapedArray(value.Of(elem), dims, elems)
	if !x.Fits(len(d.S)) {
		return value.NullDatum, x.TooLong()
	}
	return d, nil
}

// checkElems refuses an array before it is built, since its elements may be many references to one
// large value.
func (x *Context) checkElems(elems []value.Datum) *value.Error {
	if !x.FitsArray(len(elems)) {
		return x.ArrayTooLong()
	}
	size := 0
	for i := range elems {
		size += len(elems[i].S)
	}
	if !x.Fits(size) {
		return x.TooLong()
	}
	return nil
}

// MaxTextResult is the maximum size in bytes of a text or bytea that a function returns unless
// Env.Limits allows more; exceeding it is SQLSTATE 54000.
const MaxTextResult = 64 << 10

var ErrTextResult = &value.Error{
	SQLState: value.StateTooLarge, Msg: "a text may not be longer than 65536 bytes",
}

// TextResult builds a text value, enforcing the limit on its size.
func (x *Context) TextResult(s string) (value.Datum, *value.Error) {
	if !x.Fits(len(s)) {
		return value.NullDatum, x.TooLong()
	}
	return value.NewText(s), nil
}

func Int32Of(v int64) (int32, bool) { return int32(v), int64(int32(v)) == v }

// MaxTimeFormat is the maximum length in bytes of a format string for times or numbers; exceeding
// it is SQLSTATE 54000.
const MaxTimeFormat = 1024

var ErrTimeFormat = value.Errorf(value.StateTooLarge, "a format is longer than %d bytes",
	MaxTimeFormat)

func Ordinal(s, suffix string) string { return s + string(AppendOrdinal(nil, s, suffix)) }
