package fn

import (
	"slices"
	"strings"

	"weir/stream/value"
)

// Shape is a type without its modifier, which is all that overload resolution considers. It is a
// kind, or for an array the kind of its elements with ArrayBit set.
type Shape = value.Kind

// ArrayBit marks the shape of an array.
const ArrayBit Shape = 0x40

// ArrayOf returns the shape of arrays of k.
func ArrayOf(k Shape) Shape { return k | ArrayBit }

// ElemOf returns the shape of an array's elements.
func ElemOf(s Shape) Shape { return s &^ ArrayBit }

func IsArray(s Shape) bool { return s&ArrayBit != 0 }

// ShapeOf returns the shape of a type.
func ShapeOf(t value.Type) Shape {
	if t.Kind == value.Array {
		return ArrayOf(t.Elem)
	}
	return t.Kind
}

// PlainType returns the type of a shape, without a modifier.
func PlainType(s Shape) value.Type {
	if IsArray(s) {
		return value.ArrayOf(value.Of(ElemOf(s)))
	}
	return value.Of(s)
}

// validShape reports whether s is a scalar kind, a record, or an array of either.
func validShape(s Shape) bool {
	k := ElemOf(s)
	return k.Valid() && k != value.Array
}

// appendShape appends the short name of a kind, followed by [] for an array.
func appendShape(b []byte, s Shape) []byte {
	b = append(b, ElemOf(s).String()...)
	if IsArray(s) {
		b = append(b, "[]"...)
	}
	return b
}

// ShapeByName is the inverse of appendShape.
func ShapeByName(name string) (Shape, bool) {
	elem, array := strings.CutSuffix(name, "[]")
	k, ok := value.KindByName(elem)
	if array {
		k = ArrayOf(k)
	}
	return k, ok && validShape(k)
}

// ScalarKinds returns all kinds other than array and record, in ascending order.
func ScalarKinds() []Shape { return value.ScalarKinds() }

// AllShapes returns the scalar kinds, followed by the array of each.
func AllShapes() []Shape {
	out := ScalarKinds()
	for _, k := range ScalarKinds() {
		out = append(out, ArrayOf(k))
	}
	return out
}

// Rows is the shape of an array of records.
const Rows = value.Record | ArrayBit

// ElemKinds returns the kinds that the elements of an array can have.
func ElemKinds() []Shape { return append(ScalarKinds(), value.Record) }

// AllKinds returns every shape that a value can have: AllShapes, followed by record and Rows.
func AllKinds() []Shape { return slices.Concat(AllShapes(), []Shape{value.Record, Rows}) }
