package iceberg

import (
	"encoding/json"
	"fmt"
	"math"

	"weir/stream/value"
)

// Schema lists the columns of a table. Each has a type that Supports accepts, or an array of one.
// Field IDs count from 1. The elements of column i have the ID of that column plus len(Schema).
type Schema []value.Field

// Parquet's physical types.
const (
	physicalBoolean = 0
	physicalInt32   = 1
	physicalInt64   = 2
	physicalFloat   = 4
	physicalDouble  = 5
	physicalBytes   = 6
	physicalFixed   = 7
)

// primitive describes how a scalar type is stored.
type primitive struct {
	name     string // in Iceberg
	physical int
	width    int // bytes of a value; 0 for bits and for variable lengths
}

var primitives = map[value.Kind]primitive{
	value.Bool:        {"boolean", physicalBoolean, 0},
	value.Int2:        {"int", physicalInt32, 4},
	value.Int4:        {"int", physicalInt32, 4},
	value.Int8:        {"long", physicalInt64, 8},
	value.Float4:      {"float", physicalFloat, 4},
	value.Float8:      {"double", physicalDouble, 8},
	value.Date:        {"date", physicalInt32, 4},
	value.Time:        {"time", physicalInt64, 8},
	value.Timestamp:   {"timestamp", physicalInt64, 8},
	value.TimestampTZ: {"timestamptz", physicalInt64, 8},
	value.Text:        {"string", physicalBytes, 0},
	value.JSONB:       {"string", physicalBytes, 0},
	value.Bytea:       {"binary", physicalBytes, 0},
	value.UUID:        {"uuid", physicalFixed, 16},
}

// Supports reports whether Iceberg has an equivalent of a scalar type.
func Supports(t value.Type) bool { return primitiveOf(t).name != "" }

// scalar returns the type of the elements of an array, and any other type unchanged.
func scalar(t value.Type) value.Type {
	if t.Kind == value.Array {
		return t.ElemType()
	}
	return t
}

func primitiveOf(t value.Type) primitive {
	if t.Kind != value.Numeric || t.Precision == 0 || t.Scale > t.Precision {
		return primitives[t.Kind]
	}
	name := fmt.Sprintf("decimal(%d, %d)", t.Precision, t.Scale)
	switch {
	case t.Precision <= 9:
		return primitive{name, physicalInt32, 4}
	case t.Precision <= 18:
		return primitive{name, physicalInt64, 8}
	}
	bits := float64(t.Precision)*math.Log2(10) + 1
	return primitive{name, physicalFixed, int(math.Ceil(bits / 8))}
}

// object is a JSON object, which encodes with its keys in order.
type object = map[string]any

// JSON returns the schema as table metadata and manifests contain it.
func (s Schema) JSON() json.RawMessage {
	fields := make([]object, len(s))
	for i, f := range s {
		var t any = primitiveOf(scalar(f.Type)).name
		if f.Type.Kind == value.Array {
			t = object{"type": "list", "element-id": len(s) + i + 1, "element": t, "element-required": false}
		}
		fields[i] = object{"id": i + 1, "name": f.Name, "required": false, "type": t}
	}
	return must(json.Marshal(object{"type": "struct", "schema-id": 0, "fields": fields}))
}

// must returns the encoding of a value whose type always encodes.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
