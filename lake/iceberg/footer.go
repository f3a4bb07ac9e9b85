package iceberg

import (
	"encoding/binary"

	"weir/stream/value"
)

// thrift is a struct in Thrift's compact protocol, indexed by field ID. A field is nil, a bool, an
// int for an i32, an int64, a string, a thrift or a non-empty list.
type thrift []any

type list []any

// appendThrift appends a value and returns its wire type.
func appendThrift(b []byte, v any) (_ []byte, wireType byte) {
	switch v := v.(type) {
	case bool:
		if v {
			return b, 1
		}
		return b, 2
	case int:
		return binary.AppendVarint(b, int64(v)), 5
	case int64:
		return binary.AppendVarint(b, v), 6
	case string:
		return append(binary.AppendUvarint(b, uint64(len(v))), v...), 8
	case list:
		header := len(b)
		if b = append(b, byte(min(len(v), 15))<<4); len(v) >= 15 {
			b = binary.AppendUvarint(b, uint64(len(v)))
		}
		for _, element := range v {
			b, wireType = appendThrift(b, element)
		}
		b[header] |= wireType
		return b, 9
	}
	previous := 0
	for id, field := range v.(thrift) {
		if field != nil {
			header := len(b)
			b, wireType = appendThrift(append(b, 0), field)
			b[header], previous = byte(id-previous)<<4|wireType, id
		}
	}
	return append(b, 0), 12
}

// Values of the enums in parquet.thrift, where the field IDs below are defined too.
const (
	optional, repeated         = 1, 2
	encodingPlain, encodingRLE = 0, 3
	codecZstd                  = 6
	dataPage                   = 0

	convertedUTF8, convertedList, convertedDecimal, convertedDate = 0, 3, 5, 6
	convertedTimestampMicros                                      = 10
)

// header returns the PageHeader of a page.
func (p *page) header() []byte {
	b, _ := appendThrift(nil, thrift{
		1: dataPage, 2: len(p.raw), 3: len(p.compressed),
		5: thrift{1: p.values, 2: encodingPlain, 3: encodingRLE, 4: encodingRLE},
	})
	return b
}

// schemaElement returns the SchemaElement of a scalar.
func schemaElement(name string, id int, t value.Type) thrift {
	const length, converted, scale, precision, logical = 2, 6, 7, 8, 10
	p, micros := primitiveOf(t), thrift{2: thrift{}}
	e := thrift{1: p.physical, 3: optional, 4: name, 9: id, logical: nil}
	if p.physical == physicalFixed {
		e[length] = p.width
	}
	switch t.Kind {
	case value.Text, value.JSONB:
		e[converted], e[logical] = convertedUTF8, thrift{1: thrift{}}
	case value.Numeric:
		e[converted], e[scale], e[precision] = convertedDecimal, int(t.Scale), int(t.Precision)
		e[logical] = thrift{5: thrift{1: e[scale], 2: e[precision]}}
	case value.Date:
		e[converted], e[logical] = convertedDate, thrift{6: thrift{}}
	case value.Time:
		e[logical] = thrift{7: thrift{1: false, 2: micros}}
	case value.Timestamp, value.TimestampTZ:
		e[converted] = convertedTimestampMicros
		e[logical] = thrift{8: thrift{1: t.Kind == value.TimestampTZ, 2: micros}}
	case value.UUID:
		e[logical] = thrift{14: thrift{}}
	}
	return e
}

// footer returns what follows the pages: the FileMetaData, its length and the magic bytes.
func (s Schema) footer(pages []page, rows int) []byte {
	elements, chunks := list{thrift{4: "table", 5: len(s)}}, list{}
	offset, total := int64(len(magic)), int64(0)
	for i, f := range s {
		path := list{f.Name}
		if f.Type.Kind == value.Array {
			path = append(path, "list", "element")
			elements = append(elements,
				thrift{3: optional, 4: f.Name, 5: 1, 6: convertedList, 9: f.ID, 10: thrift{3: thrift{}}},
				thrift{3: repeated, 4: "list", 5: 1},
				schemaElement("element", f.ElementID, f.Type.ElemType()))
		} else {
			elements = append(elements, schemaElement(f.Name, f.ID, f.Type))
		}
		p := &pages[i]
		header := len(p.header())
		raw, compressed := int64(header+len(p.raw)), int64(header+len(p.compressed))
		chunks = append(chunks, thrift{2: int64(0), 3: thrift{
			1: primitiveOf(scalar(f.Type)).physical, 2: list{encodingPlain, encodingRLE}, 3: path,
			4: codecZstd, 5: int64(p.values), 6: raw, 7: compressed, 9: offset,
		}})
		offset, total = offset+compressed, total+raw
	}
	b, _ := appendThrift(nil, thrift{
		1: 1, 2: elements, 3: int64(rows), 4: list{thrift{1: chunks, 2: total, 3: int64(rows)}},
		6: "weir version 1 (build export)",
	})
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(b))), magic...)
}
