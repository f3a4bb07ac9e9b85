package plan

import (
	"weir/stream/texttype"
	"weir/stream/value"
)

// HasSortKey reports whether a type is stored as text but is not ordered by the bytes of that text,
// or is an array or record that contains such a type. Enums are excluded; see HasEnum.
func HasSortKey(t value.Type) bool {
	switch t.Kind {
	case value.Array:
		return HasSortKey(t.ElemType())
	case value.Record:
		for f := range t.EachField() {
			if HasSortKey(f.Type) {
				return true
			}
		}
	}
	s := t.Spelling()
	return t.Collation() > value.CollationC || t.Read() && s != texttype.MACAddr && s != texttype.Bits
}

// HasRank reports whether values of a type are sorted by a computed key rather than directly.
func HasRank(t value.Type) bool { return HasEnum(t) || HasSortKey(t) }

// HasArray reports whether a type is an array, or a record that contains one.
func HasArray(t value.Type) bool {
	if t.Kind == value.Record {
		for f := range t.EachField() {
			if HasArray(f.Type) {
				return true
			}
		}
	}
	return t.Kind == value.Array
}
