package format

import "weir/stream/value"

// typeInfo is how PostgreSQL's pg_type names a kind on the wire.
type typeInfo struct {
	oid   uint32
	size  int16  // -1 for variable length
	array uint32 // the OID of arrays of it
}

// A bare NULL is reported as text, as PostgreSQL does for results.
var typeInfos = [value.NumKinds]typeInfo{
	value.Null:        {25, -1, 1009},
	value.Bool:        {16, 1, 1000},
	value.Int2:        {21, 2, 1005},
	value.Int4:        {23, 4, 1007},
	value.Int8:        {20, 8, 1016},
	value.Numeric:     {1700, -1, 1231},
	value.Float4:      {700, 4, 1021},
	value.Float8:      {701, 8, 1022},
	value.Text:        {25, -1, 1009},
	value.Bytea:       {17, -1, 1001},
	value.Date:        {1082, 4, 1182},
	value.Time:        {1083, 8, 1183},
	value.Timestamp:   {1114, 8, 1115},
	value.TimestampTZ: {1184, 8, 1185},
	value.Interval:    {1186, 16, 1187},
	value.UUID:        {2950, 16, 2951},
	value.JSONB:       {3802, -1, 3807},
	value.Record:      {2249, -1, 2287},

	value.Int4Range:      {3904, -1, 3905},
	value.Int8Range:      {3926, -1, 3927},
	value.NumRange:       {3906, -1, 3907},
	value.DateRange:      {3912, -1, 3913},
	value.TSRange:        {3908, -1, 3909},
	value.TSTZRange:      {3910, -1, 3911},
	value.Int4Multirange: {4451, -1, 6150},
	value.Int8Multirange: {4536, -1, 6157},
	value.NumMultirange:  {4532, -1, 6151},
	value.DateMultirange: {4535, -1, 6155},
	value.TSMultirange:   {4533, -1, 6152},
	value.TSTZMultirange: {4534, -1, 6153},
}

// infoOf returns how a type is named on the wire.
func infoOf(t value.Type) typeInfo {
	if t.Kind == value.Array {
		if info, ok := declaredInfo(t.ElemType()); ok {
			return typeInfo{oid: info.array, size: -1}
		}
	}
	if info, ok := declaredInfo(t); ok {
		return info
	}
	switch {
	case t.RowID() != 0 && t.Kind == value.Array:
		return typeInfo{oid: NamedOID(t.RowID()) + 1, size: -1}
	case t.RowID() != 0:
		return typeInfo{oid: NamedOID(t.RowID()), size: -1}
	case t.Kind == value.Array && t.Elem < value.NumKinds:
		return typeInfo{oid: typeInfos[t.Elem].array, size: -1}
	case t.Kind < value.NumKinds && t.Kind != value.Array:
		return typeInfos[t.Kind]
	}
	return typeInfo{}
}

// OID returns the pg_type OID of a type.
func OID(t value.Type) uint32 {
	if n := t.EnumNumber(); n > 0 {
		return firstEnum + uint32(n)
	}
	if t.Kind == value.Array && t.ElemType().EnumNumber() > 0 {
		return firstEnumArray + uint32(t.ElemType().EnumNumber())
	}
	return infoOf(t).oid
}

// firstEnum is below the ids of enums, and firstEnumArray below those of their arrays.
const (
	firstEnum      = 1 << 24
	firstEnumArray = firstEnum + value.MaxEnum + 1
)

// NamedOID returns the OID of the domain or row type with a catalog id. That of its array is the
// next one.
func NamedOID(id uint32) uint32 { return 2*firstEnum + 2*id }

// OnWire returns how a column's type is named on the wire; a size of -1 is a variable one.
func (c *Column) OnWire() (oid uint32, size int16) {
	switch c.As {
	case 0:
	case OIDOid, OIDXid:
		return c.As, 4
	case OIDName:
		return c.As, 64
	case OIDChar:
		return c.As, 1
	default:
		return c.As, -1
	}
	return OID(c.Type), infoOf(c.Type).size
}

// TypeByOID returns the type that a client's type OID means. varchar, bpchar, name, unknown and
// json's text forms count as text, an oid as a number; ok is false for types that Weir does not
// have.
func TypeByOID(oid uint32) (t value.Type, ok bool) {
	switch oid {
	case 19, 705, 1042, 1043: // name, unknown, bpchar, varchar
		return value.Of(value.Text), true
	case 1002, 1003, 1014, 1015: // arrays of "char", name, bpchar, varchar
		return value.ArrayOf(value.Of(value.Text)), true
	case OIDOid:
		return value.Of(value.Int8), true
	case OIDOids:
		return value.ArrayOf(value.Of(value.Int8)), true
	case oidJSON:
		return value.Of(value.JSONB), true
	case oidJSONs:
		return value.ArrayOf(value.Of(value.JSONB)), true
	}
	if t, ok := textBackedByOID(oid); ok {
		return t, true
	}
	if n, array := EnumByOID(oid); array { // it is checked where it is used
		return value.ArrayOf(value.Of(value.Text)), true
	} else if n > 0 {
		return value.Enum(n), true
	}
	for _, k := range value.ScalarKinds() {
		switch oid {
		case typeInfos[k].oid:
			return value.Of(k), true
		case typeInfos[k].array:
			return value.ArrayOf(value.Of(k)), true
		}
	}
	return value.Type{}, false
}

// TypeModifier is atttypmod: for numeric the packed precision and scale plus the 4 bytes that
// PostgreSQL once needed for a header, otherwise -1.
func TypeModifier(t value.Type) int32 {
	if t.Kind == value.Array {
		t = t.ElemType()
	}
	if t.Declared() {
		return declaredModifier(t)
	}
	if p, s := t.NumericModifier(); p > 0 {
		return int32(p<<16|s&0x7ff) + 4
	}
	return -1
}

// NamedID is the inverse of NamedOID, for a type or its array. id is 0 for other OIDs.
func NamedID(oid uint32) (id uint32, array bool) {
	if oid < NamedOID(0) {
		return 0, false
	}
	return (oid - NamedOID(0)) / 2, oid%2 == 1
}

// EnumByOID returns the number of the enum that has an OID, or whose array has it; or else 0.
func EnumByOID(oid uint32) (number int, array bool) {
	switch {
	case oid > firstEnum && oid <= firstEnum+value.MaxEnum:
		return int(oid - firstEnum), false
	case oid > firstEnumArray && oid <= firstEnumArray+value.MaxEnum:
		return int(oid - firstEnumArray), true
	}
	return 0, false
}
