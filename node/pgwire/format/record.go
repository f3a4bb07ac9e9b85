package format

import (
	"encoding/binary"

	"weir/stream/value"
)

// appendTyped appends the binary form of a value of type t, which names the fields of a record.
func appendTyped(dst []byte, t value.Type, d value.Datum) []byte {
	if d.Kind == value.Record {
		return appendRecord(dst, t, d)
	}
	if s := t.Spelling(); s > 0 {
		return appendTextBacked(dst, s, d.S)
	}
	if t.Kind == value.Array && (t.ElemType().Declared() || t.HoldsRows()) {
		elems := value.ArrayElems(d)
		for i, e := range elems {
			if e.Kind == value.Record {
				elems[i] = value.NewBytea(appendRecord(nil, t.ElemType(), e))
			}
		}
		return appendDims(dst, elems, OID(t.ElemType()), value.ArrayDims(d))
	}
	return AppendBinary(dst, d)
}

// appendRecord appends the binary form of a record: the number of fields; then for each the OID of
// its type, its length, -1 for NULL, and its binary form. Source: record_send of PostgreSQL's
// rowtypes.c.
func appendRecord(dst []byte, t value.Type, d value.Datum) []byte {
	values := value.RecordValues(d)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(values)))
	i := 0
	for f := range t.EachField() {
		dst = binary.BigEndian.AppendUint32(dst, fieldOID(f))
		if values[i].IsNull() {
			dst = binary.BigEndian.AppendUint32(dst, 0xffffffff)
		} else {
			at := len(dst)
			dst = appendTyped(append(dst, 0, 0, 0, 0), f.Type, values[i])
			binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
		}
		i++
	}
	return dst
}

// fieldOID returns the OID of a field's type. Some drivers compare it with that in pg_attribute.
// For an array, the field does not tell whether its domain is over the array or over the elements.
func fieldOID(f value.Field) uint32 {
	if f.Domain != 0 && f.Type.Kind != value.Array {
		return NamedOID(f.Domain)
	}
	return OID(f.Type)
}

// parseRow decodes the binary form of a record, as record_recv in PostgreSQL's rowtypes.c does.
func parseRow(t value.Type, b []byte, what string) (value.Datum, error) {
	bad := Errorf(stateBadBinary, "incorrect binary data format in %s", what)
	fields := t.RecordFields()
	if len(b) < 4 {
		return value.Datum{}, bad
	}
	if n := binary.BigEndian.Uint32(b); n != uint32(len(fields)) {
		return value.Datum{}, Errorf("42804", "wrong number of columns: %d, expected %d", n, len(fields))
	}
	values, b := make([]value.Datum, len(fields)), b[4:]
	for i, f := range fields {
		if len(b) < 8 {
			return value.Datum{}, bad
		}
		oid, size := binary.BigEndian.Uint32(b), binary.BigEndian.Uint32(b[4:])
		if sent, known := TypeByOID(oid); known && oid != OID(f.Type) &&
			(sent.Kind != f.Type.Kind || sent.Elem != f.Type.Elem) {
			return value.Datum{}, Errorf("42804", "binary data has type %d instead of expected %d in "+
				"record column %d", oid, fieldOID(f), i+1)
		}
		if b = b[8:]; size == 0xffffffff {
			continue
		}
		if uint64(size) > uint64(len(b)) {
			return value.Datum{}, bad
		}
		var err error
		if values[i], err = Parse(f.Type, b[:size], what); err != nil {
			return value.Datum{}, err
		}
		if f.Type.Precision|f.Type.Scale != 0 { // the input function applies the modifier
			if values[i], err = (Input{}).Text(f.Type, value.Format(values[i])); err != nil {
				return value.Datum{}, err
			}
		}
		b = b[size:]
	}
	if len(b) > 0 {
		return value.Datum{}, bad
	}
	return value.NewRecord(values), nil
}
