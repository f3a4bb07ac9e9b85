package schemaregistry

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/avro"

	"weir/edge/record"
)

// avroOptions replace the library's handling of logical types, which would lose the scale of a
// decimal and the difference between local and global times.
var avroOptions = func() []avro.SchemaOpt {
	opts := []avro.SchemaOpt{avro.WithLaxNames(func(string) error { return nil })}
	for _, kind := range []string{"int", "long", "bytes", "fixed", "string", "record"} {
		opts = append(opts, avro.CustomType{AvroType: kind, Decode: withLogicalType})
	}
	return opts
}()

// withLogicalType converts a decoded value, and names its logical type. Converters of Kafka Connect
// state Debezium's types in the property connect.name.
func withLogicalType(decoded any, node *avro.SchemaNode) (any, error) {
	v := nativeValue(decoded)
	v.Logical, v.Scale = node.LogicalType, node.Scale
	if scale, ok := node.Props[scaleProperty].(string); ok {
		v.Logical = "decimal"
		v.Scale, _ = strconv.Atoi(scale) // relaxAttributes has formatted it
	}
	name, _ := node.Props["connect.name"].(string)
	if v.Logical != "" || name == "" {
		return v, nil
	}
	v.Logical = name
	if name == "org.apache.kafka.connect.data.Decimal" {
		parameters, _ := node.Props["connect.parameters"].(map[string]any)
		scale, _ := parameters["scale"].(string)
		var err error
		if v.Scale, err = strconv.Atoi(scale); err != nil {
			return *invalid("the schema does not state the scale of the decimal"), nil
		}
	}
	return v, nil
}

// scaleProperty replaces the logical type decimal, whose precision the library would validate.
const scaleProperty = "weir.scale"

// stringOrComment finds the comments that Java's parser allows in JSON.
var stringOrComment = regexp.MustCompile(`(?s)("(?:[^"\\]|\\.)*")|/\*.*?\*/|//[^\n]*`)

// relaxed returns a schema without what does not affect how a value is encoded. Confluent's
// deserializers do not validate that, whereas the library would.
func relaxed(text string) string {
	var schema any
	if json.Unmarshal([]byte(stringOrComment.ReplaceAllString(text, "$1 ")), &schema) != nil {
		return text // the library reports it
	}
	defined := definitions{}
	defined.relax(schema, "")
	defined.replaceRepeats()
	out, _ := json.Marshal(schema) // it has just been decoded
	return string(out)
}

// definitions has the definitions of each full name, in the order of the text.
type definitions map[string][]map[string]any

// relax implements relaxed for a schema or a union within a namespace.
func (d definitions) relax(node any, namespace string) {
	switch n := node.(type) {
	case []any:
		for _, branch := range n {
			d.relax(branch, namespace)
		}
	case map[string]any:
		relaxAttributes(n)
		switch n["type"] {
		case "record", "error", "enum", "fixed":
			namespace = d.add(n, namespace)
		default:
			deleteKeys(n, "name", "namespace", "size", "symbols", "fields")
		}
		fields, _ := n["fields"].([]any)
		for _, f := range fields {
			if field, ok := f.(map[string]any); ok {
				relaxAttributes(field)
				d.relax(field["type"], namespace)
			}
		}
		d.relax([]any{n["type"], n["items"], n["values"]}, namespace)
	}
}

// add records a named type, and returns its namespace.
func (d definitions) add(n map[string]any, namespace string) string {
	if own, ok := n["namespace"].(string); ok {
		namespace = own
	} else {
		delete(n, "namespace")
	}
	name, _ := n["name"].(string)
	if i := strings.LastIndex(name, "."); i >= 0 {
		namespace, name = name[:i], name[i+1:]
	}
	d[namespace+"."+name] = append(d[namespace+"."+name], n)
	return namespace
}

// replaceRepeats turns each definition that equals the first of its name into a reference.
func (d definitions) replaceRepeats() {
	for name, all := range d { // all are compared before any changes, because they can be nested
		d[name] = slices.DeleteFunc(all[1:], func(n map[string]any) bool {
			return !reflect.DeepEqual(n, all[0])
		})
	}
	for name, repeats := range d {
		for _, n := range repeats {
			clear(n)
			n["type"] = name
		}
	}
}

// relaxAttributes implements relaxed for the attributes of a schema or a field.
func relaxAttributes(n map[string]any) {
	deleteKeys(n, "default", "order", "aliases", "doc", scaleProperty)
	if n["logicalType"] == "decimal" {
		scale, isNumber := n["scale"].(float64)
		if (isNumber || n["scale"] == nil) && (n["type"] == "bytes" || n["type"] == "fixed") {
			n[scaleProperty] = strconv.Itoa(int(scale))
		}
		deleteKeys(n, "logicalType", "precision", "scale")
	}
}

func deleteKeys(n map[string]any, keys ...string) {
	for _, key := range keys {
		delete(n, key)
	}
}

func avroReader(text string, refs []reference) (func([]byte) (record.Value, error), error) {
	var cache avro.SchemaCache
	for _, ref := range refs {
		if _, err := cache.Parse(relaxed(ref.text), avroOptions...); err != nil {
			return nil, fmt.Errorf("reference %s: %w", ref.name, err)
		}
	}
	s, err := cache.Parse(relaxed(text), avroOptions...)
	if err != nil {
		return nil, err
	}
	unprefixed := s.Root().Type == "bytes"
	return func(b []byte) (record.Value, error) {
		if unprefixed { // Confluent's serializers omit the length if the whole value is bytes
			b = append(binary.AppendVarint(nil, int64(len(b))), b...)
		}
		var decoded any
		rest, err := s.Decode(b, &decoded)
		if err == nil && len(rest) > 0 {
			err = fmt.Errorf("%d bytes follow the value, which therefore has another schema", len(rest))
		}
		return nativeValue(decoded), err
	}, nil
}

// nativeValue converts a Go value that a library has decoded. A union is the value of its branch.
func nativeValue(decoded any) record.Value {
	switch d := decoded.(type) {
	case nil:
		return record.Value{}
	case record.Value:
		return d
	case bool:
		return record.Value{Kind: record.Bool, Text: strconv.FormatBool(d)}
	case int32:
		return intValue(int64(d))
	case int64:
		return intValue(d)
	case float32:
		return record.NewFloat(float64(d), 32)
	case float64:
		return record.NewFloat(d, 64)
	case string:
		return record.Value{Kind: record.String, Text: d}
	case []byte:
		return record.Value{Kind: record.Bytes, Text: string(d)}
	case []any:
		v := record.Value{Kind: record.List, Items: make([]record.Value, len(d))}
		for i, item := range d {
			v.Items[i] = nativeValue(item)
		}
		return v
	case map[string]any:
		v := record.Value{
			Kind: record.Struct, Names: slices.Sorted(maps.Keys(d)), Items: make([]record.Value, len(d)),
		}
		for i, name := range v.Names {
			v.Items[i] = nativeValue(d[name])
		}
		return v
	}
	return *invalid("values of type %T are not supported", decoded)
}

func intValue(n int64) record.Value {
	return record.Value{Kind: record.Int, Text: strconv.FormatInt(n, 10)}
}
