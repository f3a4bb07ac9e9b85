package value

import (
	"encoding/binary"
	"iter"
	"slices"
	"strings"
)

// Limits of the type of a record.
const (
	MaxRecordFields    = 1664     // as PostgreSQL; else 54011
	MaxRecordDepth     = 8        // records within records, each doubles quotes; else 54001
	MaxRecordTypeBytes = 32 << 10 // names and types of all fields, those within too; else 54001
)

// Field is a field of a record.
type Field struct {
	Name string
	Type Type
	// Domain is the catalog id of the domain that the field or its elements are declared with, or 0.
	Domain uint32
}

// In Type.Fields, an id of four bytes follows each of these marks. They are overlong varints, which
// cannot be the length of a name.
const (
	rowMark    = "\x80\x00"
	domainMark = "\x81\x00"
)

// RowType is like RecordOf for the composite type or the relation with a catalog id.
func RowType(id uint32, fields []Field) (Type, *Error) {
	t, err := RecordOf(fields)
	if err != nil {
		return t, err
	}
	t.Fields = RowTag(id) + t.Fields
	return t, t.validateRecord()
}

// RowTag returns the bytes with which the Fields of a RowType begin.
func RowTag(id uint32) string { return string(binary.BigEndian.AppendUint32([]byte(rowMark), id)) }

// RowID returns the id of a RowType or of an array of one, and 0 for other types.
func (t Type) RowID() uint32 {
	r := elemReader{s: t.Fields}
	return r.marked(rowMark)
}

// HoldsRows reports whether t is a record or an array of records.
func (t Type) HoldsRows() bool { return t.Kind == Record || t.Elem == Record }

// marked reads a mark and the id after it. It returns 0 if that mark is not next.
func (r *elemReader) marked(mark string) uint32 {
	if len(r.s) < len(mark)+4 || !strings.HasPrefix(r.s, mark) {
		return 0
	}
	id := binary.BigEndian.Uint32([]byte(r.take(uint64(len(mark)) + 4)[len(mark):]))
	r.bad = r.bad || id == 0
	return id
}

// RecordOf returns the type of records with these fields. Its Fields is canonical: for each field
//
//	domainMark and the id of its domain, if it has one
//	varint length of the name, name, kind, precision, scale
//	of an array the kind of its elements
//	of a record or an array of records varint length of its Fields, its Fields
//
// Two types are == if and only if their fields have the same names and types.
func RecordOf(fields []Field) (Type, *Error) {
	if len(fields) > MaxRecordFields {
		return Type{}, Errorf("54011", "ROW expressions can have at most %d entries",
			MaxRecordFields)
	}
	var b []byte
	for _, f := range fields {
		if f.Domain != 0 {
			b = binary.BigEndian.AppendUint32(append(b, domainMark...), f.Domain)
		}
		b = append(binary.AppendUvarint(b, uint64(len(f.Name))), f.Name...)
		b = f.Type.AppendHead(b)
		if f.Type.Kind == Array {
			b = append(b, byte(f.Type.Elem))
		}
		if f.Type.HoldsRows() {
			b = append(binary.AppendUvarint(b, uint64(len(f.Type.Fields))), f.Type.Fields...)
		}
		if len(b) > MaxRecordTypeBytes {
			return Type{}, errRecordType()
		}
	}
	t := Type{Kind: Record, Fields: string(b)}
	return t, t.validateRecord()
}

func errRecordType() *Error {
	return Errorf(StateTooDeep, "the type of a record may not take more than %d bytes, "+
		"nor nest deeper than %d", MaxRecordTypeBytes, MaxRecordDepth)
}

// RecordFields returns the fields of a record type.
func (t Type) RecordFields() []Field {
	var out []Field
	for f := range t.EachField() {
		out = append(out, f)
	}
	return out
}

// EachField visits the fields of a record type in order.
func (t Type) EachField() iter.Seq[Field] {
	return func(yield func(Field) bool) {
		r := elemReader{s: t.Fields}
		for r.marked(rowMark); r.s != ""; {
			f := r.field()
			if r.bad || !yield(f) {
				return
			}
		}
	}
}

