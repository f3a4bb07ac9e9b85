package pgcatalog

import (
	"strings"

	"weir/node/pgwire"
	"weir/stream/value"
)

// infoSchemaType returns the columns of information_schema.columns that describe a type.
func infoSchemaType(t value.Type) map[string]any {
	line := map[string]any{}
	line["data_type"], _, _ = strings.Cut(t.String(), "(")
	line["udt_name"] = t.Kind.String()
	bits := map[value.Kind]int{
		value.Int2: 16, value.Int4: 32, value.Int8: 64, value.Float4: 24, value.Float8: 53,
	}[t.Kind]
	switch t.Kind {
	case value.Array:
		line["data_type"], line["udt_name"] = "ARRAY", "_"+t.Elem.String()
	case value.Numeric:
		line["numeric_precision_radix"] = 10
		if p, s := t.NumericModifier(); p > 0 { // PostgreSQL 15 does not decode a negative scale
			line["numeric_precision"], line["numeric_scale"] = p, s&(1<<11-1)
		}
	case value.Date:
		line["datetime_precision"] = 0
	case value.Time, value.Timestamp, value.TimestampTZ, value.Interval:
		line["datetime_precision"] = 6
	case value.Int2, value.Int4, value.Int8:
		line["numeric_precision"], line["numeric_precision_radix"] = bits, 2
		line["numeric_scale"] = 0
	case value.Float4, value.Float8:
		line["numeric_precision"], line["numeric_precision_radix"] = bits, 2
	}
	addDeclaredType(line, t)
	return line
}

// addDeclaredType adds the length, precision and name of a declared type, such as varchar(n), to
// line, which is a row of information_schema.columns.
func addDeclaredType(line map[string]any, t value.Type) {
	for _, d := range Declared {
		switch pgwire.OID(t) {
		case pgwire.OID(d.Type):
			line["data_type"], line["udt_name"] = d.SQL, d.Name
		case pgwire.OID(value.ArrayOf(d.Type)):
			line["udt_name"] = "_" + d.Name
		}
	}
	n, _ := t.Length()
	switch {
	case n > 0:
		line["character_maximum_length"], line["character_octet_length"] = n, 4*n
	case t.Bits() > 0:
		line["character_maximum_length"] = t.Bits()
	case t == value.TimeTZ():
		line["datetime_precision"] = 6
	case t.Kind == value.Text && !t.Read() && t.EnumNumber() == 0:
		line["character_octet_length"] = 1 << 30
	case t.Kind != value.Text && t.Declared():
		line["data_type"], line["datetime_precision"] = value.Of(t.Kind).String(), t.Digits()
	}
}
