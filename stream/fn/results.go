package fn

import (
	"weir/stream/value"
)

// ArrayResult builds an array, enforcing the limits on its length and size.
func ArrayResult(elem Shape, elems []value.Datum) (value.Datum, *value.Error) {
	if len(elems) > value.MaxArrayLen {
		return value.NullDatum, value.ErrArrayTooLong
	}
	d := value.NewArray(value.Of(elem), elems)
	if len(d.S) > MaxTextResult {
		return value.NullDatum, ErrTextResult
	}
	return d, nil
}

// ShapedResult is like ArrayResult for an array with explicit dimensions. The product of their
// lengths must equal the number of elements.
func ShapedResult(elem Shape, dims []value.Dim, elems []value.Datum) (value.Datum, *value.Error) {
	if len(elems) > value.MaxArrayLen {
		return value.NullDatum, value.ErrArrayTooLong
	}
	d := value.NewShapedArray(value.Of(elem), dims, elems)
	if len(d.S) > MaxTextResult {
		return value.NullDatum, ErrTextResult
	}
	return d, nil
}

// MaxTextResult is the maximum size in bytes of a text or bytea that a function returns; exceeding
// it is SQLSTATE 54000. It equals the row size limit, so a larger value could not be stored anyway.
const MaxTextResult = 64 << 10

var ErrTextResult = &value.Error{
	SQLState: value.StateTooLarge, Msg: "a text may not be longer than 65536 bytes",
}

// TextResult builds a text value, enforcing MaxTextResult.
func TextResult(s string) (value.Datum, *value.Error) {
	if len(s) > MaxTextResult {
		return value.NullDatum, ErrTextResult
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