func (r *elemReader) byte() byte {
	if s := r.take(1); s != "" {
		return s[0]
	}
	return 0
}

// field reads one field of a type.
func (r *elemReader) field() Field {
	f := Field{Domain: r.marked(domainMark)}
	f.Name = r.take(r.uvarint())
	if f.Type = ReadTypeHead(r.byte); r.bad {
		return Field{}
	}
	if f.Type.Kind == Array {
		if elem := r.take(1); !r.bad {
			f.Type.Elem = Kind(elem[0])
		}
	}
	if f.Type.HoldsRows() {
		f.Type.Fields = r.take(r.uvarint())
	}
	return f
}

func (t Type) validateRecord() *Error {
	switch {
	case t.Precision != 0 || t.Scale != 0 || t.Elem != Null:
		return Errorf(StateBadParameter, "type record takes no modifier")
	case len(t.Fields) > MaxRecordTypeBytes:
		return errRecordType()
	}
	return t.validateFields(MaxRecordDepth)
}

// validateFields judges fields, and those of records among them to a depth.
func (t Type) validateFields(depth int) *Error {
	if depth <= 0 {
		return errRecordType()
	}
	r, n := elemReader{s: t.Fields}, 0
	for r.marked(rowMark); r.s != ""; n++ {
		f := r.field()
		switch {
		case r.bad || n == MaxRecordFields || CheckText(f.Name) != nil:
			return Errorf(StateUnsupported, "a record has malformed fields")
		case f.Type.HoldsRows() && f.Type != f.Type.Unmodified():
			return Errorf(StateBadParameter, "type record takes no modifier")
		case f.Type.Kind == Record:
			if err := f.Type.validateFields(depth - 1); err != nil {
				return err
			}
		case f.Type.Elem == Record: // the array doubles quotes too
			if err := f.Type.validateFields(depth - 2); err != nil {
				return err
			}
		default:
			if err := f.Type.Validate(); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckComparable returns PostgreSQL's refusal (42804) to compare records of two types whose
// fields differ in number or type. Names and modifiers do not matter.
func CheckComparable(t, u Type) *Error {
	x, y := t.RecordFields(), u.RecordFields()
	for i := range min(len(x), len(y)) {
		a, b := x[i].Type, y[i].Type
		if a.Kind != b.Kind || a.Elem != b.Elem {
			return Errorf(StateMismatch,
				"cannot compare dissimilar column types %s and %s at record column %d",
				a.Unmodified(), b.Unmodified(), i+1)
		}
		if a.HoldsRows() {
			if err := CheckComparable(a, b); err != nil {
				return err
			}
		}
	}
	if len(x) != len(y) {
		return Errorf(StateMismatch, "cannot compare record types with different numbers of columns")
	}
	return nil
}

// CommonRecord is the type that records of two types share: the names are those of the first,
// a modifier stays where both have it. It is a RowType if one of them is, and can hold the values
// of the other. Arrays of records give an array. ok is false if they cannot be compared.
func CommonRecord(t, u Type) (common Type, ok bool) {
	if t == u {
		return t, true
	}
	if CheckComparable(t, u) != nil {
		return Type{}, false
	}
	if t.Kind == Array {
		common, ok = CommonRecord(t.ElemType(), u.ElemType())
		return ArrayOf(common), ok
	}
	if t.RowID() == 0 && u.RowID() != 0 {
		t, u = u, t
	}
	fields, other := t.RecordFields(), u.RecordFields()
	for i := range fields {
		f := &fields[i]
		switch {
		case f.Type == other[i].Type:
		case f.Type.HoldsRows():
			f.Type, _ = CommonRecord(f.Type, other[i].Type)
		default:
			f.Type = f.Type.Unmodified()
		}
	}
	if t.RowID() != 0 && slices.Equal(fields, t.RecordFields()) {
		return t, true
	}
	common, err := RecordOf(fields)
	return common, err == nil
}
