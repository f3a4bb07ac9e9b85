package sqldiff

import "slices"

// sqlType is a family of types that can be mixed in expressions. For each, the grammar has the
// rules <name>.type, <name>.value and <name>.expression.
type sqlType struct {
	name, sql string
	oids      []uint32
	// canonical holds the text before and after an expression that makes equal values print equally.
	// Otherwise DISTINCT and ORDER BY could pick either 1.0 or 1.00.
	canonical [2]string
}

const (
	oidFloat4, oidFloat8 = 700, 701
	oidFirstUser         = 16384
)

var typeList = []*sqlType{
	{name: "int", sql: "int", oids: []uint32{21, 23}},
	{name: "big", sql: "bigint", oids: []uint32{20}},
	{name: "num", sql: "numeric", oids: []uint32{1700}, canonical: [2]string{"round(", ", 2)"}},
	{name: "float", sql: "float8", oids: []uint32{700, 701}, canonical: [2]string{"(", " + 0)"}},
	{name: "text", sql: "text", oids: []uint32{25, 1042, 1043}, canonical: [2]string{"(", ")::text"}},
	{name: "bool", sql: "bool", oids: []uint32{16}},
	{name: "date", sql: "date", oids: []uint32{1082}},
	{name: "time", sql: "time", oids: []uint32{1083}},
	{name: "ts", sql: "timestamp", oids: []uint32{1114}},
	{name: "tstz", sql: "timestamptz", oids: []uint32{1184}},
	{name: "interval", sql: "interval", oids: []uint32{1186}},
	{name: "enum", sql: "mood"},
	{name: "jsonb", sql: "jsonb", oids: []uint32{3802}},
	{name: "json", sql: "json", oids: []uint32{114}},
	{name: "ints", sql: "int[]", oids: []uint32{1005, 1007}},
	{name: "texts", sql: "text[]", oids: []uint32{1009}},
	{name: "bytea", sql: "bytea", oids: []uint32{17}},
	{name: "uuid", sql: "uuid", oids: []uint32{2950}},
	{name: "int4range", sql: "int4range", oids: []uint32{3904}},
	{name: "int4multirange", sql: "int4multirange", oids: []uint32{4451}},
	{name: "int8range", sql: "int8range", oids: []uint32{3926}},
	{name: "int8multirange", sql: "int8multirange", oids: []uint32{4536}},
	{name: "numrange", sql: "numrange", oids: []uint32{3906}},
	{name: "nummultirange", sql: "nummultirange", oids: []uint32{4532}},
	{name: "daterange", sql: "daterange", oids: []uint32{3912}},
	{name: "datemultirange", sql: "datemultirange", oids: []uint32{4535}},
	{name: "tsrange", sql: "tsrange", oids: []uint32{3908}},
	{name: "tsmultirange", sql: "tsmultirange", oids: []uint32{4533}},
	{name: "tstzrange", sql: "tstzrange", oids: []uint32{3910}},
	{name: "tstzmultirange", sql: "tstzmultirange", oids: []uint32{4534}},
}

var types = func() map[string]*sqlType {
	byName := map[string]*sqlType{}
	for _, t := range typeList {
		byName[t.name] = t
	}
	return byName
}()

// comparable reports whether values of the type support equality and ordering.
func (t *sqlType) comparable() bool { return t.name != "json" }

// typeOf returns the type with the given OID, or nil if the grammar lacks it.
func typeOf(oid uint32) *sqlType {
	if oid >= oidFirstUser {
		return types["enum"]
	}
	for _, t := range typeList {
		if slices.Contains(t.oids, oid) {
			return t
		}
	}
	return nil
}
