package decode

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/edge/record"
	"weir/stream/value"
)

const (
	// maxConnectSchemas limits the number of cached schemas of Kafka Connect.
	maxConnectSchemas = 16
	// maxConnectDepth is the maximum nesting depth of such a schema.
	maxConnectDepth = 100
)

func invalid(format string, args ...any) record.Value {
	return record.Value{Kind: record.Invalid, Text: fmt.Sprintf(format, args...)}
}

// document returns text as a value of kind JSON, if it is valid JSON.
func document(text string) record.Value {
	if err := value.CheckText(text); err != nil {
		return invalid("%s", err.Msg)
	}
	at := skipSpace(text, 0)
	end := scan(text, at, 0)
	if end < 0 || skipSpace(text, end) < len(text) {
		return invalid("the text is not JSON")
	}
	return record.Value{Kind: record.JSON, Text: text[at:end]}
}

// expand parses the top level of a value that document has returned. Its members and elements have
// kind JSON again. Values of other kinds are returned as they are.
func expand(v record.Value) record.Value {
	if v.Kind != record.JSON {
		return v
	}
	text := v.Text
	switch text[0] {
	case 'n':
		return record.Value{}
	case 't', 'f':
		return record.Value{Kind: record.Bool, Text: text}
	case '"':
		if strings.IndexByte(text, '\\') < 0 {
			return record.Value{Kind: record.String, Text: text[1 : len(text)-1]}
		}
		inner, err := unquote(text)
		if err != nil {
			return invalid("%v", err)
		}
		return record.Value{Kind: record.String, Text: inner}
	case '[':
		v = record.Value{Kind: record.List}
	case '{':
		v = record.Value{Kind: record.Struct}
	default:
		return record.Value{Kind: record.Float, Text: text}
	}
	for at := skipSpace(text, 1); at < len(text)-1; {
		if v.Kind == record.Struct {
			name := expand(record.Value{Kind: record.JSON, Text: text[at:scanString(text, at)]})
			if name.Kind == record.Invalid {
				return name
			}
			v.Names, at = append(v.Names, name.Text), skipName(text, at)
		}
		end := scan(text, at, 0)
		v.Items = append(v.Items, record.Value{Kind: record.JSON, Text: text[at:end]})
		at = skipSpace(text, skipSpace(text, end)+1)
	}
	return v
}

// connectSchema is a schema as Kafka Connect's JsonConverter writes it.
type connectSchema struct {
	Type       string
	Name       string // the logical type
	Field      string // the name of a field within its struct
	Parameters map[string]string
	Optional   bool
	Default    json.RawMessage
	Fields     []*connectSchema
	Items      *connectSchema
	Keys       *connectSchema
	Values     *connectSchema

	fields map[string]*connectSchema
}

var variableDecimalSchema = &connectSchema{
	Type: "struct", Name: variableDecimal,
	fields: map[string]*connectSchema{"scale": {Type: "int32"}, "value": {Type: "bytes"}},
}

// prepare indexes the fields of a schema, and reports whether it is complete.
func (c *connectSchema) prepare(depth int) bool {
	if c == nil || depth > maxConnectDepth {
		return false
	}
	switch c.Type {
	case "array":
		return c.Items.prepare(depth + 1)
	case "map":
		return c.Keys.prepare(depth+1) && c.Values.prepare(depth+1)
	}
	c.fields = map[string]*connectSchema{}
	for _, f := range c.Fields {
		if !f.prepare(depth + 1) {
			return false
		}
		c.fields[f.Field] = f
	}
	return c.Type != ""
}

