package arrowipc

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"weir/stream/value"
)

// getter returns value i of an Arrow array as a value of a column. The bytes of a text may belong
// to the array.
type getter func(i int) (value.Datum, *value.Error)

var getNull getter = func(int) (value.Datum, *value.Error) { return value.NullDatum, nil }

// newGetter returns the getter for a column of type t, or nil if t cannot hold the array's type.
func newGetter(a arrow.Array, t value.Type) getter {
	if a.DataType().ID() == arrow.NULL || a.Len() > 0 && a.NullN() == a.Len() {
		return getNull // pandas gives an arbitrary type to a column without values
	}
	get := valueGetter(a, t)
	if get == nil || a.NullN() == 0 {
		return get
	}
	return func(i int) (value.Datum, *value.Error) {
		if a.IsNull(i) {
			return value.NullDatum, nil
		}
		return get(i)
	}
}

// valueGetter is newGetter for the values that are not NULL.
func valueGetter(a arrow.Array, t value.Type) getter {
	switch a := a.(type) {
	case array.ExtensionArray:
		return newGetter(a.Storage(), t)
	case *array.Dictionary:
		return indirect(newGetter(a.Dictionary(), t), a.GetValueIndex)
	case *array.RunEndEncoded:
		return indirect(newGetter(a.Values(), t), a.GetPhysicalIndex)
	case *array.Boolean:
		if t.Kind != value.Bool {
			return nil
		}
		return func(i int) (value.Datum, *value.Error) { return value.NewBool(a.Value(i)), nil }
	case interface{ Value(int) string }:
		return fromText(a.Value, t)
	case interface{ Value(int) []byte }:
		return fromBinary(a.Value, t)
	case array.ListLike:
		return fromList(a, t)
	}
	if t.Kind.IsNumber() {
		return numberGetter(a, t)
	}
	return timeGetter(a, t)
}

func indirect(get getter, index func(int) int) getter {
	if get == nil {
		return nil
	}
	return func(i int) (value.Datum, *value.Error) { return get(index(i)) }
}

func fromBinary(at func(int) []byte, t value.Type) getter {
	if t.Kind != value.Bytea && t.Kind != value.UUID {
		return nil
	}
	return func(i int) (value.Datum, *value.Error) {
		b := at(i)
		if t.Kind == value.UUID && len(b) != 16 {
			return value.NullDatum, value.Errorf(value.StateBadBinary, "a uuid has 16 bytes, not %d", len(b))
		}
		return value.NewBytes(t.Kind, b), nil
	}
}

func fromList(a array.ListLike, t value.Type) getter {
	if t.Kind != value.Array {
		return nil
	}
	get := newGetter(a.ListValues(), t.ElemType())
	if get == nil {
		return nil
	}
	var elems []value.Datum
	return func(i int) (value.Datum, *value.Error) {
		lo, hi := a.ValueOffsets(i)
		if hi-lo > value.MaxStoredArrayLen {
			return value.NullDatum, value.ArrayTooLong(value.MaxStoredArrayLen)
		}
		elems = elems[:0]
		for j := lo; j < hi; j++ {
			d, fault := get(int(j))
			if fault != nil {
				return d, fault
			}
			elems = append(elems, d)
		}
		return value.NewArray(t.ElemType(), elems), nil
	}
}

// fromText accepts strings for text columns, and in SQL's input syntax for the types that frames
// often hold as strings.
func fromText(at func(int) string, t value.Type) getter {
	var parse func(string, value.Type) (value.Datum, *value.Error)
	switch t.Kind {
	case value.Text:
		parse = func(s string, t value.Type) (value.Datum, *value.Error) {
			if fault := value.CheckText(s); fault != nil {
				return value.NullDatum, fault
			}
			return t.Fit(value.NewText(s), false)
		}
	case value.Bool, value.Int2, value.Int4, value.Int8, value.UUID, value.JSONB:
		parse = value.Settings{}.ParseLossless
	case value.Numeric:
		parse = parseNumeric
	case value.Date, value.Time, value.Timestamp, value.TimestampTZ, value.Interval:
		parse = parseTemporal
	default:
		if parse = value.Parse; !t.Kind.Ranged() {
			return nil
		}
	}
	return func(i int) (value.Datum, *value.Error) { return parse(at(i), t) }
}
