package format

import (
	"encoding/binary"

	"weir/stream/value"
)

// The OIDs of types that occur only in the system catalogs, and whose values are encoded
// differently from Weir's types. A Column can have any of them, and a parameter can be an oid.
// Drivers select their decoders by these OIDs.
const (
	OIDOid       uint32 = 26
	OIDOids      uint32 = 1028
	OIDName      uint32 = 19
	OIDNames     uint32 = 1003
	OIDChar      uint32 = 18 // a single byte
	OIDChars     uint32 = 1002
	OIDXid       uint32 = 28
	OIDVector    uint32 = 22 // int2vector
	OIDOidVector uint32 = 30
	OIDRecords   uint32 = 2287 // record[]; see Column.Row
)

// elements maps the array and vector types among them to their element types.
var elements = map[uint32]uint32{
	OIDOids: OIDOid, OIDNames: OIDName, OIDChars: OIDChar, OIDOidVector: OIDOid, OIDVector: 21,
}

// The OIDs of json and json[], which clients also send for jsonb parameters.
const (
	oidJSON  uint32 = 114
	oidJSONs uint32 = 199
)

// appendAs appends a non-NULL value as one of the catalog types. A vector has the text form "1 2"
// and the lower bound 0.
func appendAs(dst []byte, as uint32, d value.Datum, format int16) []byte {
	vector := as == OIDVector || as == OIDOidVector
	switch {
	case d.Kind != value.Array && format == Binary:
		return appendElem(dst, as, d)
	case format == Binary && vector:
		return appendArrayOf(dst, value.ArrayElems(d), elements[as], 0)
	case format == Binary:
		return appendArrayOf(dst, value.ArrayElems(d), elements[as], 1)
	case !vector:
		return value.AppendText(dst, d)
	}
	for i, e := range value.ArrayElems(d) {
		if i > 0 {
			dst = append(dst, ' ')
		}
		dst = value.AppendText(dst, e)
	}
	return dst
}

// appendElem appends the binary form of a value or array element of the type oid.
func appendElem(dst []byte, oid uint32, d value.Datum) []byte {
	switch {
	case oid == OIDOid, oid == OIDXid:
		return binary.BigEndian.AppendUint32(dst, uint32(d.I))
	case oid == OIDChar && d.S == "":
		return append(dst, 0)
	}
	if t, ok := textBackedByOID(oid); ok {
		return appendTextBacked(dst, t.Spelling(), d.S)
	}
	return AppendBinary(dst, d)
}

// parseElem decodes the binary form of a value or array element of the type oid.
func parseElem(k value.Kind, oid uint32, b []byte, what string) (value.Datum, error) {
	if t, ok := textBackedByOID(oid); ok && k == value.Text {
		return parseTextBacked(t, b, what)
	}
	switch {
	case oid == oidJSON && k == value.Text:
		d, err := value.Parse(string(b), value.JSONText())
		if err != nil {
			return d, err
		}
		return d, nil
	case oid == oidJSON && k == value.JSONB: // json has no version byte
		return parseBinary(k, append([]byte{jsonbVersion}, b...), what)
	case oid != OIDOid:
		return parseBinary(k, b, what)
	}
	if len(b) != 4 {
		return value.Datum{}, Errorf(stateBadBinary, "incorrect binary data format in %s", what)
	}
	return value.NewInt8(int64(binary.BigEndian.Uint32(b))), nil
}
