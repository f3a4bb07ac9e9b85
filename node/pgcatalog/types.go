package pgcatalog

import (
	"strconv"
	"strings"

	"weir/node/pgwire"
	"weir/stream/texttype"
	"weir/stream/value"
)

// This file describes Weir's types to PostgreSQL clients: their names, OIDs, sizes and categories,
// and the function signatures that use them.

// The OIDs of PostgreSQL's pseudo-types, which polymorphic functions use.
const (
	anyElement = 2283
	anyArray   = 2277
	recordType = 2249
)

// Declared lists the types that Weir stores as text but that columns can be declared with, as they
// appear in pg_type.
var Declared = []struct {
	Name, SQL, Category string
	Type                value.Type
}{
	{"varchar", "character varying", "S", value.Varchar(1)},
	{"bpchar", "character", "S", value.Char(1)},
	{"json", "json", "U", value.JSONText()},
	{"inet", "inet", "I", value.Spelled(texttype.Inet)},
	{"cidr", "cidr", "I", value.Spelled(texttype.CIDR)},
	{"macaddr", "macaddr", "U", value.Spelled(texttype.MACAddr)},
	{"point", "point", "G", value.Spelled(texttype.Point)},
	{"lseg", "lseg", "G", value.Spelled(texttype.LSeg)},
	{"path", "path", "G", value.Spelled(texttype.Path)},
	{"box", "box", "G", value.Spelled(texttype.Box)},
	{"polygon", "polygon", "G", value.Spelled(texttype.Polygon)},
	{"line", "line", "G", value.Spelled(texttype.Line)},
	{"circle", "circle", "G", value.Spelled(texttype.Circle)},
	{"varbit", "bit varying", "V", value.Spelled(texttype.Bits)},
	{"timetz", "time with time zone", "D", value.Spelled(texttype.TimeTZ)},
	{"tid", "tid", "U", value.Spelled(texttype.TID)},
}

// catalogOnlyTypes lists the types of catalog columns that clients look up in pg_type.
var catalogOnlyTypes = []struct {
	Name, Category string
	Type           value.Type
	OID            uint32
	Elem, Array    int
}{
	{"oid", "N", value.Of(value.Int4), pgwire.OIDOid, 0, int(pgwire.OIDOids)},
	{"_oid", "A", value.ArrayOf(value.Of(value.Int8)), pgwire.OIDOids, int(pgwire.OIDOid), 0},
	{"name", "S", value.Of(value.Text), pgwire.OIDName, 0, int(pgwire.OIDNames)},
	{"_name", "A", value.ArrayOf(value.Of(value.Text)), pgwire.OIDNames, int(pgwire.OIDName), 0},
	{"char", "Z", value.Of(value.Text), pgwire.OIDChar, 0, int(pgwire.OIDChars)},
	{"_char", "A", value.ArrayOf(value.Of(value.Text)), pgwire.OIDChars, int(pgwire.OIDChar), 0},
	{"xid", "U", value.Of(value.Int4), pgwire.OIDXid, 0, 0},
	{"int2vector", "A", value.ArrayOf(value.Of(value.Int2)), pgwire.OIDVector, 21, 0},
	{
		"oidvector", "A", value.ArrayOf(value.Of(value.Int8)), pgwire.OIDOidVector, int(pgwire.OIDOid), 0,
	},
}

// OID returns the OID of a type, or of the pseudo-type that represents it.
func OID(t value.Type) int {
	switch {
	case t.Kind == value.Null:
		return anyElement
	case t.Kind == value.Array && t.Elem == value.Null:
		return anyArray
	case t.Kind == value.Record && t.RowID() == 0:
		return recordType
	}
	return int(pgwire.OID(t))
}

// typeName returns the name of a type, or of the pseudo-type that represents it.
func typeName(t value.Type) string {
	switch OID(t) {
	case anyElement:
		return "anyelement"
	case anyArray:
		return "anyarray"
	case recordType:
		return "record"
	}
	return t.String()
}

// typeNamesByOID returns a map from type OIDs to names.
func typeNamesByOID() map[string]string {
	out := map[string]string{}
	for _, t := range []value.Type{
		{}, {Kind: value.Array}, value.Of(value.Record), value.ArrayOf(value.Of(value.Record)),
	} {
		out[strconv.Itoa(OID(t))] = typeName(t)
	}
	for _, k := range value.ScalarKinds() {
		for _, typ := range []value.Type{value.Of(k), value.ArrayOf(value.Of(k))} {
			out[strconv.Itoa(int(pgwire.OID(typ)))] = typ.String()
		}
	}
	for _, c := range catalogOnlyTypes {
		name, array := strings.CutPrefix(c.Name, "_")
		if name == "char" {
			name = `"char"`
		}
		if array {
			name += "[]"
		}
		out[strconv.Itoa(int(c.OID))] = name
	}
	for name, ids := range absentTypes {
		if out[strconv.Itoa(ids.oid)] = name; ids.array != 0 {
			out[strconv.Itoa(ids.array)] = name + "[]"
		}
	}
	for _, d := range Declared {
		out[strconv.Itoa(int(pgwire.OID(d.Type)))] = d.SQL
		out[strconv.Itoa(int(pgwire.OID(value.ArrayOf(d.Type))))] = d.SQL + "[]"
	}
	return out
}

// typeSize returns typlen, which is -1 for a variable-length type, and typbyval.
func typeSize(t value.Type) (length int, byValue bool) {
	switch t.Kind {
	case value.Bool:
		return 1, true
	case value.Int2:
		return 2, true
	case value.Int4, value.Float4, value.Date:
		return 4, true
	case value.Int8, value.Float8, value.Time, value.Timestamp, value.TimestampTZ:
		return 8, true
	case value.Interval, value.UUID:
		return 16, false
	}
	return -1, false
}

// ioFunctionPrefix returns the prefix of the names of a type's I/O functions, as in boolin, date_in
// and array_in.
func ioFunctionPrefix(name string, elem int) string {
	switch k, _ := value.KindByName(name); {
	case elem != 0 && strings.HasPrefix(name, "_"):
		return "array_"
	case k.IsRange():
		return "range_"
	case k.IsMultirange():
		return "multirange_"
	case name == "polygon":
		return "poly_"
	case k >= value.Date, k == value.Numeric, name == "void", name == "trigger":
		return name + "_"
	}
	for _, d := range Declared {
		if d.Name == name && d.Type.Read() {
			return name + "_"
		}
	}
	return name
}

// typeCategory returns the typcategory letter of a type.
func typeCategory(k value.Kind) string {
	switch k {
	case value.Bool:
		return "B"
	case value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8:
		return "N"
	case value.Text:
		return "S"
	case value.Date, value.Time, value.Timestamp, value.TimestampTZ:
		return "D"
	case value.Interval:
		return "T"
	}
	if k.Ranged() {
		return "R"
	}
	return "U"
}
