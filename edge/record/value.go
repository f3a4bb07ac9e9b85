package record

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Kind is the physical type of a Value.
type Kind uint8

// The kinds of values. The comments say what Value.Text holds.
const (
	Null    Kind = iota
	Bool         // true or false
	Int          // decimal digits
	Float        // the shortest decimal form, NaN, Infinity or -Infinity
	String       // the characters, which have not been validated
	Bytes        // the bytes
	List         // nothing; see Items
	Struct       // nothing; see Names and Items. A map is a Struct too
	JSON         // a JSON document, of whose types nothing else is known
	Invalid      // why the value could not be read
)

// Value is a key or body that has been read with its schema, such as an Avro record.
type Value struct {
	Kind Kind
	Text string
	// Logical is the name of the logical type in the schema's own terms, such as timestamp-millis or
	// io.debezium.time.Date. Scale is the scale of a decimal.
	Logical string
	Scale   int
	Names   []string
	Items   []Value
}

// Field returns the named field of a Struct, or Null if there is none.
func (v *Value) Field(name string) Value {
	if i := slices.Index(v.Names, name); i >= 0 {
		return v.Items[i]
	}
	return Value{}
}

// Add appends a field to a Struct.
func (v *Value) Add(name string, field Value) {
	v.Names, v.Items = append(v.Names, name), append(v.Items, field)
}

// NewFloat returns the value of a floating-point number that has 32 or 64 bits.
func NewFloat(f float64, bits int) Value {
	text := strconv.FormatFloat(f, 'g', -1, bits)
	if math.IsInf(f, 0) {
		text = strings.TrimPrefix(text, "+") + "inity"
	}
	return Value{Kind: Float, Text: text}
}