// unwrap returns the payload of Kafka Connect's {"schema": ..., "payload": ...} with its types. ok
// is false if v is anything else.
func (s *Decoder) unwrap(v record.Value) (payload record.Value, ok bool) {
	schema, payload := v.Field("schema"), v.Field("payload")
	if len(v.Names) != 2 || schema.Kind != record.JSON || payload.Kind != record.JSON {
		return v, false
	}
	if schema.Text == "null" {
		return payload, true
	}
	c := s.connectSchemas[schema.Text]
	if c == nil {
		if schema.Text[0] != '{' {
			return v, false
		}
		if json.Unmarshal([]byte(schema.Text), &c) != nil || !c.prepare(1) {
			return invalid("the member schema is not a schema of Kafka Connect with at most %d levels",
				maxConnectDepth), true
		}
		if s.connectSchemas == nil || len(s.connectSchemas) == maxConnectSchemas {
			s.connectSchemas = map[string]*connectSchema{}
		}
		s.connectSchemas[strings.Clone(schema.Text)] = c
	}
	return c.apply(payload), true
}

// apply gives a JSON value the types of the schema.
func (c *connectSchema) apply(doc record.Value) record.Value {
	v := expand(doc)
	v.Logical = c.Name
	is := func(kind record.Kind, types ...string) bool {
		return v.Kind == kind && slices.Contains(types, c.Type)
	}
	switch {
	case v.Kind == record.Null, v.Kind == record.Invalid, is(record.Bool, "boolean"),
		is(record.String, "string"), is(record.Float, "bytes") && c.Name == connectDecimal:
		return v
	case v.Kind == record.Float && strings.HasPrefix(c.Type, "int"):
		if _, err := strconv.ParseInt(v.Text, 10, 64); err == nil {
			v.Kind = record.Int
			return v
		}
	case is(record.Float, "float", "double"), is(record.String, "float", "double"): // or "NaN"
		bits := map[string]int{"float": 32, "double": 64}[c.Type]
		if f, err := strconv.ParseFloat(v.Text, bits); err == nil {
			return record.NewFloat(f, bits)
		}
	case is(record.String, "bytes"):
		b, err := base64.StdEncoding.DecodeString(v.Text)
		if err == nil && c.Name == connectDecimal {
			v.Scale, err = strconv.Atoi(c.Parameters["scale"])
		}
		if err == nil {
			v.Kind, v.Text = record.Bytes, string(b)
			return v
		}
	case is(record.List, "array"):
		return c.Items.applyToItems(v)
	case is(record.Struct, "map"):
		return c.Values.applyToItems(v)
	case is(record.List, "map"):
		return c.applyToPairs(v)
	case is(record.Struct, "struct"):
		return c.applyToFields(v)
	}
	return invalid("%.40s does not match its schema, which has type %.20s", doc.Text, c.Type)
}

func (c *connectSchema) applyToItems(v record.Value) record.Value {
	for i := range v.Items {
		v.Items[i] = c.apply(v.Items[i])
	}
	return v
}

// applyToPairs handles a map whose keys are not strings, which is a list of pairs.
func (c *connectSchema) applyToPairs(v record.Value) record.Value {
	for i := range v.Items {
		pair := expand(v.Items[i])
		if pair.Kind != record.List || len(pair.Items) != 2 {
			return invalid("an entry of a map is not a pair")
		}
		pair.Items[0], pair.Items[1] = c.Keys.apply(pair.Items[0]), c.Values.apply(pair.Items[1])
		v.Items[i] = pair
	}
	return v
}

// applyToFields handles a struct. An absent field takes its default, but an explicit null stays.
func (c *connectSchema) applyToFields(v record.Value) record.Value {
	for i, name := range v.Names {
		f := c.fields[name]
		if f == nil {
			return invalid("the payload has a member %.40q that its schema lacks", name)
		}
		v.Items[i] = f.apply(v.Items[i])
	}
	if len(v.Names) == len(c.Fields) {
		return v
	}
	present := map[string]bool{}
	for _, name := range v.Names {
		present[name] = true
	}
	for _, f := range c.Fields {
		if f.Default != nil && !present[f.Field] {
			v.Add(f.Field, f.apply(document(string(f.Default))))
		}
	}
	return v
}
