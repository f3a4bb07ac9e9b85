package iceberg

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"weir/stream/value"
)

// Schema lists the columns of a table.
type Schema []Field

// Field is a column. It has a type that Supports accepts, or an array of one.
type Field struct {
	value.Field
	ID        int
	ElementID int // of an array
}

const (
	// firstLastColumnID is the last-column-id of a new table. It is above the IDs of the widest
	// relation, and so above all that release 0.2.0 has ever given out.
	firstLastColumnID = 1 << 10
	// maxFieldID is far below the reserved IDs, for which engines return values such as _pos.
	maxFieldID = 1 << 30
)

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

// NewSchema returns the schema of the next snapshot. A column keeps the IDs of a field in kept that
// has its name and its Iceberg type. Any other gets IDs that the table has never had.
func (t *Table) NewSchema(columns []value.Field, kept Schema) Schema {
	s, last := make(Schema, len(columns)), t.lastColumnID
	for i, c := range columns {
		s[i] = Field{Field: c}
		same := slices.IndexFunc(kept, func(f Field) bool {
			return f.Name == c.Name && (f.Type.Kind == value.Array) == (c.Type.Kind == value.Array) &&
				primitiveOf(scalar(f.Type)) == primitiveOf(scalar(c.Type))
		})
		switch {
		case t.Version == 0:
			s[i].ID, s[i].ElementID = i+1, len(s)+i+1
		case same >= 0:
			s[i].ID, s[i].ElementID = kept[same].ID, kept[same].ElementID
		default:
			s[i].ID, s[i].ElementID, last = last+1, last+2, last+2
		}
	}
	return s
}

// SchemaFor returns the schema of the table, provided that it has exactly these columns.
func (t *Table) SchemaFor(columns []value.Field) (_ Schema, ok bool) {
	var listed struct {
		Fields []struct {
			ID   int
			Type json.RawMessage
		}
	}
	if json.Unmarshal(t.schema, &listed) != nil || len(listed.Fields) != len(columns) {
		return nil, false
	}
	s, seen := make(Schema, len(columns)), map[int]bool{}
	for i, f := range listed.Fields {
		var list struct {
			ElementID int `json:"element-id"`
		}
		ids := []int{f.ID}
		if columns[i].Type.Kind == value.Array {
			_ = json.Unmarshal(f.Type, &list) // 0 is refused below
			ids = append(ids, list.ElementID)
		}
		for _, id := range ids {
			if id < 1 || id > t.lastColumnID || seen[id] {
				return nil, false
			}
			seen[id] = true
		}
		s[i] = Field{columns[i], f.ID, list.ElementID}
	}
	return s, t.HasSchema(s)
}

// HasSchema reports whether engines see no difference between s and the schema of the table.
func (t *Table) HasSchema(s Schema) bool { return bytes.Equal(t.schema, s.json(t.schemaID)) }

// json returns the schema as table metadata and manifests contain it.
func (s Schema) json(id int) json.RawMessage {
	fields := make([]object, len(s))
	for i, f := range s {
		var t any = primitiveOf(scalar(f.Type)).name
		if f.Type.Kind == value.Array {
			t = object{"type": "list", "element-id": f.ElementID, "element": t, "element-required": false}
		}
		fields[i] = object{"id": f.ID, "name": f.Name, "required": false, "type": t}
	}
	return must(json.Marshal(object{"type": "struct", "schema-id": id, "fields": fields}))
}

// must returns the encoding of a value whose type always encodes.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
